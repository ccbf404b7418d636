using System.Buffers.Binary;
using System.Runtime.Intrinsics;

namespace FedActors.Core.Compression;

/// <summary>
/// Quantises each value to one bit, which is set if the value is negative. The first value uses the lowest bit of its byte.
/// </summary>
internal sealed class SignLevels : LevelCode
{
    private const int Lanes = 8, ValuesPerWord = 32;

    public static SignLevels Instance { get; } = new();

    public override int Bits => 1;

    public override float StepOf(ReadOnlySpan<float> block, double energy) => EvenLevels.StepOf(block, 1);

    public override void Encode(ReadOnlySpan<float> block, float step, CounterBits? dither, Span<byte> codes)
    {
        Invariant.Require(dither is null);
        ref float first = ref MemoryMarshal.GetReference(block);
        for (int i = 0; i < block.Length; i += ValuesPerWord)
        {
            uint word = 0;
            for (int lane = 0; lane < ValuesPerWord; lane += Lanes)
            {
                word |= Vector256.LoadUnsafe(ref first, (nuint)(i + lane)).ExtractMostSignificantBits() << lane;
            }

            BinaryPrimitives.WriteUInt32LittleEndian(codes[(i / 8)..], word);
        }
    }

    public override void Decode(ReadOnlySpan<byte> codes, float scale, Span<float> block)
    {
        ref float first = ref MemoryMarshal.GetReference(block);
        Vector256<uint> size = Vector256.Create(scale).AsUInt32();
        for (int i = 0; i < block.Length; i += ValuesPerWord)
        {
            uint word = BinaryPrimitives.ReadUInt32LittleEndian(codes[(i / 8)..]);
            for (int lane = 0; lane < ValuesPerWord; lane += Lanes)
            {
                (size ^ Hadamard.SignsOf(word >> lane)).AsSingle().StoreUnsafe(ref first, (nuint)(i + lane));
            }
        }
    }
}
