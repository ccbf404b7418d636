namespace FedActors.Core.Compression;

/// <summary>
/// Quantises an update block by block, and computes the scale that maps each block's quantisation levels back to values.
/// </summary>
internal readonly ref struct BlockEncoder(UpdateCompression compression, ulong seed)
{
    private readonly LevelCode _levels = LevelCode.Of(compression);

    /// <summary>
    /// Encodes an unrotated block with unbiased stochastic rounding. With error feedback, the error must not exceed the block's
    /// norm, so round-to-nearest and the least-squares scale are used instead.
    /// </summary>
    /// <remarks>S. P. Karimireddy et al., "Error feedback fixes SignSGD and other gradient compression schemes", ICML 2019, Assumption A.</remarks>
    /// <returns>The scale: zero if all values are nearly zero, or NaN if any value is not finite.</returns>
    public float Encode(ReadOnlySpan<float> block, int number, Span<byte> codes)
    {
        float step = _levels.StepOf(block, energy: 0);
        if (!(step >= LevelCode.StepMin && float.IsFinite(step)))
        {
            return Empty(step, codes);
        }

        if (!compression.ErrorFeedback)
        {
            _levels.Encode(block, step, new CounterBits(seed, number), codes);
            return step;
        }

        _levels.Encode(block, step, dither: null, codes);
        (double product, double square) = Compare(block, codes);
        return (float)(product / square);
    }

    /// <summary>
    /// Rotates a block x and rounds it to the nearest quantisation levels. The scale |x|^2 / dot(R(x), levels), where R is the
    /// rotation, makes the result unbiased over all rotations. With error feedback, the least-squares scale is used instead.
    /// </summary>
    /// <param name="block">float32[n], n a power of two; overwritten.</param>
    /// <returns>The scale, which also compensates for the gain of the rotation and its inverse.</returns>
    public float EncodeRotated(Span<float> block, int number, Span<byte> codes)
    {
        Hadamard.Rotate(block, new CounterBits(seed, number));
        double energy = Reductions.NormSquared(block);
        float step = _levels.StepOf(block, energy);
        if (!(step >= LevelCode.StepMin && float.IsFinite(step)))
        {
            return Empty(step, codes);
        }

        _levels.Encode(block, step, dither: null, codes);
        (double product, double square) = Compare(block, codes);
        return (float)((compression.ErrorFeedback ? product / square : energy / product) / ((double)block.Length * block.Length));
    }

    private float Empty(float step, Span<byte> codes)
    {
        codes.Fill(_levels.Zeros);
        return step < LevelCode.StepMin ? 0 : float.NaN;
    }

    /// <summary>
    /// Returns the dot product of the block's values and their quantisation levels, and the squared norm of those levels.
    /// </summary>
    private (double Product, double Square) Compare(ReadOnlySpan<float> block, ReadOnlySpan<byte> codes)
    {
        Span<float> levels = stackalloc float[block.Length];
        _levels.Decode(codes, 1, levels);
        return (Reductions.Dot(block, levels), compression.ErrorFeedback ? Reductions.NormSquared(levels) : 0);
    }
}
