using Mono.Cecil;
using Mono.Cecil.Cil;
using IlType = Mono.Cecil.TypeReference;

namespace Tidy.Tests;

/// <summary>
/// Finds the calls in compiled code whose result depends on the process's culture, or on whether it has loaded ICU. The IL also
/// shows the calls that the compiler adds, such as for <c>"" + 0.5</c>, and the key types of sorts. Analyzers see neither.
/// </summary>
public static class CultureCalls
{
    // Some cultures have another minus sign, so signed integers are affected too.
    private static readonly string[] Localised =
    [
        "Double", "Single", "Half", "Decimal", "SByte", "Int16", "Int32", "Int64", "Int128", "BigInteger", "DateTime",
        "DateTimeOffset", "DateOnly", "TimeOnly",
    ];

    private static readonly string[] Conversions =
        ["ToString", "TryFormat", "Parse", "TryParse", "ParseExact", "TryParseExact", "ToShortDateString", "ToShortTimeString"];

    private static readonly string[] Searches = ["StartsWith", "EndsWith", "IndexOf", "LastIndexOf", "Compare", "CompareTo"];

    private static readonly string[] Sorts =
    [
        "Order", "OrderDescending", "OrderBy", "OrderByDescending", "ThenBy", "ThenByDescending", "Min", "Max", "MinBy", "MaxBy",
        "Sort", "BinarySearch", "ToImmutableSortedSet", "SequenceCompareTo",
    ];

    private static readonly string[] SortedTypes = ["SortedDictionary`2", "SortedSet`1", "SortedList`2", "Comparer`1"];

    public static IEnumerable<Finding> Find(IEnumerable<TypeDefinition> types) =>
        from type in types
        from method in type.Methods
        where method.HasBody && !IsRecordText(method) && !IsGenerated(type)
        from instruction in method.Body.Instructions
        let advice = instruction.Operand is MethodReference called ? Advise(called, instruction) : null
        where advice is not null
        select Locate(method, instruction, advice);

    /// <summary>Whether a source generator wrote the type. Such code formats only the names of types, in its errors.</summary>
    public static bool IsGenerated(TypeDefinition? type) => type is not null && (IsGenerated(type.DeclaringType)
        || type.CustomAttributes.Any(attribute => attribute.AttributeType.Name == "GeneratedCodeAttribute"));

    private static string? Advise(MethodReference called, Instruction call)
    {
        if (UsesLinguisticRules(called))
        {
            return $"{called.DeclaringType.Name}.{called.Name} depends on the culture or on ICU; use an ordinal or invariant form";
        }

        if (SortsText(called))
        {
            return $"pass StringComparer.Ordinal to {called.Name} of {called.DeclaringType.Name}";
        }

        if (PrintsObject(called, call))
        {
            return $"{called.Name} prints a value in the current culture; interpolate each number, or use InvariantText.Join";
        }

        return ConvertsInCulture(called, call)
            ? $"pass CultureInfo.InvariantCulture to {called.DeclaringType.Name}.{called.Name}, or interpolate the value" : null;
    }

    private static bool UsesLinguisticRules(MethodReference called) => called.DeclaringType.FullName switch
    {
        "System.String" when Searches.Contains(called.Name) =>
            called.Parameters[0].ParameterType.Name != "Char" && !Takes(called, "StringComparison"),
        "System.String" or "System.Char" or "System.StringNormalizationExtensions" =>
            called.Name is "ToLower" or "ToUpper" or "Normalize" or "IsNormalized",
        "System.StringComparer" => called.Name.Contains("Culture", StringComparison.Ordinal),
        "System.Globalization.CultureInfo" => called.Name != "get_InvariantCulture",
        _ => false,
    };

    private static bool SortsText(MethodReference called)
    {
        if (Takes(called, "IComparer`1") || Takes(called, "Comparison`1") || !IsOfFramework(called))
        {
            return false;
        }

        if (called is GenericInstanceMethod generic)
        {
            // The key is the last type argument, except where keys and items are sorted together.
            IlType key = called.Name == "Sort" ? generic.GenericArguments[0] : generic.GenericArguments[^1];
            bool selectsNumber = called.Name is "Min" or "Max" && !called.ReturnType.IsGenericParameter;
            return Sorts.Contains(called.Name) && !selectsNumber && ContainsText(key);
        }

        if (called.DeclaringType is not GenericInstanceType owner)
        {
            return false;
        }

        if (owner.Name.StartsWith("ValueTuple", StringComparison.Ordinal))
        {
            return called.Name == "CompareTo" && ContainsText(owner);
        }

        bool createsOrder = SortedTypes.Contains(owner.Name) && called.Name is ".ctor" or "get_Default";
        return (createsOrder || called.Name is "Sort" or "BinarySearch") && ContainsText(owner.GenericArguments[0]);
    }

