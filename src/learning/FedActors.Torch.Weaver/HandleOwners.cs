using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace FedActors.Torch.Weaver;

/// <summary>
/// Rewrites methods that call native code, so that each object whose native handle is passed stays alive during the call.
/// TorchSharp 0.107 reads a handle without keeping its owner reachable, so a garbage collection can free a tensor or scalar
/// that native code is still using.
/// </summary>
internal static class HandleOwners
{
    /// <summary>Rewrites all methods that call native code, and returns the number of methods rewritten.</summary>
    public static int KeepAlive(ModuleDefinition module)
    {
        MethodReference keepAlive = module.ImportReference(typeof(GC).GetMethod(nameof(GC.KeepAlive)));
        keepAlive.DeclaringType.Scope = module.TypeSystem.CoreLibrary;
        MethodDefinition[] callers = [.. module.GetTypes().SelectMany(type => type.Methods).Where(method => method.HasBody && method.Body.Instructions.Any(instruction => CallsNative(instruction) || ReadsHandle(instruction)))];
        foreach (MethodDefinition method in callers)
        {
            method.Body.SimplifyMacros();
            Change(method, keepAlive);
            method.Body.OptimizeMacros();
        }

        return callers.Length;
    }

    private static void Change(MethodDefinition method, MethodReference keepAlive)
    {
        MethodBody body = method.Body;
        ILProcessor code = body.GetILProcessor();
        body.InitLocals = true;
        foreach (Instruction read in body.Instructions.Where(ReadsHandle).ToArray())
        {
            // The handle's owner may be referenced only from the evaluation stack, so store it in a local. Modify the
            // instruction in place, because it may be a branch target.
            var owner = new VariableDefinition(method.Module.TypeSystem.Object);
            body.Variables.Add(owner);
            code.InsertAfter(read, Instruction.Create(OpCodes.Stloc, owner));
            code.InsertAfter(read.Next, Copy(read));
            (read.OpCode, read.Operand) = (OpCodes.Dup, null);
        }

        // Also keep the method's arguments and locals alive, because the handles of tensors in a list are read by helper
        // methods, not by the method being rewritten.
        Instruction[] given = [.. method.Parameters.Where(parameter => IsObject(parameter.ParameterType)).Select(parameter => Instruction.Create(OpCodes.Ldarg, parameter))];
        Instruction[] held = [.. body.Variables.Where(variable => IsObject(variable.VariableType)).Select(variable => Instruction.Create(OpCodes.Ldloc, variable))];
        Instruction[] self = method.HasThis && !method.DeclaringType.IsValueType ? [Instruction.Create(OpCodes.Ldarg, body.ThisParameter)] : [];
        foreach (Instruction end in body.Instructions.Where(instruction => instruction.OpCode == OpCodes.Ret).ToArray())
        {
            Instruction last = end;
            foreach (Instruction kept in (Instruction[])[.. self, .. given, .. held])
            {
                code.InsertAfter(last, Copy(kept));
                code.InsertAfter(last.Next, Instruction.Create(OpCodes.Call, keepAlive));
                last = last.Next.Next;
            }

            code.InsertAfter(last, Instruction.Create(OpCodes.Ret));
            end.OpCode = OpCodes.Nop;
        }
    }

    private static bool CallsNative(Instruction instruction) => instruction.Operand is MethodDefinition { IsPInvokeImpl: true };

    /// <summary>Whether the instruction pops an object and pushes its native handle.</summary>
    private static bool ReadsHandle(Instruction instruction) => instruction.Operand switch
    {
        MethodReference { HasThis: true, HasParameters: false } called => called.ReturnType.MetadataType == MetadataType.IntPtr && IsOwner(called.DeclaringType),
        FieldReference field => instruction.OpCode == OpCodes.Ldfld && field.FieldType.MetadataType == MetadataType.IntPtr && IsOwner(field.DeclaringType),
        _ => false,
    };

    private static bool IsOwner(TypeReference type) => type.GetElementType() is TypeDefinition { IsValueType: false } || type.FullName == typeof(SafeHandle).FullName;

    private static bool IsObject(TypeReference type) => !type.IsValueType && type is not (GenericParameter or ByReferenceType or PointerType or PinnedType or RequiredModifierType);

    private static Instruction Copy(Instruction instruction)
    {
        Instruction copy = Instruction.Create(OpCodes.Nop);
        (copy.OpCode, copy.Operand) = (instruction.OpCode, instruction.Operand);
        return copy;
    }
}
