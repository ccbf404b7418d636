namespace FedActors.Core.Findings;

/// <summary>
/// What the rules of <see cref="Finding"/> may know about a run's model. A host applies disclosure control first, so a rule may
/// repeat any of these figures to the run's operator.
/// </summary>
/// <param name="Run">The options of training in rounds; null for a study.</param>
internal sealed record ModelEvidence(RunOptions? Run = null)
{
    /// <summary>The last committed round; null if there is none.</summary>
    public RoundRecord? Last { get; init; }

    /// <summary>Returns the metrics of consecutive rounds, given the first round and their number.</summary>
    public Func<int, int, IEnumerable<RoundMetrics>> ReadRounds { get; init; } = (_, _) => [];

    /// <summary>Returns the sites whose updates are in the exported model; null if they are unknown.</summary>
    public Func<IEnumerable<int>?> ListFitted { get; init; } = () => null;

    /// <summary>Why the run was cut short; null if its model is not a partial result.</summary>
    public RunEndReason? PartialCause { get; init; }

    /// <summary>The model's scores on the pooled test rows; null if the sites hold none.</summary>
    public ModelSummary? Summary { get; init; }

    /// <summary>
    /// Each site's participation and scores. A site's policy, masks and privacy can withhold any of them: a score is then null,
    /// and the number of training examples is 0. A rule must stay silent if it lacks a figure.
    /// </summary>
    public CentresSummary Sites { get; init; } = CentresSummary.Of(centres: 0, new ParticipationBook());

    /// <summary>Null unless the model reads a table.</summary>
    public TableFit? Fit { get; init; }

    /// <summary>False if the sites are parts of an artificial partition, which cannot disagree on a column's meaning.</summary>
    public bool HasRealSites { get; init; } = true;

    /// <summary>Whether a built-in model has manual settings on an artificial partition, as in a paper's experiment.</summary>
    public bool IsExperiment { get; init; }

    /// <summary>The name of the run's strategy if it keeps some layers at the sites; otherwise null.</summary>
    public string? PartlyLocalStrategy { get; init; }

    /// <summary>Whether the test rows belong to no site, so that no site's own model can be scored on them.</summary>
    public bool HasOnlyPooledTests { get; init; }

    /// <summary>The sites that have checked their own label, and found it reversed.</summary>
    public IReadOnlyList<string> ReversedSites { get; init; } = [];

    /// <summary>What the sites have confirmed about their tables; null for nothing.</summary>
    public IReadOnlyList<Confirmation>? Confirmations { get; init; }

    /// <summary>The sites of a study that are in no sum since its fit last began again.</summary>
    public IReadOnlyList<string> LostSites { get; init; } = [];

    /// <summary>The sites of a study that were absent when its model was scored.</summary>
    public IReadOnlyList<string> UnscoredSites { get; init; } = [];

    /// <summary>The number of rows in a typical test row's group.</summary>
    public int GroupSize { get; init; } = 1;

    /// <summary>Whether the test rows are the latest ones of a series.</summary>
    public bool IsInTimeOrder { get; init; }

    /// <summary>Whether the model forecasts a series from its past.</summary>
    public bool HasHorizon { get; init; }

    /// <summary>A forecast's test RMSE over that of exponential smoothing alone; null if it is unknown.</summary>
    public double? OverSmoothing { get; init; }

    /// <summary>The time column, if a series has several rows for one time; otherwise null.</summary>
    public string? RepeatedTimeColumn { get; init; }

    /// <summary>Null for a regression, and if the number is unknown.</summary>
    public int? ClassCount { get => field ?? Classes?.Count ?? Sites.Metrics?.Classes?.Count; init; }

    /// <summary>The names of the classes; null for a regression, and if the classes are only numbered.</summary>
    public IReadOnlyList<string>? Classes { get; init; }

    /// <summary>The findings on the sites' tables, which were raised when the sites agreed on their columns.</summary>
    public IReadOnlyList<Finding> OnData { get; init; } = [];

    /// <summary>Returns a site's name, given its <see cref="CentreRow.Centre"/>. Every site has one here.</summary>
    public Func<int, string> NameSite { get; init; } = site => $"site {site}";

    /// <summary>The round of the exported model, which is the best one if the run keeps that; 0 before the first round.</summary>
    public int ExportedRound => (Last?.Best?.Round ?? Last?.Round)?.Value ?? 0;

    /// <summary>The decisions of automatic training after the last round; null for manual training.</summary>
    public TrainingControl? Control => Run?.Automatic is null ? null : Last?.Control;

    /// <summary>The sites that have scored the exported model, and not an earlier one.</summary>
    public IEnumerable<CentreRow> FinalScores => Sites.Rows.Where(site => site.Round == Sites.ExportedRound);

    /// <summary>Returns the sites that have missed more than a few rounds at the end.</summary>
    /// <remarks>A user's network trains whole epochs and distils no absent class, so it forgets a site sooner.</remarks>
    public IEnumerable<MissingSite> ListDeparted()
    {
        int rounds = Run?.Automatic?.Family == ModelFamily.Own ? ValidationPool.Chances / 2 : ValidationPool.Chances;
        return Last?.Control?.Missing?.Where(site => Last.Round.Value - site.Since >= rounds) ?? [];
    }
}
