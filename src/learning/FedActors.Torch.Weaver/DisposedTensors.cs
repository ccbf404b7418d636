using Mono.Cecil;
using Mono.Cecil.Cil;

namespace FedActors.Torch.Weaver;

/// <summary>
/// Makes a disposed tensor throw an <see cref="ObjectDisposedException"/>, so that the trainer can recognise the mistake. It is
/// still an <see cref="InvalidOperationException"/>, as in TorchSharp.
/// </summary>
internal static class DisposedTensors
{
    public static void ThrowTyped(ModuleDefinition module)
    {
        TypeDefinition tensor = module.GetType("TorchSharp.torch/Tensor");
        MethodBody body = tensor.Properties.Single(each => each.Name == "Handle").GetMethod.Body;
        Instruction[] creations = [.. body.Instructions.Where(each => each.OpCode == OpCodes.Newobj)];
        if (creations is not [{ Previous.Operand: string text } create])
        {
            throw new InvalidOperationException("Tensor.Handle has changed. Check how it reports a disposed tensor.");
        }

        MethodReference constructor =
            module.ImportReference(typeof(ObjectDisposedException).GetConstructor([typeof(string), typeof(string)]));
        constructor.DeclaringType.Scope = ((MethodReference)create.Operand).DeclaringType.Scope;
        (create.Previous.Operand, create.Operand) = ("Tensor", constructor);
        body.GetILProcessor().InsertBefore(create, Instruction.Create(OpCodes.Ldstr, text));
    }
}
