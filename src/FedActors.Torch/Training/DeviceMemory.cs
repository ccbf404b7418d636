using System.Runtime.CompilerServices;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>
/// The memory of a simulated or emulated device, during one task on this thread. It counts the weights, their gradients, the
/// optimiser's vectors and the activations of one batch. Unlike a process's size, that sum is the same in every run.
/// </summary>
internal sealed class DeviceMemory : IDisposable
{
    [ThreadStatic]
    private static DeviceMemory? _current;

    private readonly long _bytesMax, _fixedBytes;
    private readonly HashSet<nint> _weights;

    // The batch's activations by their storage, which views share. They are kept, so that no address is used twice.
    private readonly Dictionary<nint, Tensor> _activations = [];
    private long _bytes;

    private DeviceMemory(long bytesMax, nn.Module module, long stateBytes)
    {
        Tensor[] weights = [.. module.parameters().Concat<Tensor>(module.buffers()).Where(HasStorage).DistinctBy(FindStorage)];
        (_bytesMax, _weights) = (bytesMax, [.. weights.Select(FindStorage)]);
        _bytes = _fixedBytes = weights.Sum(CountBytes) + stateBytes;
    }

    /// <summary>Enforces the task's limit until the result is disposed. Returns null if the task has none.</summary>
    /// <exception cref="InsufficientMemoryException">Not even the weights and their state fit.</exception>
    public static DeviceMemory? Enforce(TrainerMessage.Train task, Network network, NetworkTensors tensors)
    {
        if (task.MemoryMax is not { } bytesMax)
        {
            return null;
        }

        long gradientBytes = tensors.Trained.Where(each => each.Tensor.requires_grad).Sum(each => CountBytes(each.Tensor));
        var memory = new DeviceMemory(bytesMax, network.Module, gradientBytes * (1 + CountOptimiserVectors(task, network)));
        memory.RequireRoom();

        // The weaver has added this field; see TensorObserver.
        Action<Tensor> observe = Observe;
        typeof(Tensor).GetField("Observer")!.SetValue(null, observe.Method.MethodHandle.GetFunctionPointer());
        return _current = memory;
    }

    /// <summary>Frees the activations of the previous batch.</summary>
    public static void BeginBatch() => _current?.Release();

    public void Dispose()
    {
        _current = null;
        Release();
    }

    /// <summary>A user's optimiser cannot be inspected, and counts like Adam.</summary>
    private static int CountOptimiserVectors(TrainerMessage.Train task, Network network)
    {
        if (network.Loop is not null || network.Module is ICustomOptimizer || task.Optimizer != LocalOptimizer.Sgd)
        {
            return 2;
        }

        return task.Momentum > 0 ? 1 : 0;
    }

    private static void Observe(Tensor tensor) => _current?.Count(tensor);

    private static bool HasStorage(Tensor tensor) => tensor is { IsInvalid: false, is_sparse: false };

    private static long CountBytes(Tensor tensor) => tensor.numel() * tensor.ElementSize;

    private static nint FindStorage(Tensor tensor) => THSStorage_data_ptr(null, tensor.Handle);

    [UnsafeAccessor(UnsafeAccessorKind.StaticMethod)]
    private static extern nint THSStorage_data_ptr(
        [UnsafeAccessorType("TorchSharp.PInvoke.NativeMethods, TorchSharp")] object? owner, nint tensor);

    private void Count(Tensor tensor)
    {
        if (!HasStorage(tensor) || !tensor.requires_grad)
        {
            return;
        }

        nint storage = FindStorage(tensor);
        if (_weights.Contains(storage) || _activations.ContainsKey(storage))
        {
            return;
        }

        _activations[storage] = tensor.detach().DetachFromDisposeScope();
        _bytes += CountBytes(tensor);
        RequireRoom();
    }

    private void RequireRoom()
    {
        if (_bytes > _bytesMax)
        {
            throw new InsufficientMemoryException($"the device has {_bytesMax} bytes of memory, but a step needs at least "
                + $"{_bytes}, of which {_fixedBytes} are for the weights, their gradients and the optimiser");
        }
    }

    private void Release()
    {
        foreach (Tensor activation in _activations.Values)
        {
            activation.Dispose();
        }

        _activations.Clear();
        _bytes = _fixedBytes;
    }
}
