using System.Reflection;
using System.Reflection.Emit;
using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>
/// Detects code that changes frozen parameters during training, since the sent tensors are fixed before the first task. It reads
/// the compiled methods, as unfreezing.py reads a script. <see cref="FrozenValues"/> notices what it misses.
/// </summary>
internal sealed class Unfreezing
{
    // A larger frozen base is never sent, as for scripts.
    private const long ValuesMax = 100_000_000;

    private const BindingFlags Declared = BindingFlags.DeclaredOnly | BindingFlags.Public | BindingFlags.NonPublic
        | BindingFlags.Instance | BindingFlags.Static;

    private static readonly Dictionary<short, OpCode> Codes =
        typeof(OpCodes).GetFields().Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => code.Value);

    private readonly HashSet<MethodBase> _seen = [];
    private readonly Stack<MethodBase> _waiting = new();
    private readonly HashSet<Type> _created = [];
    private readonly HashSet<string> _virtualCalls = [nameof(nn.Module<Tensor, Tensor>.forward), nameof(nn.Module.train)];
    private bool _setsRequiresGrad, _stopsGradients, _overwrites;

    /// <summary>Whether training may set requires_grad, or overwrite weights as for a moving average of them.</summary>
    public static bool IsExpected(Network network)
    {
        long frozen = network.Module.parameters().Where(each => !each.requires_grad).Sum(each => each.numel());
        if (frozen is 0 or > ValuesMax)
        {
            return false;
        }

        // A module's constructor is not read, because it is the usual place to freeze a base.
        var code = new Unfreezing();
        code._created.UnionWith(network.Module.modules().Append(network.Module).Select(module => module.GetType()));
        if (network.Loop is { } loop)
        {
            code._virtualCalls.Add(nameof(TorchTrainer<>.Train));
            Array.ForEach(loop.GetType().GetConstructors(), code.Reach);
        }

        code.ReadAll();
        return code._setsRequiresGrad || (code._stopsGradients && code._overwrites);
    }

    private static bool IsOfUser(Type? type) =>
        type?.Assembly.GetName().Name is { } name && type.Assembly != typeof(Unfreezing).Assembly
        && name.Split('.')[0] is not ("System" or "Microsoft" or "TorchSharp" or "TorchVision" or "TorchAudio");

    private static IEnumerable<MethodInfo> ListMethods(Type? type) =>
        IsOfUser(type) ? type!.GetMethods(Declared).Concat(ListMethods(type.BaseType)) : [];

    private static int MeasureOperand(OpCode code, ReadOnlySpan<byte> rest) => code.OperandType switch
    {
        OperandType.InlineNone => 0,
        OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
        OperandType.InlineVar => 2,
        OperandType.InlineI8 or OperandType.InlineR => 8,
        OperandType.InlineSwitch => 4 + (4 * BitConverter.ToInt32(rest)),
        _ => 4,
    };

    private void ReadAll()
    {
        do
        {
            while (_waiting.TryPop(out MethodBase? method))
            {
                Read(method);
            }

            // An explicit implementation of an interface has the interface's name before its own.
            foreach (MethodInfo method in _created.SelectMany(ListMethods).ToList())
            {
                if (method.IsVirtual && _virtualCalls.Contains(method.Name.Split('.')[^1]))
                {
                    Reach(method);
                }
            }
        }
        while (_waiting.Count > 0);
    }

    private void Reach(MethodBase method)
    {
        // A generic method that calls itself with other types has endless instances, but one body.
        if (!IsOfUser(method.DeclaringType) || !_seen.Add(method.Module.ResolveMethod(method.MetadataToken)!))
        {
            return;
        }

        _waiting.Push(method);
        if (method is ConstructorInfo)
        {
            _created.Add(method.DeclaringType!);
        }

        // The body of an iterator or an asynchronous method is in a class of its own.
        if (method.GetCustomAttribute<StateMachineAttribute>() is { } machine)
        {
            Array.ForEach(machine.StateMachineType.GetMethods(Declared), Reach);
        }
    }

    private void Read(MethodBase method)
    {
        try
        {
            byte[] body = method.GetMethodBody()?.GetILAsByteArray() ?? [];
            Type[]? arguments = method.IsGenericMethod ? method.GetGenericArguments() : null;
            bool isFalse = false;
            var jumpedTo = new HashSet<int>();
            for (int at = 0; at < body.Length;)
            {
                // In "isLate && isTuned", the other value arrives by a jump.
                isFalse &= !jumpedTo.Contains(at);
                OpCode code = Codes[body[at] == 0xFE ? (short)(0xFE00 | body[at + 1]) : body[at]];
                at += code.Size;
                if (code.OperandType == OperandType.InlineMethod)
                {
                    int token = BitConverter.ToInt32(body, at);
                    Note(method.Module.ResolveMethod(token, method.DeclaringType!.GetGenericArguments(), arguments)!, isFalse);
                }

                if (code.OperandType == OperandType.ShortInlineBrTarget)
                {
                    jumpedTo.Add(at + 1 + (sbyte)body[at]);
                }

                at += MeasureOperand(code, body.AsSpan(at));
                isFalse = code == OpCodes.Ldc_I4_0;
            }
        }
        catch (Exception error) when (error is IOException or TypeLoadException or MissingMemberException)
        {
            // The method needs an assembly that this process lacks, so training cannot call it either.
        }
    }

    /// <param name="isFalse">Whether the last argument is the constant false.</param>
    private void Note(MethodBase called, bool isFalse)
    {
        if (called.IsVirtual)
        {
            _virtualCalls.Add(called.Name);
        }

        Reach(called);
        if (called.DeclaringType?.Assembly != typeof(Tensor).Assembly)
        {
            return;
        }

        bool isSetter = called.Name is "set_requires_grad" or nameof(Tensor.requires_grad_);
        _setsRequiresGrad |= isSetter && !isFalse;
        _stopsGradients |= called.Name is nameof(no_grad);
        _overwrites |= called.Name is nameof(Tensor.copy_) or nameof(Tensor.lerp_) or nameof(Tensor.mul_)
            or nameof(nn.Module.load_state_dict);
    }
}
