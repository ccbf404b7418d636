using FedActors.Analyses.Features;

namespace FedActors.Analyses.Fitters.Additive;

/// <summary>
/// The terms of a linear model. Term 0 is the intercept. A number has a flag for a missing value, its standardised value and a
/// linear spline. A category has a flag for a missing value and one for each level. A text has one term for each bucket.
/// </summary>
internal sealed class AdditiveBasis
{
    /// <summary>The seed node factorises the cross products of at most this many terms.</summary>
    public const int DenseMax = 700;

    public AdditiveBasis(FeaturePlan plan)
    {
        Plan = plan;
        Starts = new int[plan.Features.Count];
        Width = 1;

        // Numbers and small categories come first, because they gain most from the cross products.
        foreach ((int at, PlannedFeature feature) in plan.Features.Index().OrderBy(each => each.Item.Levels))
        {
            Starts[at] = Width;
            Width += WidthOf(feature);
        }

        DenseWidth = Math.Min(DenseMax, Width);
        WordStarts = [.. plan.Words.Select(words => (Width += words.Buckets.Length) - words.Buckets.Length)];
    }

    public FeaturePlan Plan { get; }

    /// <summary>The number of terms.</summary>
    public int Width { get; private set; }

    /// <summary>The number of leading terms whose cross products are summed.</summary>
    public int DenseWidth { get; }

    /// <summary>Each feature's first term.</summary>
    public int[] Starts { get; }

    /// <summary>Each text column's first term.</summary>
    public int[] WordStarts { get; }

    /// <summary>The first term and the number of terms of each spline.</summary>
    public IEnumerable<(int Start, int Length)> Splines => Plan.Features.Index()
        .Where(each => each.Item.Knots is not null).Select(each => (Starts[each.Index] + 2, each.Item.Knots!.Length));

    /// <summary>Returns for each term whether a model of this form keeps its weight at zero.</summary>
    public bool[] FindUnused(bool hasSplines)
    {
        var unused = new bool[Width];
        

        foreach ((int start, int length) in hasSplines ? [] : Splines)
        {
            unused.AsSpan(start, length).Fill(true);
        }

        return unused;
    }

    public static int WidthOf(PlannedFeature feature) =>
        feature.Levels > 0 ? 1 + feature.Levels : 2 + (feature.Knots?.Length ?? 0);
}
