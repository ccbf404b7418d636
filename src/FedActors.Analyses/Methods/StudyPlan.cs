namespace FedActors.Analyses.Methods;

/// <summary>
/// The analyses that a run file specifies. The plan is part of the description that sites approve, and each site builds the
/// computations from its own copy. All analyses use the same rows: the rows that are complete in every column that any analysis
/// needs.
/// </summary>
internal sealed record StudyPlan(IReadOnlyList<AnalysisSpec> Analyses)
{
    public const string TreesKind = "trees", AutoKind = "auto", CountKind = "count-people", ScoreKind = "score";

    /// <summary>A linear model or a network that is trained with <c>person-privacy</c>.</summary>
    public const string PrivateModelKind = "private-model";

    /// <summary>The scores of a successor's model beside those of its predecessor's.</summary>
    public const string ComparisonKind = "compare-models";

    /// <summary>The setting that has <see cref="ScoredRuns"/>.</summary>
    public const string RunsSetting = "scored-runs";

    /// <summary>The settings that say how a scored forecast was trained. The digests of approvals cover them.</summary>
    public const string LocalCalendarSetting = "local-calendar", BoundedCorrectionsSetting = "bounded-corrections";

    /// <summary>Whether the run is a count. Sites then keep one row per person, so every rule on rows counts people.</summary>
    [JsonIgnore]
    public bool CountsPeople => Analyses is [{ Kind: CountKind }];

    /// <summary>Whether the run has <c>model.kind = trees</c>. In such a run, training the trees is the only analysis.</summary>
    [JsonIgnore]
    public bool TrainsTrees => Analyses is [{ Kind: TreesKind }];

    /// <summary>Whether the run is the contest of <c>model.kind = auto</c>.</summary>
    [JsonIgnore]
    public bool IsContest => this is { Analyses: [{ Kind: AutoKind }], Privacy: null };

    /// <summary>
    /// Whether the run trains boosted trees or a private model, or holds the contest of <c>model.kind = auto</c>.
    /// </summary>
    [JsonIgnore]
    public bool TrainsModel => Analyses is [var only] && IsModelKind(only.Kind);

    /// <summary>Whether the run only scores the model, or the pair of models, in <c>model.from</c>.</summary>
    [JsonIgnore]
    public bool ScoresModel => Analyses is [var only] && IsScoringKind(only.Kind);

    /// <summary>The runs whose models a comparison scores, the latest first. It is empty for other studies.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> ScoredRuns =>
        Analyses is [{ Kind: ComparisonKind } only] ? only.Settings.GetValueOrDefault(RunsSetting, []) : [];

    /// <summary>Whether the run has test rows.</summary>
    [JsonIgnore]
    public bool HoldsOut => TrainsModel || ScoresModel;

    /// <summary>Whether sites compare the model with their own on their test rows. With folds, they do so on all rows.</summary>
    public bool ComparesOnTestRows() => TrainsModel && Validation is null or { Folds: 0, FoldColumn: null };

    /// <summary>Whether validation rows choose the number of trees.</summary>
    [JsonIgnore]
    public bool ChoosesTrees => TrainsTrees && Analyses[0].Settings.ContainsKey("automatic");

    /// <summary>Whether the run has <c>model.horizon</c>.</summary>
    [JsonIgnore]
    public bool Forecasts => Analyses is [{ Kind: AutoKind } only] && only.Settings.ContainsKey("horizon");

    /// <summary>
    /// Whether the model is fitted again with its test rows, if those are the latest. A forecast reads them as history anyway,
    /// and <c>run.best-by</c> needs them to choose the model.
    /// </summary>
    public bool RefitsLatest() => this is { TrainsModel: true, Forecasts: false, Privacy: null, Validation: null }
        && !Analyses[0].Settings.ContainsKey("best-by") && Analyses[0].Settings.GetValueOrDefault("test-share") is not ["0"];

    /// <summary>Whether the run scores a model whose analysis has this setting.</summary>
    public bool ScoresWith(string setting) => ScoresModel && Analyses[0].Settings.ContainsKey(setting);

    /// <summary>The run's <c>person-privacy</c>; null if results are exact.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PersonPrivacy? Privacy { get; init; }

    /// <summary>The validation settings, or null if models are not validated.</summary>
    public ValidationPlan? Validation { get; init; }

    /// <summary>The reference level of each category, by column. The default is the first level in ordinal order.</summary>
    public IReadOnlyDictionary<string, string>? References { get; init; }

    /// <summary>The levels that the run file declares, by column.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Levels { get; init; }

    /// <summary>The order of the levels of each column that <c>cut</c> derives. Only the seed node needs it.</summary>
    [JsonIgnore]
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Intervals { get; init; }

    /// <summary>Whether the run asks for <see cref="SplitKind.Shared"/>. Only the seed node needs it.</summary>
    [JsonIgnore]
    public bool SharesHoldOut { get; init; }

    /// <summary>Whether a method is selected by <c>model.kind</c> instead of <c>analysis.kind</c>.</summary>
    public static bool IsModelKind(string? kind) => kind is TreesKind or AutoKind or PrivateModelKind;

    /// <summary>Whether a method takes its settings from saved models.</summary>
    public static bool IsScoringKind(string? kind) => kind is ScoreKind or ComparisonKind;

    /// <summary>Returns the names of the analyses that end in a model file. A run's only model needs no name.</summary>
    public string?[] ListModels()
    {
        string?[] names = [.. Analyses.Where(each => TrainsModel || each.Kind is "glm" or "cox").Select(each => each.Name)];
        return names is [_] ? [null] : names;
    }

    /// <summary>Returns the plan with one setting of its only analysis replaced.</summary>
    public StudyPlan With(string setting, string value) => this with { Analyses = [Analyses.Single().With(setting, value)] };
}

/// <summary>One analysis of a run.</summary>
/// <param name="Name">
/// The analysis's key in <c>analyses</c>. If the run file uses <c>analysis</c> instead, the name is the analysis's kind.
/// </param>
internal sealed record AnalysisSpec(string Name, string Kind, IReadOnlyDictionary<string, IReadOnlyList<string>> Settings)
{
    public AnalysisSpec With(string setting, string value) =>
        this with { Settings = new Dictionary<string, IReadOnlyList<string>>(Settings) { [setting] = [value] } };
}

/// <summary>The run's <c>validation</c> settings.</summary>
internal sealed record ValidationPlan
{
    /// <summary>The number of folds that each site divides its rows into, or 0 for no folds.</summary>
    public int Folds { get; init; }

    /// <summary>The column that gives each row's fold, or null to assign folds at random using the run's random seed.</summary>
    public string? FoldColumn { get; init; }

    public bool LeaveOneSiteOut { get; init; }
}
