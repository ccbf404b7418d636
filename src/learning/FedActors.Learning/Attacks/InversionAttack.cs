namespace FedActors.Learning.Attacks;

/// <summary>Reconstructs training examples from their gradient.</summary>
/// <remarks>
/// A dense first layer reveals its input: row o of its weight gradient is d_o x, and its bias gradient is d_o (Y. Aono et al.,
/// "Privacy-preserving deep learning", 2018; L. Zhu et al., "Deep leakage from gradients", NeurIPS 2019; B. Zhao et al.,
/// "iDLG", 2020, for the label). For a single example, this is exact for networks of any depth.
/// </remarks>
internal static class InversionAttack
{
    /// <summary>
    /// Reconstructs a single example from its gradient, giving one candidate per active unit of the first layer.
    /// </summary>
    /// <param name="spec">A model whose first layer is dense.</param>
    /// <returns>The candidates, in descending order of bias gradient; empty if no unit was active.</returns>
    public static IReadOnlyList<float[]> OfOne(ModelSpec spec, ReadOnlySpan<float> gradient)
    {
        TensorShape weight = spec.Shape.Tensors[0], bias = spec.Shape.Tensors[1];
        float[] all = gradient.ToArray();
        return
        [
            .. Enumerable.Range(0, spec.Sizes[1])
                .Where(unit => all[bias.Offset + unit] != 0)
                .OrderByDescending(unit => Math.Abs(all[bias.Offset + unit]))
                .Select(unit => Row(all, weight.Offset + (unit * spec.Features), spec.Features, all[bias.Offset + unit])),
        ];
    }

    private static float[] Row(float[] gradient, int start, int length, float bias) => [.. gradient.AsSpan(start, length).ToArray().Select(value => value / bias)];
}

/// <summary>The result of inverting one gradient.</summary>
/// <param name="Truth">The true images, with pixel values from 0 to 1.</param>
/// <param name="Found">The best reconstruction of each image.</param>
/// <param name="Likeness">The mean similarity between the true and reconstructed images.</param>
internal sealed record InversionRow(string Setting, bool IsProtected, IReadOnlyList<float[]> Truth, IReadOnlyList<float[]> Found, ImageSimilarity Likeness)
{
    /// <summary>The peak signal-to-noise ratio, in dB, above which an inversion attack counts as successful.</summary>
    public const double PsnrBound = 30;

    public bool Succeeds => Likeness.PeakSignalToNoise > PsnrBound;

    /// <summary>Scores an attack, assuming that the attacker knows which candidate best matches each image.</summary>
    public static InversionRow Of(string setting, bool isProtected, ExampleSet pictures, IReadOnlyList<float[]> candidates)
    {
        int pixels = pictures.FeatureCount;
        float[][] truth = [.. Enumerable.Range(0, pictures.Count).Select(i => pictures.Features.Slice(i * pixels, pixels).ToArray())];
        float[][] found = [.. truth.Select(picture => candidates.MaxBy(candidate => ImageSimilarity.Of(picture, candidate).Correlation) ?? new float[pixels])];
        ImageSimilarity[] each = [.. truth.Zip(found, (picture, candidate) => ImageSimilarity.Of(picture, candidate))];
        return new InversionRow(
            setting, isProtected, truth, found, new ImageSimilarity(each.Average(likeness => likeness.Correlation), each.Average(likeness => likeness.PeakSignalToNoise)));
    }
}

/// <summary>The similarity between a reconstructed image and the true one.</summary>
/// <param name="Correlation">
/// The Pearson correlation of the pixels: 1 for the same image up to brightness and contrast, and 0 for an unrelated image.
/// </param>
/// <param name="PeakSignalToNoise">
/// The PSNR in decibels, at most 100, for pixels from 0 to 1. Above 30 the difference is invisible; below 10 nothing is
/// recognisable.
/// </param>
internal sealed record ImageSimilarity(double Correlation, double PeakSignalToNoise)
{
    private const double DecibelsMax = 100;

    /// <summary>Compares two images of the same size, after clamping the reconstructed pixels to [0, 1].</summary>
    public static ImageSimilarity Of(ReadOnlySpan<float> truth, ReadOnlySpan<float> computed)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(computed.Length, truth.Length);
        double meanTruth = 0, meanComputed = 0, error = 0;
        for (int i = 0; i < truth.Length; i++)
        {
            meanTruth += truth[i];
            meanComputed += Cut(computed[i]);
            error += (truth[i] - Cut(computed[i])) * (truth[i] - Cut(computed[i]));
        }

        (meanTruth, meanComputed, error) = (meanTruth / truth.Length, meanComputed / truth.Length, error / truth.Length);
        double both = 0, ofTruth = 0, ofComputed = 0;
        for (int i = 0; i < truth.Length; i++)
        {
            double left = truth[i] - meanTruth, right = Cut(computed[i]) - meanComputed;
            both += left * right;
            ofTruth += left * left;
            ofComputed += right * right;
        }

        double correlation = ofTruth > 0 && ofComputed > 0 ? both / Math.Sqrt(ofTruth * ofComputed) : 0;
        return new ImageSimilarity(correlation, error > 0 ? Math.Min(DecibelsMax, -10 * Math.Log10(error)) : DecibelsMax);
    }

    private static double Cut(float pixel) => float.IsNaN(pixel) ? 0 : Math.Clamp(pixel, 0, 1);
}