    private static bool PrintsObject(MethodReference called, Instruction call)
    {
        IlType? argument = (called as GenericInstanceMethod)?.GenericArguments[0];
        if (called.Name == "AppendFormatted")
        {
            return argument is not null && PrintsItsFields(argument);
        }

        if (called.Name == "ToString" && call.Previous is { OpCode.Code: Code.Constrained, Operand: IlType value })
        {
            return value.IsGenericParameter || IsLocalised(value) || PrintsItsFields(value);
        }

        bool joins = called.Name is "Join" or "Concat" or "AppendJoin" or "Append" or "Insert" or "Write" or "WriteLine";
        if (!joins || called.DeclaringType.Name is not ("String" or "StringBuilder" or "TextWriter" or "Console"))
        {
            return false;
        }

        if (argument is not null)
        {
            return argument.IsGenericParameter || IsObject(argument) || IsLocalised(argument) || PrintsItsFields(argument);
        }

        // A number after another parameter is a count or a position.
        return called.Parameters.Any(parameter => IsObject(parameter.ParameterType))
            || (called.Parameters is [var only] && IsLocalised(only.ParameterType));
    }

    private static bool ConvertsInCulture(MethodReference called, Instruction call)
    {
        if (!IsOfFramework(called))
        {
            return false;
        }

        if (Takes(called, "IFormatProvider"))
        {
            return PassesNoProvider(called, call);
        }

        return called.DeclaringType.Name switch
        {
            "DefaultInterpolatedStringHandler" or "AppendInterpolatedStringHandler" or "TryWriteInterpolatedStringHandler" =>
                called.Name == ".ctor",
            "String" or "StringBuilder" => called.Name is "Format" or "AppendFormat",
            "Convert" => called.Name == "ChangeType" || (called.Parameters is [var only] && ConvertsText(called, only.ParameterType)),
            "TimeSpan" => called.Name is "Parse" or "TryParse",
            _ => Conversions.Contains(called.Name) && IsLocalised(called.DeclaringType),
        };
    }

    private static bool ConvertsText(MethodReference called, IlType value)
    {
        if (called.Name == "ToString")
        {
            return IsObject(value) || IsLocalised(value);
        }

        return IsLocalised(called.ReturnType) && (IsObject(value) || ContainsText(value));
    }

    /// <summary>Assumes that each argument after the provider is loaded by one instruction, as a variable's address is.</summary>
    private static bool PassesNoProvider(MethodReference called, Instruction call)
    {
        Instruction provider = call.Previous.OpCode.Code == Code.Constrained ? call.Previous.Previous : call.Previous;
        int later = called.Parameters.Reverse().TakeWhile(parameter => parameter.ParameterType.Name != "IFormatProvider").Count();
        for (int step = 0; step < later; step++)
        {
            provider = provider.Previous;
        }

        return provider.OpCode.Code == Code.Ldnull;
    }

    /// <summary>Whether the type is a tuple or a record that prints its numbers with their own ToString.</summary>
    private static bool PrintsItsFields(IlType type)
    {
        if (type is GenericInstanceType { Name: "Nullable`1" } nullable)
        {
            return PrintsItsFields(nullable.GenericArguments[0]);
        }

        if (type is GenericInstanceType { Namespace: "System" } tuple)
        {
            return tuple.Name.Contains("Tuple", StringComparison.Ordinal) && tuple.GenericArguments.Any(IsLocalised);
        }

        bool isOwn = !type.IsGenericParameter && type.Scope.Name.StartsWith("FedActors.", StringComparison.Ordinal);
        return (isOwn || type.IsDefinition) && type.Resolve() is { } definition
            && definition.Methods.Any(method => method.Name == "ToString" && IsRecordText(method))
            && definition.Properties.Any(property => IsLocalised(property.PropertyType));
    }

    /// <summary>The compiler gives every record these methods. They are reported where a record is printed.</summary>
    private static bool IsRecordText(MethodDefinition method) => method.Name is "ToString" or "PrintMembers"
        && (method.DeclaringType.Name.Contains("AnonymousType", StringComparison.Ordinal)
            || method.CustomAttributes.Any(attribute => attribute.AttributeType.Name == "CompilerGeneratedAttribute"));

    private static bool IsLocalised(IlType type) => type is GenericInstanceType { Name: "Nullable`1" } nullable
        ? IsLocalised(nullable.GenericArguments[0]) : Localised.Contains(type.Name);

    private static bool IsObject(IlType type) => type is GenericInstanceType { Name: "ReadOnlySpan`1" } span
        ? IsObject(span.GenericArguments[0]) : type.GetElementType().FullName == "System.Object";

    private static bool ContainsText(IlType type) =>
        type.FullName == "System.String" || (type is GenericInstanceType generic && generic.GenericArguments.Any(ContainsText));

    private static bool IsOfFramework(MethodReference called) =>
        called.DeclaringType.Scope.Name.StartsWith("System", StringComparison.Ordinal);

    private static bool Takes(MethodReference called, string type) =>
        called.Parameters.Any(parameter => parameter.ParameterType.Name == type);

    public static Finding Locate(MethodDefinition method, Instruction call, string advice)
    {
        SequencePoint? point =
            method.DebugInformation.SequencePoints.LastOrDefault(each => each.Offset <= call.Offset && !each.IsHidden);
        return point is null ? new Finding(method.FullName, 0, advice)
            : new Finding(Path.GetRelativePath(SourceTree.Root, point.Document.Url), point.StartLine, advice);
    }
}
