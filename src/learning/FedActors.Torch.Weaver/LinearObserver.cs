using Mono.Cecil;
using Mono.Cecil.Cil;

namespace FedActors.Torch.Weaver;

/// <summary>
/// Lets the trainer see the input of each linear layer. TorchSharp's own hooks miss a layer that is run by <c>forward</c> instead
/// of <c>call</c>.
/// </summary>
internal static class LinearObserver
{
    public static void Insert(ModuleDefinition module)
    {
        void Import(TypeReference type) => type.GetElementType().Scope = module.TypeSystem.CoreLibrary;

        TypeDefinition linear = module.GetType("TorchSharp.Modules.Linear");
        MethodReference invoke = module.ImportReference(typeof(Action<object, object>).GetMethod(nameof(Action.Invoke)));
        MethodReference perThread = module.ImportReference(typeof(ThreadStaticAttribute).GetConstructor([]));
        Import(perThread.DeclaringType);
        Import(invoke.DeclaringType);
        var observer = new FieldDefinition("Observer", FieldAttributes.Private | FieldAttributes.Static, invoke.DeclaringType);
        observer.CustomAttributes.Add(new CustomAttribute(perThread));
        linear.Fields.Add(observer);

        MethodBody body = linear.Methods.Single(method => method.Name == "forward").Body;
        Instruction[] call =
        [
            Instruction.Create(OpCodes.Ldsfld, observer),
            Instruction.Create(OpCodes.Brfalse, body.Instructions[0]),
            Instruction.Create(OpCodes.Ldsfld, observer),
            Instruction.Create(OpCodes.Ldarg_0),
            Instruction.Create(OpCodes.Ldarg_1),
            Instruction.Create(OpCodes.Callvirt, invoke),
        ];
        foreach ((int index, Instruction instruction) in call.Index())
        {
            body.Instructions.Insert(index, instruction);
        }
    }
}
