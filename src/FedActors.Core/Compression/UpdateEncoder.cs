using System.Numerics.Tensors;

namespace FedActors.Core.Compression;

/// <summary>Compresses an update: selects the values to send, rotates them block by block, and quantises them.</summary>
/// <remarks>
/// Rotated blocks: S. Vargaftik et al., "EDEN: communication-efficient and robust distributed mean estimation for federated
/// learning", ICML 2022, Algorithm 1, with two randomised Hadamard transforms per block instead of a uniform rotation. With one
/// bit per value, this is S. Vargaftik et al., "DRIVE: one-bit distributed mean estimation", NeurIPS 2021, Algorithm 1.
/// Selection: D. Alistarh et al., "The convergence of sparsified gradient methods", NeurIPS 2018. With signs, this is F.
/// Sattler et al., "Robust and communication-efficient federated learning from non-i.i.d. data", IEEE TNNLS 2020, Algorithm 1,
/// with one mean per block.
/// </remarks>
internal static class UpdateEncoder
{
    /// <summary>A multiple of every block size that stays in the processor's cache.</summary>
    public const int PieceValues = 1 << 14;

    /// <param name="update">float32[d]. Non-finite values are still non-finite after decoding.</param>
    /// <param name="seed">The random seed for stochastic rounding and rotations.</param>
    public static CodedUpdate Encode(CodePlan plan, ReadOnlySpan<float> update, ulong seed)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(update.Length, plan.Parts.Length);
        Invariant.Require(BitConverter.IsLittleEndian);
        var coded = new CodedUpdate(plan);
        update = plan.Parts.Exact is null ? update : SetAside(coded, 0, update.ToArray());
        ReadOnlySpan<float> values = plan.IsSparse ? Select(plan, update, MemoryMarshal.Cast<byte, int>(coded[CodePlan.IndicesTensor])) : update[..plan.Parts.Values];
        if (plan.Compression.HasLevels)
        {
            EncodeBlocks(coded, 0, values, seed);
        }
        else
        {
            SafetensorsFloats.Write(values, plan.Compression.Values.Dtype(), coded[CodePlan.ValuesTensor]);
        }

        if (plan.Compression.Rotation)
        {
            MemoryMarshal.Write(coded[CodePlan.SeedTensor], seed);
        }

        if (plan.Parts.Numbers > 0)
        {
            MemoryMarshal.AsBytes(update[plan.Parts.Values..]).CopyTo(coded[CodePlan.NumbersTensor]);
        }

        return coded;
    }

    /// <summary>Gives the result of <see cref="Encode"/> for the difference of two vectors, without storing it.</summary>
    /// <param name="plan">A plan that quantises all values.</param>
    public static CodedUpdate EncodeChange(CodePlan plan, ModelVector before, ModelVector next, ulong seed, IRangeRunner runner)
    {
        Invariant.Require(plan is { IsSparse: false, Compression.HasLevels: true });
        var coded = new CodedUpdate(plan);
        int values = plan.Parts.Values;
        runner.Run(((values - 1) / PieceValues) + 1, piece =>
        {
            int at = piece * PieceValues, count = Math.Min(PieceValues, values - at);
            Span<float> change = stackalloc float[count];
            TensorPrimitives.Subtract(next.Values.Slice(at, count), before.Values.Slice(at, count), change);
            EncodeBlocks(coded, at, SetAside(coded, at, change), seed);
        });
        MemoryMarshal.TryWrite(coded[CodePlan.SeedTensor], seed);
        TensorPrimitives.Subtract(
            next.Values[values..], before.Values[values..], MemoryMarshal.Cast<byte, float>(coded[CodePlan.NumbersTensor]));
        return coded;
    }

    /// <summary>Moves the exact ranges out of a piece of the update, so that they do not affect their blocks' scales.</summary>
    private static Span<float> SetAside(CodedUpdate coded, int at, Span<float> piece)
    {
        Span<float> aside = MemoryMarshal.Cast<byte, float>(coded[CodePlan.BuffersTensor]);
        foreach ((int offset, int length) in coded.Plan.Parts.Exact ?? [])
        {
            int from = Math.Max(at, offset), to = Math.Min(at + piece.Length, offset + length);
            if (from < to)
            {
                piece[(from - at)..(to - at)].CopyTo(aside[(from - offset)..]);
                piece[(from - at)..(to - at)].Clear();
            }

            aside = aside[length..];
        }

        return piece;
    }

    /// <summary>Selects the largest-magnitude values of each vector and returns them concatenated.</summary>
    private static float[] Select(CodePlan plan, ReadOnlySpan<float> update, Span<int> indices)
    {
        for (int vector = 0; vector < plan.Parts.Vectors; vector++)
        {
            int offset = vector * plan.Parts.VectorLength;
            TopSelection.Find(update.Slice(offset, plan.Parts.VectorLength), offset, indices.Slice(vector * plan.KeptPerVector, plan.KeptPerVector));
        }

        var values = new float[indices.Length];
        for (int i = 0; i < values.Length; i++)
        {
            values[i] = update[indices[i]];
        }

        return values;
    }

    private static void EncodeBlocks(CodedUpdate coded, int at, ReadOnlySpan<float> values, ulong seed)
    {
        CodePlan plan = coded.Plan;
        Span<byte> codes = coded[CodePlan.CodesTensor];
        Span<float> scales = MemoryMarshal.Cast<byte, float>(coded[CodePlan.ScalesTensor]);
        var encoder = new BlockEncoder(plan.Compression, seed);
        int size = plan.Compression.BlockSize, bits = LevelCode.Of(plan.Compression).Bits;
        Span<float> copy = stackalloc float[size];
        for (int block = at / size; (long)block * size < at + values.Length; block++)
        {
            int length = plan.LevelsOf(block);
            ReadOnlySpan<float> source = values.Slice((block * size) - at, plan.ValuesOf(block));
            Span<byte> target = codes.Slice((int)((long)block * size * bits / 8), length * bits / 8);
            if (source.Length == length && !plan.Compression.Rotation)
            {
                scales[block] = encoder.Encode(source, block, target);
                continue;
            }

            Span<float> own = copy[..length];
            own[source.Length..].Clear();
            source.CopyTo(own);
            scales[block] = plan.Compression.Rotation ? encoder.EncodeRotated(own, block, target) : encoder.Encode(own, block, target);
        }
    }
}
