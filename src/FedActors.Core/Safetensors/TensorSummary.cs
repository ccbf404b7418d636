using System.Numerics;

namespace FedActors.Core.Safetensors;

/// <summary>Summary statistics of a tensor in any safetensors file, for display.</summary>
/// <param name="Shape">The tensor's dimensions; empty for a scalar.</param>
internal sealed record TensorSummary(string Name, string Type, IReadOnlyList<ulong> Shape)
{
    private const int ChunkBytes = 1 << 16;

    private double _sum;

    /// <summary>Whether the tensor can hold model parameters: floating-point numbers of 16, 32 or 64 bits.</summary>
    public required bool IsParameter { get; init; }

    public required long Count { get; init; }

    /// <summary>The number of finite elements; 0 for the few element types that this class does not decode.</summary>
    public long Finite { get; private set; }

    public long NotFinite { get; private set; }

    public double Min { get; private set; } = double.PositiveInfinity;

    public double Max { get; private set; } = double.NegativeInfinity;

    public double Mean => _sum / Finite;

    internal static TensorSummary Read(SafetensorsEntry entry, Stream file, Action<Stream, Span<byte>> readExactly)
    {
        int size = entry.Dtype.Bits() / 8;
        var summary = new TensorSummary(entry.Name, entry.Dtype.Text(), entry.Shape)
        {
            IsParameter = SafetensorsModelShape.IsParameter(entry.Dtype),
            Count = (long)((UInt128)(entry.End - entry.Begin) * 8 / (UInt128)entry.Dtype.Bits()),
        };
        if (summary.ReaderOf(entry.Dtype) is not { } add)
        {
            return summary;
        }

        var buffer = new byte[ChunkBytes];
        for (long left = summary.Count * size; left > 0;)
        {
            Span<byte> chunk = buffer.AsSpan(0, (int)Math.Min(left, ChunkBytes));
            readExactly(file, chunk);
            add(chunk);
            left -= chunk.Length;
        }

        return summary;
    }

    private Adding? ReaderOf(SafetensorsDtype dtype) => dtype switch
    {
        SafetensorsDtype.Bool or SafetensorsDtype.U8 => Add<byte>,
        SafetensorsDtype.I8 => Add<sbyte>,
        SafetensorsDtype.I16 => Add<short>,
        SafetensorsDtype.U16 => Add<ushort>,
        SafetensorsDtype.I32 => Add<int>,
        SafetensorsDtype.U32 => Add<uint>,
        SafetensorsDtype.I64 => Add<long>,
        SafetensorsDtype.U64 => Add<ulong>,
        SafetensorsDtype.F16 => Add<Half>,
        SafetensorsDtype.BF16 => AddBrain,
        SafetensorsDtype.F32 => Add<float>,
        SafetensorsDtype.F64 => Add<double>,
        _ => null,
    };

    private void Add<T>(ReadOnlySpan<byte> bytes)
        where T : unmanaged, INumber<T>
    {
        foreach (T value in MemoryMarshal.Cast<byte, T>(bytes))
        {
            Add(double.CreateChecked(value));
        }
    }

    /// <summary>BF16 is the upper half of a float32.</summary>
    private void AddBrain(ReadOnlySpan<byte> bytes)
    {
        foreach (ushort value in MemoryMarshal.Cast<byte, ushort>(bytes))
        {
            Add(BitConverter.UInt32BitsToSingle((uint)value << 16));
        }
    }

    private void Add(double value)
    {
        if (!double.IsFinite(value))
        {
            NotFinite++;
            return;
        }

        Finite++;
        _sum += value;
        Min = Math.Min(Min, value);
        Max = Math.Max(Max, value);
    }

    private delegate void Adding(ReadOnlySpan<byte> bytes);
}
