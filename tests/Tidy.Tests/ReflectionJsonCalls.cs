using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Tidy.Tests;

/// <summary>Finds the calls that need JSON's default reflection, which single-file programs turn off.</summary>
public static class ReflectionJsonCalls
{
    private const string Advice = "pass a source-generated JsonTypeInfo, or options that have a TypeInfoResolver";

    public static IEnumerable<Finding> Find(IEnumerable<TypeDefinition> types) =>
        from type in types
        where !CultureCalls.IsGenerated(type)
        from method in type.Methods
        where method.HasBody
        from call in method.Body.Instructions
        where call.Operand is MethodReference called && NeedsDefault(called, call, type)
        select CultureCalls.Locate(method, call, Advice);

    private static bool NeedsDefault(MethodReference called, Instruction call, TypeDefinition caller)
    {
        string[] parameters = [.. called.Parameters.Select(parameter => parameter.ParameterType.Name)];
        return called.DeclaringType.Name switch
        {
            "JsonSerializer" when parameters is [.., "JsonSerializerOptions"] => LacksResolver(call.Previous, caller),
            "JsonValue" or "JsonArray" => called is GenericInstanceMethod { Name: "Create" or "Add" } generic
                && !parameters.Contains("JsonTypeInfo`1") && generic.GenericArguments[0].Namespace != "System.Text.Json.Nodes",
            _ => false,
        };
    }

    /// <summary>Whether the options are null, or a static field of a type that never sets a resolver.</summary>
    private static bool LacksResolver(Instruction options, TypeDefinition caller) => options.OpCode.Code == Code.Ldnull
        || (options.OpCode.Code == Code.Ldsfld && !caller.Methods.Where(method => method.HasBody)
            .SelectMany(method => method.Body.Instructions)
            .Any(call => call.Operand is MethodReference { Name: "set_TypeInfoResolver" }));
}
