using Mono.Cecil;
using Mono.Cecil.Cil;

namespace FedActors.Torch.Weaver;

/// <summary>Lets FedActors load libtorch before TorchSharp searches for it, also in a program that uses tensors first.</summary>
internal static class LoaderCall
{
    public static void Insert(ModuleDefinition module)
    {
        MethodDefinition search = module.GetType("TorchSharp.torch").Methods.Single(method => method.Name == "LoadNativeBackend");
        MethodReference create = module.ImportReference(
            typeof(Activator).GetMethod(nameof(Activator.CreateInstance), [typeof(string), typeof(string)]));
        create.DeclaringType.Scope = module.TypeSystem.CoreLibrary;
        create.ReturnType.Scope = module.TypeSystem.CoreLibrary;

        Instruction[] call =
        [
            Instruction.Create(OpCodes.Ldstr, "FedActors.Torch"),
            Instruction.Create(OpCodes.Ldstr, "FedActors.Torch.Native.TorchLoader"),
            Instruction.Create(OpCodes.Call, create),
            Instruction.Create(OpCodes.Pop),
        ];
        foreach ((int index, Instruction instruction) in call.Index())
        {
            search.Body.Instructions.Insert(index, instruction);
        }
    }
}
