using System.Collections;
using System.Text.Json.Nodes;

namespace FedActors.RowForms;

/// <summary>The types that a row's values can have.</summary>
internal static class RowValues
{
    private static readonly Type[] OtherScalars =
        [typeof(DateOnly), typeof(TimeOnly), typeof(DateTimeOffset), typeof(TimeSpan), typeof(Guid), typeof(NamedLevel)];

    public static bool IsSupported(Type type) => IsScalar(type) || IsVector(type) || Unwrap(type) == typeof(ReadOnlyMemory<char>);

    public static bool IsScalar(Type type) =>
        Type.GetTypeCode(Unwrap(type)) >= TypeCode.Boolean || OtherScalars.Contains(Unwrap(type));

    public static bool IsNumber(Type type) =>
        !Unwrap(type).IsEnum && Type.GetTypeCode(Unwrap(type)) is >= TypeCode.SByte and <= TypeCode.Decimal;

    /// <summary>Bytes are a binary value, and a list of whole numbers usually holds the keys of other rows.</summary>
    public static bool IsVector(Type type)
    {
        type = Unwrap(type);
        if (type.IsArray)
        {
            return type != typeof(byte[]) && IsNumber(type.GetElementType()!);
        }

        return type.GenericTypeArguments is [var element]
            && Type.GetTypeCode(Unwrap(element)) is TypeCode.Single or TypeCode.Double or TypeCode.Decimal
            && (type.IsAssignableTo(typeof(IList)) || NameElementsMethod(type) is not null
                || type.IsAssignableTo(typeof(IReadOnlyList<>).MakeGenericType(element))
                || type.IsAssignableTo(typeof(IList<>).MakeGenericType(element)));
    }

    /// <summary>Returns null for a missing value, a single value, or a vector as an <see cref="IList"/>.</summary>
    /// <exception cref="UnusableRowException">The value has an unsupported type.</exception>
    public static object? Simplify(object? value, string member) => value switch
    {
        null or DBNull => null,
        string or double or float or int or long or float[] and [_, ..] or double[] and [_, ..] => value,
        JsonElement or JsonNode => Simplify(JsonRows.ReadValue(JsonRows.ToElement(value), member), member),
        ReadOnlyMemory<char> text => text.ToString(),
        _ when IsScalar(value.GetType()) => value,
        _ when IsVector(value.GetType()) => ListElements(value) is { Count: > 0 } numbers ? numbers : null,
        _ => throw new UnusableRowException(DescribeUnsupported(member, value.GetType())),
    };

    public static string DescribeUnsupported(string member, Type type) =>
        $"{member} has the type {NameType(type)}; expected a number, text, Boolean, enum, date, time or an array of numbers.";

    /// <summary>Returns a type's name in messages. An anonymous type has none that a user knows.</summary>
    public static string NameType(Type type) => Unwrap(type) switch
    {
        var anonymous when anonymous.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) => "Row",
        { GenericTypeArguments: [_, ..] arguments, Name: var name } =>
            $"{name.Split('`')[0]}<{string.Join(", ", arguments.Select(NameType))}>",
        var plain => plain.Name,
    };

    private static Type Unwrap(Type type) => Nullable.GetUnderlyingType(type) ?? type;

    private static IList ListElements(object vector) => vector switch
    {
        IList list and not Array { Rank: > 1 } => list,
        IEnumerable items => items.Cast<object?>().ToArray(),
        _ => ListElements(vector.GetType().GetMethod(NameElementsMethod(vector.GetType())!, [])!.Invoke(vector, null)!),
    };

    /// <summary>These vectors are not enumerable. This package does not reference ML.NET.</summary>
    private static string? NameElementsMethod(Type type) => type.GetGenericTypeDefinition().FullName switch
    {
        "System.Memory`1" or "System.ReadOnlyMemory`1" => nameof(Memory<>.ToArray),
        "Microsoft.ML.Data.VBuffer`1" => "DenseValues",
        _ => null,
    };
}
