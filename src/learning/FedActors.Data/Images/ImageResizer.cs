namespace FedActors.Data.Images;

/// <summary>
/// Resizes one row or column of pixels. Each new pixel is a distance-weighted mean of the nearby old pixels. This is linear
/// interpolation when enlarging, and uses every old pixel when shrinking.
/// </summary>
internal sealed class ImageResizer
{
    private readonly (int First, float[] Weights)[] _pixels;

    public ImageResizer(int from, int to)
    {
        double step = (double)from / to, reach = Math.Max(1, step);
        _pixels = new (int, float[])[to];
        for (int i = 0; i < to; i++)
        {
            double middle = ((i + 0.5) * step) - 0.5;
            int first = Math.Max(0, (int)Math.Ceiling(middle - reach)), last = Math.Min(from - 1, (int)Math.Floor(middle + reach));
            double[] weights = [.. Enumerable.Range(first, last - first + 1).Select(pixel => Math.Max(0, 1 - (Math.Abs(pixel - middle) / reach)))];
            double sum = weights.Sum();
            _pixels[i] = (first, [.. weights.Select(weight => (float)(weight / sum))]);
        }
    }

    /// <param name="from">The source pixels.</param>
    /// <param name="fromStride">The stride between source pixels.</param>
    /// <param name="to">Receives the resized pixels.</param>
    /// <param name="toStride">The stride between destination pixels.</param>
    public void Apply(ReadOnlySpan<float> from, int fromStride, Span<float> to, int toStride)
    {
        for (int i = 0; i < _pixels.Length; i++)
        {
            (int first, float[] weights) = _pixels[i];
            float sum = 0;
            for (int j = 0; j < weights.Length; j++)
            {
                sum += weights[j] * from[(first + j) * fromStride];
            }

            to[i * toStride] = sum;
        }
    }
}
