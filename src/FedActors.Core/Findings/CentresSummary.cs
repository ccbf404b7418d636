namespace FedActors.Core.Findings;

/// <summary>The sites' participation in a run, and the last model's performance at each site.</summary>
internal sealed record CentresSummary
{
    /// <summary>The maximum number of sites for which per-site rows are included.</summary>
    public const int RowsMax = 10_000;

    public required int Centres { get; init; }

    /// <summary>The number of sites with at least one counted update.</summary>
    public required int TookPart { get; init; }

    public required int CountedLeast { get; init; }

    public required int CountedMost { get; init; }

    /// <summary>
    /// The data on which the model was evaluated at each site: "test" for held-out examples, "train" for training examples, or
    /// null if no site evaluated the model.
    /// </summary>
    public string? MeasuredOn { get; init; }

    public Spread? Accuracy { get; init; }

    /// <summary>The spread of the personal models' accuracy; null if the strategy has no personal models.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Spread? PersonalAccuracy { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Spread? PersonalLoss { get; init; }

    public Spread? Loss { get; init; }

    /// <summary>The spread of the AUC across sites; null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Spread? Auc { get; init; }

    /// <summary>The last model's metrics on the pooled examples of all sites; null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelMetrics? Metrics { get; init; }

    /// <summary>How good the exported model is; null until the run has ended and its sites have been heard.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelSummary? Summary { get; init; }

    /// <summary>Whether the run has ended and the leader still expects test scores.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsScoring { get; init; }

    /// <summary>
    /// The number of sites included in <see cref="Metrics"/>; null if unknown. During a run, some sites may only have evaluated
    /// an earlier model.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? MetricsCentres { get; init; }

    /// <summary>
    /// The names of the sites included in <see cref="Metrics"/>; null if the scores were summed by secure aggregation, and in
    /// single-process runs.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? MetricsSites { get; init; }

    /// <summary>
    /// The test metrics reported by the sites' scripts, pooled over all sites and keyed by name; null if there are none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? NamedMetrics { get; init; }

    /// <summary>The number of observations behind each named metric, keyed by the metric's name.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? NamedMetricCounts { get; init; }

    /// <summary>
    /// The round of the model that the named metrics describe. Once the sites have evaluated the exported model, this is that
    /// model's round.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? NamedMetricsRound { get; init; }

    /// <summary>The number of sites that contributed to the named metrics.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? NamedMetricsSites { get; init; }

    /// <summary>
    /// A warning about probable label leakage; null unless a model trained on a cluster scores almost perfectly.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LeakWarning? Leak { get; init; }

    /// <summary>A warning that the sites of a cluster have trained with different code; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CodeWarning? CodeWarning { get; init; }

    /// <summary>A warning that the test rows were chosen at random from a time series; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? SeriesWarning { get; init; }

    /// <summary>
    /// A note explaining that the result differs from a fit on the pooled data, and how to obtain that fit. Null unless the
    /// model is a regression trained on tabular data in a cluster.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Approximate { get; init; }

    /// <summary>
    /// The round of the model that <c>model export</c> writes: the best model if <c>run.best-by</c> is set, otherwise the last
    /// one.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ExportedRound { get; init; }

    /// <summary>The round of the model that <see cref="Metrics"/> describes; null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? MetricsRound { get; init; }

    /// <summary>
    /// A lower bound, accurate to 0.05, on the last model's accuracy or R2 at the worst-performing site. Set only if the sites
    /// disclose their scores through secure aggregation.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? WorstFrom { get; init; }

    /// <summary>Whether only personal models were evaluated, because there is no global model.</summary>
    [JsonIgnore]
    public bool IsOfCentresOnly => Loss is null && Accuracy is null && (PersonalLoss ?? PersonalAccuracy) is not null;

    /// <summary>
    /// The number of rounds that could not be evaluated and are therefore excluded from the estimates of each site's
    /// contribution; null unless those estimates were requested.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? RoundsMissed { get; init; }

    /// <summary>Each site's share of the data and of the work; null if it is secret or was not measured.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SiteShare>? Participation { get; init; }

    /// <summary>Adds the account of the sites, and corrects the rows' counts by it.</summary>
    public CentresSummary WithAccount(IReadOnlyList<SiteShare>? shares)
    {
        Dictionary<int, IReadOnlyList<SiteEvent>> events =
            (shares ?? []).Where(site => site.Events is not null).ToDictionary(site => site.Centre, site => site.Events!);

        // The account of a training also knows the sites that have failed or declined before their first session.
        bool lacksSites = shares is [{ Gave: not null }, ..] && shares.Count > Centres;
        return this with
        {
            Centres = lacksSites ? shares!.Count : Centres,
            CountedLeast = lacksSites ? 0 : CountedLeast,
            Participation = shares,
            Rows = [.. Rows.Select(row => events.GetValueOrDefault(row.Centre) is { } own ? row.Correct(own) : row)],
        };
    }

