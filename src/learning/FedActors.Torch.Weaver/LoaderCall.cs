using Mono.Cecil;
using Mono.Cecil.Cil;

namespace FedActors.Torch.Weaver;

/// <summary>Lets FedActors load libtorch before TorchSharp needs it, also in a program that uses TorchSharp first.</summary>
internal static class LoaderCall
{
    public static void Insert(ModuleDefinition module)
    {
        Prepend(module, module.GetType("TorchSharp.torch").Methods.Single(method => method.Name == "LoadNativeBackend"));

        // A layer's constructor can call native code before anything has made TorchSharp search for it.
        Prepend(module, EnsureInitialiser(module, module.GetType("TorchSharp.PInvoke.NativeMethods")));
    }

    /// <summary>Returns a static constructor that runs before the first call of any of the type's methods.</summary>
    private static MethodDefinition EnsureInitialiser(ModuleDefinition module, TypeDefinition type)
    {
        const MethodAttributes Initialiser = MethodAttributes.Private | MethodAttributes.Static | MethodAttributes.HideBySig
            | MethodAttributes.SpecialName | MethodAttributes.RTSpecialName;
        type.IsBeforeFieldInit = false;
        if (type.Methods.SingleOrDefault(method => method is { IsConstructor: true, IsStatic: true }) is { } existing)
        {
            return existing;
        }

        var created = new MethodDefinition(".cctor", Initialiser, module.TypeSystem.Void);
        created.Body.Instructions.Add(Instruction.Create(OpCodes.Ret));
        type.Methods.Add(created);
        return created;
    }

    private static void Prepend(ModuleDefinition module, MethodDefinition method)
    {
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
            method.Body.Instructions.Insert(index, instruction);
        }
    }
}
