namespace FedActors.Core.Strategies;

/// <summary>The server's step for buffers: the mean of the sites' values, whatever the strategy does with parameters.</summary>
internal static class BufferStep
{
    /// <summary>
    /// Writes the next values of the buffers within a stretch of the model, over those that the strategy wrote.
    /// </summary>
    /// <param name="offset">Where the stretch begins in the model.</param>
    /// <param name="scale">What makes a mean of <paramref name="aggregate"/>.</param>
    public static void Apply(
        ModelShape shape, int offset, ReadOnlySpan<float> current, ReadOnlySpan<double> aggregate, double scale, Span<float> next)
    {
        foreach (TensorShape buffer in shape.Buffers)
        {
            int from = Math.Max(0, buffer.Offset - offset), to = Math.Min(next.Length, buffer.Offset + buffer.Length - offset);
            for (int i = from; i < to; i++)
            {
                next[i] = (float)(current[i] + (scale * aggregate[i]));
            }

            if (from < to)
            {
                KeepValid(buffer, current[from..to], next[from..to]);
            }
        }
    }

    /// <summary>
    /// Noise, rounding or stale updates can make a variance negative, and every answer NaN. It then keeps its value.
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
