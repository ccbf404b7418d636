using System.ComponentModel.DataAnnotations.Schema;
using System.Reflection;
using Linq = System.Linq.Expressions.Expression;

namespace FedActors.RowForms;

/// <summary>Describes objects by their public properties and fields, and by the attributes of EF Core and ML.NET.</summary>
internal static class ObjectLayouts
{
    private static readonly ConditionalWeakTable<Type, RowLayout> Known = [];

    public static RowLayout Describe(Type type) => Known.GetValue(type, CreateLayout);

    /// <summary>Compiles a function that returns a member's value, converted to the given type.</summary>
    public static Func<TRow, TValue> CompileGetter<TRow, TValue>(MemberInfo member)
    {
        System.Linq.Expressions.ParameterExpression row = Linq.Parameter(typeof(TRow));
        Linq value = Linq.MakeMemberAccess(Linq.Convert(row, member.ReflectedType!), member);
        return Linq.Lambda<Func<TRow, TValue>>(Linq.Convert(value, typeof(TValue)), row).Compile();
    }

    private static RowLayout CreateLayout(Type type)
    {
        const BindingFlags Public = BindingFlags.Public | BindingFlags.Instance;
        IEnumerable<Type> owners = type.IsInterface ? type.GetInterfaces().Prepend(type) : [type];
        IEnumerable<RowMember> members = owners.SelectMany(owner => owner.GetProperties(Public))
            .Where(property => property.GetMethod is { IsPublic: true } && property.GetIndexParameters() is [])
            .Select(property => CreateMember(property, property.PropertyType))
            .Concat(type.GetFields(Public).Select(field => CreateMember(field, field.FieldType)))
            .Where(member => !member.Declaration!.IsDefined(typeof(NotMappedAttribute)));
        return new RowLayout(RowValues.NameType(type), [.. members]) { Type = type };
    }

    private static RowMember CreateMember(MemberInfo member, Type type)
    {
        string? column = member.GetCustomAttribute<ColumnAttribute>()?.Name;
        string? inView = ReadArguments(member, "ColumnName") is [string name] ? name : null;
        int length = ReadArguments(member, "VectorType")?.OfType<int>().DefaultIfEmpty().Aggregate((a, b) => a * b) ?? 0;
        Func<object, object?>? get = null;
        return new RowMember(column ?? inView ?? member.Name, row => (get ??= CompileGetter<object, object?>(member))(row))
        {
            Declaration = member,
            Type = type,
            MayBeVector = RowValues.IsVector(type),
            Length = length > 0 ? length : null,
            IsHidden = ReadArguments(member, "NoColumn") is not null,

            // Earlier releases ignore ML.NET's attributes, and a data view ignores [Column].
            Aliases = [column ?? member.Name, inView ?? member.Name],
        };
    }

    /// <summary>Returns null if the member lacks this attribute of ML.NET, which this package does not reference.</summary>
    private static object?[]? ReadArguments(MemberInfo member, string attribute) => member.CustomAttributes
        .FirstOrDefault(each => each.AttributeType.FullName == $"Microsoft.ML.Data.{attribute}Attribute")
        ?.ConstructorArguments.SelectMany(each => each.Value as IEnumerable<CustomAttributeTypedArgument> ?? [each])
        .Select(each => each.Value).ToArray();
}
