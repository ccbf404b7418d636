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
    /// <param name="update">float32[d]. Non-finite values are still non-finite after decoding.</param>
    /// <param name="seed">The random seed for stochastic rounding and rotations.</param>
    public static CodedUpdate Encode(CodePlan plan, ReadOnlySpan<float> update, ulong seed)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(update.Length, plan.Parts.Length);
        Invariant.Require(BitConverter.IsLittleEndian);
        var coded = new CodedUpdate(plan);
        if (plan.Parts.Exact is { } exact)
        {
            update = SetAside(update.ToArray(), exact, MemoryMarshal.Cast<byte, float>(coded[CodePlan.BuffersTensor]));
        }

        ReadOnlySpan<float> values = plan.IsSparse ? Select(plan, update, MemoryMarshal.Cast<byte, int>(coded[CodePlan.IndicesTensor])) : update[..plan.Parts.Values];
        if (plan.Compression.HasLevels)
        {
            EncodeBlocks(plan, values, seed, coded[CodePlan.CodesTensor], MemoryMarshal.Cast<byte, float>(coded[CodePlan.ScalesTensor]));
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

    /// <summary>Moves the ranges out of the update, so that they do not affect their blocks' scales.</summary>
    private static float[] SetAside(float[] update, IReadOnlyList<ValueRange> ranges, Span<float> aside)
    {
        foreach ((int offset, int length) in ranges)
        {
            update.AsSpan(offset, length).CopyTo(aside);
            Array.Clear(update, offset, length);
            aside = aside[length..];
        }

        return update;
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

    private static void EncodeBlocks(CodePlan plan, ReadOnlySpan<float> values, ulong seed, Span<byte> codes, Span<float> scales)
    {
        var encoder = new BlockEncoder(plan.Compression, seed);
        int size = plan.Compression.BlockSize, bits = LevelCode.Of(plan.Compression).Bits;
        Span<float> copy = stackalloc float[size];
        for (int block = 0; block < plan.BlockCount; block++)
        {
            int length = plan.LevelsOf(block);
            ReadOnlySpan<float> source = values.Slice(block * size, plan.ValuesOf(block));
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
