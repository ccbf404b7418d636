namespace FedActors.Analyses.Methods;

/// <summary>A kind of analysis. It must be installed on the seed nodes and at every participating site.</summary>
public interface IAnalysisMethod
{
    /// <summary>The value of <c>analysis.kind</c> that selects this method.</summary>
    string Kind { get; }

    /// <summary>
    /// The settings that the method reads. Any other setting in the analysis's section of the run file is an error.
    /// </summary>
    IReadOnlyList<AnalysisSetting> Settings { get; }

    /// <summary>The maximum number of rounds. A computation fails if it exceeds this limit.</summary>
    internal int RoundsMax => 10_000;

    /// <summary>Validates the settings without reading data, and returns what the analysis requires of the sites.</summary>
    /// <exception cref="AnalysisException">A setting is missing or invalid.</exception>
    AnalysisNeeds Needs(AnalysisSettings settings);

    /// <summary>Creates the computation. The seed node and each site call this with the same arguments.</summary>
    /// <exception cref="AnalysisException">The settings do not match the study's columns.</exception>
    Computation Create(AnalysisSettings settings, Study study);
}

/// <summary>Describes one setting of an analysis method.</summary>
/// <param name="Name">The setting's key in the analysis's section.</param>
/// <param name="Description">A description of one or two sentences for the settings reference.</param>
public sealed record AnalysisSetting(string Name, string Description);

/// <summary>
/// The requirements of an analysis. Each site approves or refuses them before it discloses anything about its data.
/// </summary>
/// <param name="Summary">A phrase that describes the computation to the person who approves it.</param>
/// <param name="Columns">
/// The columns in which every analysed row must have a value. Rows with a missing value in any of these columns are excluded.
/// </param>
public sealed record AnalysisNeeds(string Summary, IReadOnlyList<string> Columns)
{
    /// <summary>Additional columns that the analysis reads, whose values may be missing.</summary>
    public IReadOnlyList<string> OptionalColumns { get; init; } = [];

    /// <summary>The columns that are treated as categorical even if their values are numbers.</summary>
    public IReadOnlyList<string> Categorical { get; init; } = [];

    /// <summary>Whether <see cref="Columns"/> implicitly includes every column that the run does not ignore.</summary>
    public bool UsesAllColumns { get; init; }

    /// <summary>
    /// Whether the analysis reads the same columns as the run's other analyses. If those analyses name no columns, this one
    /// reads every non-ignored column as <see cref="OptionalColumns"/>.
    /// </summary>
    public bool FollowsOtherAnalyses { get; init; }

    /// <summary>The column that the analysis predicts, or null if there is none.</summary>
    public string? Outcome { get; init; }

    /// <summary>The columns in <see cref="Categorical"/> that are only compared with the level that marks an event.</summary>
    internal IReadOnlyList<string> EventColumns { get; init; } = [];

    /// <summary>The permissions that each site must grant.</summary>
    public SitePermissions Permissions { get; init; }

    /// <summary>
    /// Whether the analysis trains a model with every usable column as a feature. Features may have missing values.
    /// </summary>
    internal bool UsesFeatures { get; init; }

    /// <summary>Whether every site must send histograms.</summary>
    internal bool GrowsTrees { get; init; }

    /// <summary>Whether the model computes further features, for which it reads free text and each series' past.</summary>
    internal bool PlansFeatures { get; init; }

    /// <summary>The column that tells a table's series apart; null to use the groups. It is no feature.</summary>
    internal string? SeriesColumn { get; init; }

    /// <inheritdoc cref="DataOptions.HorizonUnit"/>
    internal TimeKind? HorizonUnit { get; init; }

    /// <summary>The expressions that need a permission. A row is complete only if none of them is missing.</summary>
    internal IReadOnlyList<Expression> Expressions { get; init; } = [];

    /// <summary>The columns of cluster() terms.</summary>
    internal IReadOnlyList<string> Clusters { get; init; } = [];

    /// <summary>Returns a copy of the requirements with the label added as the first required column.</summary>
    internal AnalysisNeeds WithLabel(string label, bool isRegression) => this with
    {
        Outcome = label, Columns = [.. Columns.Prepend(label).DistinctBy(Wording.Key)],
        Categorical = isRegression ? Categorical : [.. Categorical.Append(label).DistinctBy(Wording.Key)],
    };
}
