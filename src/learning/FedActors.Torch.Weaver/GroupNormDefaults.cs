using Mono.Cecil;
using Mono.Cecil.Cil;

namespace FedActors.Torch.Weaver;

/// <summary>TorchSharp 0.107.0 leaves GroupNorm's weight and bias uninitialised. PyTorch sets them to 1 and 0.</summary>
internal static class GroupNormDefaults
{
    public static void Initialise(ModuleDefinition module)
    {
        Instruction[] calls = [.. module.GetType("TorchSharp.Modules.GroupNorm").Methods.Where(method => method.IsConstructor)
            .SelectMany(method => method.Body.Instructions).Where(call => call.Operand is MethodDefinition { Name: "empty" })];
        if (calls is not [var weight, var bias])
        {
            throw new InvalidOperationException("GroupNorm's constructor has changed. Check whether it still needs this patch.");
        }

        Redirect(weight, "ones");
        Redirect(bias, "zeros");
    }

    private static void Redirect(Instruction call, string name)
    {
        var empty = (MethodDefinition)call.Operand;
        string wanted = empty.FullName.Replace("::empty(", $"::{name}(", StringComparison.Ordinal);
        call.Operand = empty.DeclaringType.Methods.Single(method => method.FullName == wanted);
    }
}
