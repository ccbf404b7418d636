using Mono.Cecil;
using Mono.Cecil.Cil;

namespace FedActors.Torch.Weaver;

/// <summary>
/// Lets the trainer see each new tensor, to measure a step's memory. A module's hooks would miss functions such as relu, and
/// layers that are called with forward. The static field <c>Tensor.Observer</c> holds the address of a method, or zero.
/// </summary>
internal static class TensorObserver
{
    public static void Insert(ModuleDefinition module)
    {
        TypeDefinition tensor = module.GetType("TorchSharp.torch/Tensor");
        var observer = new FieldDefinition("Observer", FieldAttributes.Public | FieldAttributes.Static, module.TypeSystem.IntPtr);
        tensor.Fields.Add(observer);
        MethodBody body = tensor.Methods.Single(method => method is { IsConstructor: true, IsStatic: false }).Body;
        if (body.Instructions.Where(each => each.OpCode == OpCodes.Ret).ToArray() is not [{ Next: null } last])
        {
            throw new InvalidOperationException("Tensor's constructor has changed. Check where it returns.");
        }

        var signature = new Mono.Cecil.CallSite(module.TypeSystem.Void) { Parameters = { new ParameterDefinition(tensor) } };
        var end = Instruction.Create(OpCodes.Ret);

        // Branches lead to the last instruction, so it becomes the first of the call.
        (last.OpCode, last.Operand) = (OpCodes.Ldsfld, observer);
        ILProcessor code = body.GetILProcessor();
        code.Emit(OpCodes.Brfalse, end);
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Ldsfld, observer);
        code.Emit(OpCodes.Calli, signature);
        code.Append(end);
    }
}
