namespace FedActors.Core.Policy;

/// <summary>Which measurements leave a site, and how blurred.</summary>
public sealed record MetricsPolicy
{
    // Noise is drawn on a grid so fine that rounding to it tells nothing, in whole numbers, because the digits of noise in floating point
    // tell what it was added to (Mironov 2012).
    private const int GridPerBound = 1 << 12;

    private static readonly MetricsPolicy s_everything = new() { Allowed = SiteMetrics.All, Bound = double.PositiveInfinity };

    public SiteMetrics Allowed { get; init; }

    /// <summary>Losses above this leave as this; positive. Accuracies have the bound 1. Where it is infinite, all that is measured leaves as it is.</summary>
    public double Bound { get; init; } = 100;

    /// <summary>
    /// Standard deviation of the Gaussian noise on each loss and accuracy, as a share of its bound, 0 to 1000: 0 for none. Counts of examples,
    /// of steps and of answers leave as they are or not at all.
    /// </summary>
    public double Noise { get; init; }

    /// <summary>The fewest rows on which a count or measurement may rest; 1 sets no limit.</summary>
    internal int CellMin { get; init; } = 1;

    /// <summary>That of a site; without a policy everything leaves.</summary>
    public static MetricsPolicy Of(SitePolicy? policy) => policy?.Metrics ?? s_everything;

    /// <summary>What is left of it where a run promises to hear no more than that.</summary>
    public MetricsPolicy Within(SiteMetrics promised) => this with { Allowed = Allowed & promised };

    public bool Allows(SiteMetrics metric) => Allowed.HasFlag(metric);

    /// <summary>As how many examples so many may be announced.</summary>
    public long Release(long examples) => Allows(SiteMetrics.Examples) && examples >= CellMin ? examples : Math.Min(1, examples);

    // Both build what leaves from what is allowed: a field that is not named here stays at the site.

    public UpdateNote Release(UpdateNote note, ISecretRandomness? secrets) => For(note.Examples).Released(note, secrets);

    /// <summary>What is left of it for measurements on so many rows.</summary>
    internal MetricsPolicy For(long rows) => CellMin > 1 && rows < CellMin ? Within(SiteMetrics.None) : this;

    private UpdateNote Released(UpdateNote note, ISecretRandomness? secrets) => new(
        note.Body,
        Release(note.Examples),
        Allows(SiteMetrics.Steps) ? note.Steps : 0,
        Blur(SiteMetrics.TrainLoss, note.TrainLoss, Bound, secrets),
        Blur(SiteMetrics.GlobalLoss, note.GlobalLoss, Bound, secrets),
        Blur(SiteMetrics.GlobalAccuracy, note.GlobalAccuracy, 1, secrets),
        note.WithinClip,
        Score: note.Score is { } score && Blur(score.By, score.Value, secrets) is { } told ? new SiteScore(score.By, told) : null)
    {
        Region = note.Region,
        Metrics = Release(note.Metrics, secrets),
        HasMetricProblem = note.HasMetricProblem && Allows(SiteMetrics.NamedMetrics),
    };

    /// <summary>A script's test loss and accuracy need the same entries of the policy as those of any other model.</summary>
    internal bool Allows(NamedMetric metric) => Allows(metric switch
    {
        { IsOfTraining: false, Name: "loss" } => SiteMetrics.TestLoss,
        { IsOfTraining: false, Name: "accuracy" } => SiteMetrics.TestAccuracy,
        { Kind: MetricKind.Sum } => SiteMetrics.NamedMetrics | SiteMetrics.Examples,
        _ => SiteMetrics.NamedMetrics,
    });

    /// <summary>Whether a metric rests on too small a count, or is one.</summary>
    internal bool IsSmall(NamedMetric metric) => CellMin > 1
        && (metric.Kind == MetricKind.Sum ? double.IsInteger(metric.Total) && metric.Total > 0 && metric.Total < CellMin
            : metric.Count < CellMin);

    internal IReadOnlyList<NamedMetric>? Release(IReadOnlyList<NamedMetric>? metrics, ISecretRandomness? secrets) => metrics
        ?.Where(metric => Allows(metric) && !IsSmall(metric) && (Noise == 0 || metric.Kind != MetricKind.Sum))
        .Select(metric => Blur(metric, secrets)).OrNull();

    /// <summary>Without <see cref="SiteMetrics.Examples"/> the count is 1, so that sites weigh the same.</summary>
    private NamedMetric Blur(NamedMetric metric, ISecretRandomness? secrets)
    {
        if (metric.Kind == MetricKind.Sum || metric.Count == 0)
        {
            return metric with { Total = metric.Kind == MetricKind.Sum || Noise == 0 ? metric.Total : 0 };
        }

        double mean = metric.Total / metric.Count, count = Allows(SiteMetrics.Examples) ? metric.Count : 1;
        bool isLoss = metric.Name == "loss" || metric.Kind == MetricKind.Perplexity;
        bool isShare = metric.Name is "accuracy" or "dice" or "micro-f1";

        // The range of any other metric is unknown, so it is cut only where noise needs a bound.
        double told = Noise == 0 ? (isLoss ? Math.Min(mean, Bound) : mean)
            : isLoss || isShare || metric.Kind == MetricKind.RootMean ? Blur(SiteMetrics.None, mean, isShare ? 1 : Bound, secrets)!.Value
            : Blur(SiteMetrics.None, mean + Bound, 2 * Bound, secrets)!.Value - Bound;
        return told == mean && count == metric.Count ? metric : metric with { Total = told * count, Count = count };
    }

    public CentreReport Release(CentreReport report, ISecretRandomness? secrets) => new(
        report.Round,
        Blur(SiteMetrics.TestAccuracy, report.Accuracy, 1, secrets),
        Blur(SiteMetrics.TestLoss, report.Loss, Bound, secrets),
        Blur(SiteMetrics.TestAccuracy, report.PersonalAccuracy, 1, secrets),
        Blur(SiteMetrics.TestLoss, report.PersonalLoss, Bound, secrets))
    {
        Scores = Allows(SiteMetrics.TestScores) ? report.Scores : null,
        Rows = Allows(SiteMetrics.Examples) ? report.Rows : null,
        Metrics = Release(report.Metrics, secrets),
    };

    /// <summary>Losses and errors have the bound of losses, everything else that of accuracies.</summary>
    private double? Blur(ModelMeasure measure, double value, ISecretRandomness? secrets) =>
        measure.IsMoreBetter() ? Blur(SiteMetrics.TestAccuracy, value, 1, secrets) : Blur(SiteMetrics.TestLoss, value, Bound, secrets);

    private double? Blur(SiteMetrics metric, double? value, double bound, ISecretRandomness? secrets)
    {
        if (!Allows(metric) || value is not { } measured)
        {
            return null;
        }

        if (double.IsPositiveInfinity(Bound))
        {
            return measured;
        }

        // What is not a number counts as the worst there is.
        double clipped = measured >= 0 ? Math.Min(measured, bound) : double.IsNaN(measured) ? bound : 0;
        if (Noise == 0)
        {
            return clipped;
        }

        Invariant.Require(secrets is not null);
        double grid = bound / GridPerBound;
        long noise = DiscreteGaussian.ForStddev(Noise * GridPerBound, secrets).Next();
        return Math.Clamp(((long)Math.Round(clipped / grid) + noise) * grid, 0, bound);
    }
}
