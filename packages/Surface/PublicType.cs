using System.Text.RegularExpressions;
using Mono.Cecil;

namespace Surface;

/// <summary>Formats a type and its public members as text.</summary>
internal static partial class PublicType
{
    /// <summary>Whether another assembly can name the type. Extension blocks compile to special names.</summary>
    public static bool IsVisible(TypeDefinition type) => type.IsPublic
        || ((type.IsNestedPublic || type.IsNestedFamily || type.IsNestedFamilyOrAssembly) && !type.IsSpecialName
            && IsVisible(type.DeclaringType));

    public static string Describe(IEnumerable<TypeDefinition> types) =>
        string.Concat(types.OrderBy(type => type.FullName, StringComparer.Ordinal).Select(Describe));

    /// <summary>Returns one line for the type, followed by one line for each member.</summary>
    private static string Describe(TypeDefinition type)
    {
        string kind = type.IsEnum ? "enum" : type.IsInterface ? "interface" : type.IsValueType ? "struct" : type is { IsAbstract: true, IsSealed: true } ? "static class" : type.IsAbstract ? "abstract class" : "class";
        IEnumerable<string> members =
        [
            .. type.Fields.Where(field => field.IsPublic && !field.IsSpecialName).Select(field => type.IsEnum ? field.Name : $"{field.FieldType.FullName} {field.Name}"),
            .. type.Properties.Where(property => IsShown(property.GetMethod) || IsShown(property.SetMethod))
                .Select(property => $"{property.PropertyType.FullName} {property.Name} {{{(IsShown(property.GetMethod) ? " get;" : "")}{(IsShown(property.SetMethod) ? " set;" : "")} }}"),
            .. type.Methods.Where(method => IsShown(method) && !IsOfCompiler(method)).Select(method =>
                $"{(method.IsStatic ? "static " : "")}{(method.IsConstructor ? "new" : $"{method.ReturnType.FullName} {method.Name}")}({string.Join(", ", method.Parameters.Select(parameter => $"{parameter.ParameterType.FullName} {parameter.Name}"))})"),
        ];
        return $"{kind} {type.FullName}\n{string.Concat(members.Select(member => $"    {Short(member)}\n").Order(StringComparer.Ordinal))}";
    }

    private static bool IsShown(MethodDefinition? method) => method is { IsPublic: true } or { IsFamily: true } or { IsFamilyOrAssembly: true };

    /// <summary>Whether the method is a property accessor or a member that the compiler generates for every record.</summary>
    private static bool IsOfCompiler(MethodDefinition method) =>
        method.IsGetter || method.IsSetter || method.Name is "ToString" or "GetHashCode" or "Equals" or "Deconstruct" or "PrintMembers" or "<Clone>$" or "op_Equality" or "op_Inequality";

    /// <summary>Removes namespaces and custom modifiers from a signature.</summary>
    private static string Short(string text) => Namespaces().Replace(Modifiers().Replace(text, ""), "").Replace('/', '.');

    [GeneratedRegex(@" modreq\([^)]*\)")]
    private static partial Regex Modifiers();

    [GeneratedRegex(@"\b(?:[A-Za-z_]\w*\.)+(?=[A-Z])")]
    private static partial Regex Namespaces();
}
