namespace FedActors.Learning.Training;

/// <summary>
/// A pooled block of float32 memory from which a training or evaluation task takes all its buffers, each aligned to a cache
/// line. Pooling avoids allocating megabytes for each of thousands of simulated sites.
/// </summary>
internal sealed unsafe class Scratch : IDisposable
{
    private const int Line = 16;

    private readonly float[] _rented;
    private readonly GCHandle _pin;
    private readonly float* _end;
    private float* _next;

    /// <param name="length">
    /// The total number of float32 elements of all buffers, each rounded up with <see cref="Rounded"/>.
    /// </param>
    public Scratch(long length)
    {
        if (length > Array.MaxLength - Line)
        {
            throw new InvalidOperationException(
                $"Training needs {length} float32 values of scratch memory; at most {Array.MaxLength - Line} fit in one array. "
                + "Use a smaller model or a smaller batch.");
        }

        _rented = ArrayPool<float>.Shared.Rent((int)length + Line);
        _pin = GCHandle.Alloc(_rented, GCHandleType.Pinned);
        float* start = (float*)_pin.AddrOfPinnedObject();
        _next = (float*)(((nuint)start + 63) & ~(nuint)63);
        _end = start + _rented.Length;
    }

    public static long Rounded(long length) => (length + Line - 1) / Line * Line;

    /// <summary>Takes a buffer with undefined contents.</summary>
    public float* Take(long length)
    {
        float* taken = _next;
        _next += Rounded(length);
        Core.Invariant.Require(_next <= _end);
        return taken;
    }

    /// <summary>Returns the block to the pool. Its buffers must not be used afterwards.</summary>
    public void Dispose()
    {
        _pin.Free();
        ArrayPool<float>.Shared.Return(_rented);
    }
}
