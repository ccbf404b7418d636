namespace FedActors.Learning.Attacks;

/// <summary>Computes training examples from the gradient that they gave.</summary>
/// <remarks>
/// A dense first layer gives its input away: row o of its weight gradient is d_o x, and its bias gradient is d_o (Y. Aono et al., "Privacy-preserving deep
/// learning", 2018; L. Zhu et al., "Deep leakage from gradients", NeurIPS 2019; B. Zhao et al., "iDLG", 2020, for the label). For one example this is
/// exact at any depth.
/// </remarks>
internal static class InversionAttack
{
    /// <summary>The example behind a gradient of one example: one candidate for each unit of the first layer that was active.</summary>
    /// <param name="spec">A model whose first layer is dense, as all are here.</param>
    /// <returns>Candidates, the one with the largest bias gradient first; none where no unit was active.</returns>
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

/// <summary>What an attacker computes from one gradient.</summary>
/// <param name="Truth">The pictures behind it, pixels from 0 to 1.</param>
/// <param name="Found">The best candidate for each, float32 of the same length.</param>
/// <param name="Likeness">How alike they are, on average.</param>
internal sealed record InversionRow(string Setting, bool IsProtected, IReadOnlyList<float[]> Truth, IReadOnlyList<float[]> Found, ImageSimilarity Likeness)
{
    /// <summary>In dB: an attack succeeds where its pictures are nearer to the truth.</summary>
    public const double PsnrBound = 30;

    public bool Succeeds => Likeness.PeakSignalToNoise > PsnrBound;

    /// <summary>Grants the attacker to know which candidate is best for each picture.</summary>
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

/// <summary>How much a computed picture is like the true one.</summary>
/// <param name="Correlation">Pearson's, of the pixels: 1 is the same picture up to brightness and contrast, 0 has nothing to do with it.</param>
/// <param name="PeakSignalToNoise">In decibels, for pixels from 0 to 1: above 30 nobody sees a difference, below 10 nothing is left. At most 100.</param>
internal sealed record ImageSimilarity(double Correlation, double PeakSignalToNoise)
{
    private const double DecibelsMax = 100;

    /// <summary>Compares two pictures of the same size; pixels of the computed one are first cut to 0 to 1.</summary>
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
