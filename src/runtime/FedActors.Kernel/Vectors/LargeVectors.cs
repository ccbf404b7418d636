using System.Numerics.Tensors;

namespace FedActors.Core.Vectors;

/// <summary>
/// Allocates and copies vectors of any length. A byte span is limited to 2 GiB, so bytes are processed in chunks.
/// </summary>
internal static class LargeVectors
{
    /// <summary>The number of values per chunk: 4 MiB of float32.</summary>
    public const int PieceValues = 1 << 20;

    // Allocations of at least this many bytes are preceded by a full garbage collection. At this size, the collection costs
    // less than filling the vector.
    private const long CollectedBytesMin = 1 << 27;

    /// <summary>Receives the next chunk of bytes.</summary>
    public delegate void Sink(ReadOnlySpan<byte> bytes);

    /// <summary>Allocates a vector of zeros.</summary>
    public static T[] Allocate<T>(int length)
        where T : unmanaged
    {
        MakeRoom((long)length * Unsafe.SizeOf<T>());
        return WithLargePages(new T[length]);
    }

    /// <summary>Allocates an uninitialised vector, which the caller must fill completely.</summary>
    public static float[] AllocateUninitialized(int length)
    {
        MakeRoom((long)length * sizeof(float));
        return WithLargePages(GC.AllocateUninitializedArray<float>(length));
    }

    /// <summary>
    /// Forces a garbage collection before a large allocation. Otherwise several unused vectors could accumulate.
    /// </summary>
    public static void MakeRoom(long bytes)
    {
        if (bytes >= CollectedBytesMin)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: true);
        }
    }

    private static unsafe T[] WithLargePages<T>(T[] vector)
        where T : unmanaged
    {
        if (vector.Length > PieceValues)
        {
            fixed (T* first = vector)
            {
                LargePages.Wish(first, (nuint)vector.Length * (nuint)sizeof(T));
            }
        }

        return vector;
    }

    /// <summary>Writes the values to the sink as little-endian bytes.</summary>
    public static void Write(ReadOnlySpan<float> values, Sink sink)
    {
        while (!values.IsEmpty)
        {
            ReadOnlySpan<float> piece = values[..Math.Min(values.Length, PieceValues)];
            sink(MemoryMarshal.AsBytes(piece));
            MappedVector.Evict(piece);
            values = values[piece.Length..];
        }
    }

    /// <exception cref="EndOfStreamException">The stream ends before all values have been read.</exception>
    public static void Read(Stream source, Span<float> values)
    {
        while (!values.IsEmpty)
        {
            Span<float> piece = values[..Math.Min(values.Length, PieceValues)];
            source.ReadExactly(MemoryMarshal.AsBytes(piece));
            values = values[piece.Length..];
        }
    }

    /// <summary>
    /// Subtracts the model from the values in place. If the model is memory-mapped, each chunk is evicted from RAM after use.
    /// </summary>
    public static void Subtract(Span<float> values, ReadOnlySpan<float> model)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(values.Length, model.Length);
        while (!values.IsEmpty)
        {
            int count = Math.Min(values.Length, PieceValues);
            TensorPrimitives.Subtract(values[..count], model[..count], values[..count]);
            MappedVector.Evict(model[..count]);
            values = values[count..];
            model = model[count..];
        }
    }
}
