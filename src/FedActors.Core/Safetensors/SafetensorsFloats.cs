using System.Numerics.Tensors;
using System.Runtime.Intrinsics;

namespace FedActors.Core.Safetensors;

/// <summary>
/// Converts between float32 and the other floating-point types of a file. Rounding is to nearest, ties to even, and is
/// identical on every machine.
/// </summary>
internal static class SafetensorsFloats
{
    private const int ChunkValues = 1 << 11, Lanes = 8;

    /// <summary>Converts values to F32, F16 or BF16 and writes them to the destination.</summary>
    public static void Write(ReadOnlySpan<float> values, SafetensorsDtype dtype, Span<byte> destination)
    {
        switch (dtype)
        {
            case SafetensorsDtype.F32: MemoryMarshal.AsBytes(values).CopyTo(destination); break;
            case SafetensorsDtype.F16: TensorPrimitives.ConvertToHalf(values, MemoryMarshal.Cast<byte, Half>(destination)); break;
            default:
                Invariant.Require(dtype == SafetensorsDtype.BF16);
                Narrow(values, MemoryMarshal.Cast<byte, ushort>(destination));
                break;
        }
    }

    /// <summary>Converts F32, F16, BF16 or F64 elements to float32.</summary>
    public static void Read(ReadOnlySpan<byte> source, SafetensorsDtype dtype, Span<float> values)
    {
        switch (dtype)
        {
            case SafetensorsDtype.F32: source.CopyTo(MemoryMarshal.AsBytes(values)); break;
            case SafetensorsDtype.F16: TensorPrimitives.ConvertToSingle(MemoryMarshal.Cast<byte, Half>(source), values); break;
            case SafetensorsDtype.F64: TensorPrimitives.ConvertTruncating(MemoryMarshal.Cast<byte, double>(source), values); break;
            default:
                Invariant.Require(dtype == SafetensorsDtype.BF16);
                Widen(MemoryMarshal.Cast<byte, ushort>(source), values);
                break;
        }
    }

    /// <summary>Rounds values in place to the given type, so that sending them in that type is lossless.</summary>
    public static void Round(Span<float> values, SafetensorsDtype dtype)
    {
        Span<byte> chunk = stackalloc byte[ChunkValues * sizeof(ushort)];
        while (!values.IsEmpty && dtype != SafetensorsDtype.F32)
        {
            Span<float> piece = values[..Math.Min(values.Length, ChunkValues)];
            Write(piece, dtype, chunk[..(piece.Length * sizeof(ushort))]);
            Read(chunk[..(piece.Length * sizeof(ushort))], dtype, piece);
            values = values[piece.Length..];
        }
    }

    /// <summary>BF16 is the upper half of a float32.</summary>
    private static void Widen(ReadOnlySpan<ushort> brain, Span<float> destination)
    {
        int i = 0;
        for (; i <= brain.Length - (2 * Lanes); i += 2 * Lanes)
        {
            (Vector256<uint> low, Vector256<uint> high) = Vector256.Widen(Vector256.Create(brain[i..]));
            (low << 16).AsSingle().CopyTo(destination[i..]);
            (high << 16).AsSingle().CopyTo(destination[(i + Lanes)..]);
        }

        for (; i < brain.Length; i++)
        {
            destination[i] = BitConverter.UInt32BitsToSingle((uint)brain[i] << 16);
        }
    }

    private static void Narrow(ReadOnlySpan<float> values, Span<ushort> brain)
    {
        int i = 0;
        for (; i <= values.Length - (2 * Lanes); i += 2 * Lanes)
        {
            Vector256.Narrow(Upper(Vector256.Create(values[i..]).AsUInt32()), Upper(Vector256.Create(values[(i + Lanes)..]).AsUInt32())).CopyTo(brain[i..]);
        }

        for (; i < values.Length; i++)
        {
            brain[i] = (ushort)Upper(Vector256.CreateScalar(BitConverter.SingleToUInt32Bits(values[i]))).ToScalar();
        }
    }

    /// <summary>Rounds float32 values to BF16 (their upper 16 bits). NaN stays NaN.</summary>
    private static Vector256<uint> Upper(Vector256<uint> bits)
    {
        Vector256<uint> rounded = bits + Vector256.Create(0x7FFFu) + ((bits >>> 16) & Vector256<uint>.One);
        Vector256<uint> isNumber = Vector256.Equals(bits.AsSingle(), bits.AsSingle()).AsUInt32();
        return Vector256.ConditionalSelect(isNumber, rounded, bits | Vector256.Create(0x00400000u)) >>> 16;
    }
}
