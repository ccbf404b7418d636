namespace FedActors.Core.Strategies;

/// <summary>
/// The server step for buffers (non-trainable tensors): they are set to the mean of the sites' values, regardless of the
/// strategy.
/// </summary>
internal static class BufferStep
{
    /// <summary>Writes the next buffer values within a range of the model, overwriting the strategy's values.</summary>
    /// <param name="offset">The offset of the range in the model.</param>
    /// <param name="scale">The factor by which <paramref name="aggregate"/> is multiplied to obtain the mean.</param>
    public static void Apply(
        ModelShape shape, int offset, ReadOnlySpan<float> current, ReadOnlySpan<double> aggregate, double scale, Span<float> next)
    {
        foreach (TensorShape buffer in shape.Buffers)
        {
            int from = Math.Max(0, buffer.Offset - offset), to = Math.Min(next.Length, buffer.Offset + buffer.Length - offset);
            for (int i = from; i < to; i++)
            {
                next[i] = buffer.IsFixed ? current[i] : (float)(current[i] + (scale * aggregate[i]));
            }

            if (from < to)
            {
                KeepValid(buffer, current[from..to], next[from..to]);
            }
        }
    }

    /// <summary>
    /// Keeps the current value of any variance that would become negative. Noise, rounding or stale updates can produce a
    /// negative variance, which would make every prediction NaN.
    /// </summary>
    public static void KeepValid(TensorShape buffer, ReadOnlySpan<float> current, Span<float> next)
    {
        if (buffer.Name.EndsWith(ModelShape.RunningVariance, StringComparison.Ordinal))
        {
            for (int i = 0; i < next.Length; i++)
            {
                next[i] = next[i] < 0 ? current[i] : next[i];
            }
        }
    }
}