    public SiteShare? FindShare(int centre) => Participation?.FirstOrDefault(site => site.Centre == centre);

    /// <summary>Returns the rounds that a site has missed. Without an account, only its missed tasks are known.</summary>
    public int CountMissed(CentreRow row) => FindShare(row.Centre)?.Missed ?? row.Missed;

    /// <summary>Drops the scores of sites that left before they could score the exported model, if any other site has.</summary>
    public CentresSummary KeepFinalScores()
    {
        static CentreRow Clear(CentreRow row) => row with
        {
            Round = null, Accuracy = null, Loss = null, TestRows = null, Metrics = null, NamedMetrics = null,
        };
        bool IsStale(CentreRow row) => row.Round is { } round && round != ExportedRound;
        if (MeasuredOn is not { } on || !Rows.Any(row => row.Round == ExportedRound))
        {
            return this;
        }

        return With([.. Rows.Select(row => IsStale(row) ? Clear(row) : row)], on);
    }

    /// <summary>Null once the run has ended, and if no site is missing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MissingSites? Missing { get; init; }

    /// <summary>Where the time went; null until the run has ended, and if participation is secret.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TimeSpent? Time { get; init; }

    /// <summary>One row per site, ordered by site number; empty if there are too many sites.</summary>
    public IReadOnlyList<CentreRow> Rows { get; init; } = [];

    /// <summary>Creates a summary with participation counts only.</summary>
    /// <param name="known">The sites' participation history.</param>
    public static CentresSummary Of(int centres, ParticipationBook known)
    {
        int[] counted = [.. known.Centres.Values.Select(centre => centre.Counted).Where(count => count > 0)];
        return new CentresSummary
        {
            Centres = centres,
            TookPart = counted.Length,
            CountedLeast = counted.Length == 0 || counted.Length < centres ? 0 : counted.Min(),
            CountedMost = counted.Length == 0 ? 0 : counted.Max(),
        };
    }

    public CentresSummary With(PooledMetrics? named) => this with
    {
        NamedMetrics = named?.Metrics.ByLabel(), NamedMetricCounts = named?.Metrics.CountsByLabel(),
        NamedMetricsRound = named?.Round, NamedMetricsSites = named?.Sites,
    };

    public CentresSummary With(IReadOnlyList<CentreRow> rows, string measuredOn) => this with
    {
        MeasuredOn = rows.Any(row => row is not { Accuracy: null, Loss: null, PersonalAccuracy: null, PersonalLoss: null }) ? measuredOn : null,
        Accuracy = Spread.Of(rows.Select(row => (row.Centre, row.Accuracy)), isMoreBetter: true),
        PersonalAccuracy = Spread.Of(rows.Select(row => (row.Centre, row.PersonalAccuracy)), isMoreBetter: true),
        PersonalLoss = Spread.Of(rows.Select(row => (row.Centre, row.PersonalLoss)), isMoreBetter: false),
        Loss = Spread.Of(rows.Select(row => (row.Centre, row.Loss)), isMoreBetter: false),
        Auc = Spread.Of(rows.Select(row => (row.Centre, row.Metrics?.Auc)), isMoreBetter: true),
        Rows = rows,
    };
}

/// <summary>The distribution of a metric across sites, with all sites weighted equally.</summary>
/// <param name="Variance">The variance of the metric; 0 if the model performs equally at all sites.</param>
/// <param name="WorstCentre">The site with the worst value; the first one in a tie.</param>
/// <param name="BestCentre">The site with the best value; the first one in a tie.</param>
/// <remarks>
/// These are the fairness measures of T. Li et al., "Fair resource allocation in federated learning", ICLR 2020, section 4.
/// </remarks>
internal sealed record Spread(double Worst, double Best, double Mean, double Variance, int WorstCentre, int BestCentre)
{
    /// <summary>The number of sites; 0 if a seed node of an earlier release did not report it.</summary>
    public int Centres { get; init; }

    /// <summary>Returns the spread of the measured values, or null if there are none.</summary>
    /// <param name="isMoreBetter">True for accuracies, false for losses.</param>
    public static Spread? Of(IEnumerable<(int Centre, double? Value)> measured, bool isMoreBetter)
    {
        (int Centre, double Value)[] known = [.. measured.Where(centre => centre.Value is not null).Select(centre => (centre.Centre, centre.Value!.Value))];
        if (known.Length == 0)
        {
            return null;
        }

        double mean = known.Average(centre => centre.Value);
        (int Centre, double Value) least = known.MinBy(centre => centre.Value), most = known.MaxBy(centre => centre.Value);
        (int Centre, double Value) worst = isMoreBetter ? least : most, best = isMoreBetter ? most : least;
        return new Spread(worst.Value, best.Value, mean, known.Average(centre => (centre.Value - mean) * (centre.Value - mean)), worst.Centre, best.Centre) { Centres = known.Length };
    }
}
