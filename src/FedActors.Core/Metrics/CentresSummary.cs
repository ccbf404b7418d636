namespace FedActors.Core.Metrics;

/// <summary>Who took part in a run, and whom its last model serves how well.</summary>
internal sealed record CentresSummary
{
    /// <summary>With more centres than this none has a row of its own.</summary>
    public const int RowsMax = 10_000;

    public required int Centres { get; init; }

    /// <summary>How many of them had at least one update counted.</summary>
    public required int TookPart { get; init; }

    public required int CountedLeast { get; init; }

    public required int CountedMost { get; init; }

    /// <summary>On which examples of its own each centre was measured: test, those it keeps from training, or train; null where none was.</summary>
    public string? MeasuredOn { get; init; }

    public Spread? Accuracy { get; init; }

    /// <summary>The same of the centres' own models; null where the strategy gives them none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Spread? PersonalAccuracy { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Spread? PersonalLoss { get; init; }

    public Spread? Loss { get; init; }

    /// <summary>How the area under the curve differs between centres; null where it is not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Spread? Auc { get; init; }

    /// <summary>How the last model does on the examples of all centres together; null where that is not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelMetrics? Metrics { get; init; }

    /// <summary>How many centres' examples <see cref="Metrics"/> is about: in a running run some have judged an earlier model so far. Null where that is not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? MetricsCentres { get; init; }

    /// <summary>Their names; null if they added up under masks, and within one process.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? MetricsSites { get; init; }

    /// <summary>The scripts' test metrics over all sites of a cluster, by name; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? NamedMetrics { get; init; }

    /// <summary>The count behind each of them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? NamedMetricCounts { get; init; }

    /// <summary>The round that made the model that they are of: the exported one, once sites have evaluated it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? NamedMetricsRound { get; init; }

    /// <summary>How many sites evaluated it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? NamedMetricsSites { get; init; }

    /// <summary>Null unless a cluster's model is nearly perfect.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LeakWarning? Leak { get; init; }

    /// <summary>For a cluster's regression on tables: that it is not the pooled fit, and how to get that. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Approximate { get; init; }

    /// <summary>The round of the model that <c>model export</c> gives: the best one with <c>run.best-by</c>, else the last.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ExportedRound { get; init; }

    /// <summary>The round that made the model that <see cref="Metrics"/> is about; null where that is not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? MetricsRound { get; init; }

    /// <summary>
    /// Where sites only say together how good the last model is: its accuracy, or its R2, at the worst one is this or up to a twentieth more; null where each says its own, or none does.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? WorstFrom { get; init; }

    /// <summary>Whether the centres' own models were measured and no global one, because there is none.</summary>
    [JsonIgnore]
    public bool IsOfCentresOnly => Loss is null && Accuracy is null && (PersonalLoss ?? PersonalAccuracy) is not null;

    /// <summary>Rounds whose updates are in no centre's gain, because they could not be measured; null where no gains were asked for.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? RoundsMissed { get; init; }

    /// <summary>The centres by number; empty where there are too many.</summary>
    public IReadOnlyList<CentreRow> Rows { get; init; } = [];

    /// <summary>Who took part.</summary>
    /// <param name="known">What the rounds tell of them.</param>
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

/// <summary>How a measure differs between centres, each with one vote.</summary>
/// <param name="Variance">The mean squared distance from it: 0 where the model serves all alike.</param>
/// <param name="WorstCentre">Whose is the worst; the first of several.</param>
/// <param name="BestCentre">Whose is the best; the first of several.</param>
/// <remarks>The measures of fairness of T. Li et al., "Fair resource allocation in federated learning", ICLR 2020, section 4.</remarks>
internal sealed record Spread(double Worst, double Best, double Mean, double Variance, int WorstCentre, int BestCentre)
{
    /// <summary>Over how many centres; 0 where a seed of an earlier release has not said it.</summary>
    public int Centres { get; init; }

    /// <summary>The spread of what was measured; null where nothing was.</summary>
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
