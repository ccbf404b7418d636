namespace FedActors.Core.Policy;

/// <summary>Controls which metrics a site discloses, and how much noise it adds to them.</summary>
internal sealed record MetricsPolicy
{
    // Noise is sampled as integers on a fine grid, because the low bits of a floating-point result can reveal the value before
    // noise was added (Mironov 2012).
    private const int GridPerBound = 1 << 12;

    private static readonly MetricsPolicy s_everything = new() { Allowed = SiteMetrics.All, Bound = double.PositiveInfinity };

    public SiteMetrics Allowed { get; init; }

    /// <summary>
    /// The upper bound on reported losses; must be positive. Accuracies are capped at 1. If the bound is infinite, all metrics
    /// are reported unchanged.
    /// </summary>
    public double Bound { get; init; } = 100;

    /// <summary>
    /// The standard deviation of the Gaussian noise on each loss and accuracy, as a multiple of the metric's upper bound; from
    /// 0 to 1000. Counts of examples, steps and predictions get no noise: they are disclosed exactly or not at all.
    /// </summary>
    public double Noise { get; init; }

    /// <summary>
    /// The disclosure threshold: the minimum number of rows on which a count or metric must be based. A value of 1 sets no
    /// limit.
    /// </summary>
    internal int CellMin { get; init; } = 1;

    /// <summary>Returns a site's metrics policy. A site without a policy discloses everything.</summary>
    public static MetricsPolicy Of(SitePolicy? policy) => policy?.Metrics ?? s_everything;

    /// <summary>Returns this policy restricted to the metrics that the run is allowed to receive.</summary>
    public MetricsPolicy Within(SiteMetrics promised) => this with { Allowed = Allowed & promised };

    /// <summary>A record's usual text in the invariant culture, because a node stores it with finished updates.</summary>
    public override string ToString() => $"{nameof(MetricsPolicy)} {{ Allowed = {Allowed}, Bound = {Bound}, Noise = {Noise} }}";

    public bool Allows(SiteMetrics metric) => Allowed.HasFlag(metric);

    /// <summary>Returns the example count that the site may announce: the true count, or at most 1 if it is withheld.</summary>
    public long Release(long examples) => Allows(SiteMetrics.Examples) && examples >= CellMin ? examples : Math.Min(1, examples);

    // Builds new update metadata from the allowed fields only, so that a field that is not explicitly handled never leaves the
    // site.

    public UpdateNote Release(UpdateNote note, ISecretRandomness? secrets) => For(note.Examples).Released(note, secrets);

    /// <summary>
    /// Returns the policy for metrics that are based on the given number of rows. Below the disclosure threshold, the returned
    /// policy allows no metrics.
    /// </summary>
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
        Check = note.Check,
        HoldsSums = note.HoldsSums,
        IsAdaptive = note.IsAdaptive && Allows(SiteMetrics.Steps),
        Limit = Release(note.Limit),
        Metrics = Release(note.Metrics, secrets),
        HasMetricProblem = note.HasMetricProblem && Allows(SiteMetrics.NamedMetrics),
    };

    /// <summary>Halving begins with all of a site's rows if they make one batch, so the batch can reveal their number.</summary>
    internal MemoryLimit? Release(MemoryLimit? limit) =>
        Allows(SiteMetrics.Examples | SiteMetrics.Steps) ? limit : limit?.KeepLayers();

    /// <summary>
    /// Whether the policy allows a script's metric. Test loss and accuracy need the same permissions as their built-in
    /// equivalents.
    /// </summary>
    internal bool Allows(NamedMetric metric) => Allows(metric switch
    {
        { IsOfTraining: false, Name: "loss" or AutomaticTask.LossName or AutomaticTask.OwnLossName } => SiteMetrics.TestLoss,
        { IsOfTraining: false, Name: "accuracy" } => SiteMetrics.TestAccuracy,
        { Kind: MetricKind.Sum } => SiteMetrics.NamedMetrics | SiteMetrics.Examples,
        _ => SiteMetrics.NamedMetrics,
    });

    /// <summary>
    /// Whether a metric is based on fewer rows than the disclosure threshold, or is itself a count below that threshold.
    /// </summary>
    internal bool IsSmall(NamedMetric metric) => CellMin > 1
        && (metric.Kind == MetricKind.Sum ? double.IsInteger(metric.Total) && Threshold.IsFew((long)metric.Total, CellMin)
            : metric.Count < CellMin);

    internal IReadOnlyList<NamedMetric>? Release(IReadOnlyList<NamedMetric>? metrics, ISecretRandomness? secrets) => metrics
        ?.Where(metric => Allows(metric) && !IsSmall(metric) && (Noise == 0 || metric.Kind != MetricKind.Sum))
        .Select(metric => Blur(metric, secrets)).OrNull();

    /// <summary>
    /// Caps a metric and adds noise. Unless <see cref="SiteMetrics.Examples"/> is allowed, the metric's count is set to 1, so
    /// that all sites have equal weight.
    /// </summary>
    private NamedMetric Blur(NamedMetric metric, ISecretRandomness? secrets)
    {
        if (metric.Kind == MetricKind.Sum || metric.Count == 0)
        {
            return metric with { Total = metric.Kind == MetricKind.Sum || Noise == 0 ? metric.Total : 0 };
        }

        double mean = metric.Total / metric.Count, count = Allows(SiteMetrics.Examples) ? metric.Count : 1;
        bool isLoss = metric.Name is "loss" or AutomaticTask.LossName or AutomaticTask.OwnLossName
            || metric.Kind == MetricKind.Perplexity;
        bool isShare = metric.Name is "accuracy" or "dice" or "micro-f1";

        // The range of metrics other than losses and fractions is unknown, so they are clamped only if adding noise requires a
        // bound.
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
        Rows = Allows(SiteMetrics.Examples) && !report.IsCountAssumed ? report.Rows : null,
        Metrics = Release(report.Metrics, secrets),
    };

    /// <summary>Loss and error measures are capped at the configured bound; all other measures are capped at 1.</summary>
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

        // NaN is treated as the upper bound.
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
