namespace FedActors.Analyses.Fitters.Additive;

/// <summary>Carries a fit over to a basis with further categories or classes. Their weights and sums are zero.</summary>
internal sealed class BasisWidening(AdditiveBasis narrow, AdditiveBasis wide)
{
    private const int NewTerm = -1;

    private readonly int[] _sources = FindSources(narrow, wide);

    /// <summary>The logit of two classes becomes the difference of two outputs.</summary>
    private bool SplitsOutput => narrow.Plan.Label.Outputs == 1 && wide.Plan.Label.Outputs > 1;

    public float[] WidenWeights(float[] weights) => Widen(weights, share: 0.5f);

    public Descent Widen(Descent fit) =>
        new(fit.Trial is null ? null : WidenWeights(fit.Trial)) { Best = fit.Best is null ? null : Widen(fit.Best) };

    public LossPoint Widen(LossPoint point)
    {
        float[] curvature = SplitsOutput ? [.. point.Curvature!, .. point.Curvature!] : point.Curvature!;
        Array.Resize(ref curvature, wide.Plan.Label.Outputs);
        return point with { Weights = WidenWeights(point.Weights), Gradient = Widen(point.Gradient, 1), Curvature = curvature };
    }

    public CrossProducts Widen(CrossProducts products)
    {
        int dense = products.Dense == 0 ? 0 : wide.DenseWidth;
        IEnumerable<float> sums =
            from row in Enumerable.Range(0, wide.Width)
            from column in row < dense ? Enumerable.Range(0, row + 1) : [row]
            let isNew = _sources[row] == NewTerm || _sources[column] == NewTerm
            select isNew ? 0 : products.FindProduct(_sources[row], _sources[column]);
        return new CrossProducts(dense, [.. sums]);
    }

    /// <summary>Returns each wide term's place in the narrow basis.</summary>
    private static int[] FindSources(AdditiveBasis narrow, AdditiveBasis wide)
    {
        int[] sources = [0, .. Enumerable.Repeat(NewTerm, wide.Width - 1)];
        IEnumerable<int> lengths =
            narrow.Plan.Features.Select(AdditiveBasis.WidthOf).Concat(narrow.Plan.Words.Select(words => words.Buckets.Length));
        foreach ((int length, int from, int to) in
            lengths.Zip(narrow.Starts.Concat(narrow.WordStarts), wide.Starts.Concat(wide.WordStarts)))
        {
            Enumerable.Range(from, length).ToArray().CopyTo(sources, to);
        }

        return sources;
    }

    /// <param name="share">The part that each of the two outputs gets, if one is split.</param>
    private float[] Widen(float[] values, float share)
    {
        float[] outputs =
            SplitsOutput ? [.. values.Select(each => -share * each), .. values.Select(each => share * each)] : values;
        float[] widened = [.. outputs.Chunk(narrow.Width).SelectMany(_ => _sources, (own, at) => at == NewTerm ? 0 : own[at])];
        Array.Resize(ref widened, wide.Width * wide.Plan.Label.Outputs);
        return widened;
    }
}
