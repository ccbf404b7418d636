namespace FedActors.Analyses.Primitive;

/// <summary>The information that the seed node and all sites share before the first query.</summary>
/// <param name="Columns">The columns that the analyses need, with the types and levels that the sites have agreed on.</param>
/// <param name="Sites">
/// The names of the sites, in ordinal order. Each of them answers every query of an analysis. A model's run appends newcomers.
/// </param>
public sealed partial record Study(IReadOnlyList<StudyColumn> Columns, IReadOnlyList<string> Sites)
{
    /// <summary>
    /// The name of the implicit column that holds each row's site. A table column with the same name takes precedence.
    /// </summary>
    public const string SiteColumn = "site";

    /// <summary>
    /// The name of the column that holds each row's group number, as defined by <c>data.csv.group</c>. If no groups are
    /// configured, the column holds row numbers.
    /// </summary>
    internal const string GroupColumn = "(group)";

    /// <summary>
    /// The name of the column that numbers each row's series. Without a key, all rows of a site are one series.
    /// </summary>
    internal const string SeriesColumn = "(series)";

    /// <summary>The disclosure threshold for totals, which is the highest threshold of any site.</summary>
    public int CellMin { get; init; } = 1;

    /// <summary>Whether the sites' answers are masked by secure aggregation.</summary>
    public bool IsMasked { get; init; }

    /// <summary>
    /// The entries of <see cref="Sites"/> that are regions, or null if there are none. All sites of a region share the region's
    /// index, so their per-site values are summed.
    /// </summary>
    public IReadOnlyList<string>? Regions { get; init; }

    /// <summary>The run's random seed.</summary>
    public ulong Seed { get; init; }

    /// <summary>Notes on how the sites' columns were combined, or null if there are none.</summary>
    public IReadOnlyList<string>? Notes { get; init; }

    /// <summary>The seed node's store for large parts of a computation's state; null at a site.</summary>
    internal PageStore? Pages { get; init; }

    /// <summary>
    /// The column that a trained model predicts from all other columns; null if the run performs analyses instead of training.
    /// </summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? Label { get; init; }

    /// <summary>A bound on the rows of one person at any site; 0 if answers count only rows.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal int RowsPerPerson { get; init; }

    /// <summary>The name of <c>data.csv.group</c>, if a model reads each group's past; otherwise null.</summary>
    [JsonInclude, JsonPropertyOrder(AtGroupName), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? GroupName { get; init; }

    /// <summary>The label's classes whose rows the sites leave out, because too few people have them; null for none.</summary>
    [JsonInclude, JsonPropertyOrder(AfterChoices), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<string>? ScarceClasses { get; init; }

    /// <summary>The sites that do their full work in every sum, if the others may change; null if none may.</summary>
    [JsonInclude, JsonPropertyOrder(AfterChoices), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<string>? Core { get; init; }

    /// <summary>At the seed node, the sites that answer the next query; null if the study has fixed sites.</summary>
    internal IReadOnlyList<Attendee>? Cohort { get; init; }

    /// <summary>At the seed node, whether one of the study's sites is absent or has missed a part of the fit.</summary>
    internal bool HasAbsences { get; init; }

    /// <summary>The fewest sites behind a masked score. Two suffice if all have agreed to reveal their own sums.</summary>
    internal int MaskedSitesMin => SecAggSetting.CountSitesMin(Core?.Count);

    /// <summary>How often the fit has begun again. A site drops what it has cached whenever the study changes.</summary>
    [JsonInclude, JsonPropertyOrder(AfterChoices), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal int Restarts { get; init; }

    /// <summary>At the seed node, returns a study with what the named newcomer adds to its columns and thresholds.</summary>
    internal Func<Study, string, Study>? Widen { get; init; }

    /// <summary>Whether a site holds out whole groups.</summary>
    [JsonInclude, JsonPropertyOrder(AfterChoices), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool HasGroups { get; init; }

    /// <summary>What the model's file records of its test rows; null for nothing.</summary>
    [JsonInclude, JsonPropertyOrder(AfterChoices), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal SplitRecord? Split { get; init; }

    /// <summary>The findings on the sites' columns; null if there are none, and in queries.</summary>
    [JsonInclude, JsonPropertyOrder(AfterChoices), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<Finding>? Findings { get; init; }

    /// <summary>What the sites have confirmed about their tables; null if nothing, and in queries.</summary>
    [JsonInclude, JsonPropertyOrder(AfterChoices), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<Confirmation>? Confirmations { get; init; }

    /// <summary>Those of the <see cref="Notes"/> that need no action; null if there are none, and in queries.</summary>
    [JsonInclude, JsonPropertyOrder(AfterChoices), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<string>? Remarks { get; init; }

    /// <summary>
    /// The threshold for a model of tables that belong to the run's author; otherwise null. The author gets all other figures
    /// without a threshold.
    /// </summary>
    [JsonInclude, JsonPropertyOrder(AfterChoices), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal FitThreshold? AuthorsFit { get; init; }

    /// <summary>At the seed node, agrees on the study again without <see cref="AuthorsFit"/>, for a run that began so.</summary>
    internal Func<Study>? AgreeWithoutAuthorsFit { get; init; }

    /// <summary>The threshold for the parts of a model.</summary>
    internal FitThreshold Fit =>
        new(Math.Max(CellMin, AuthorsFit?.PeopleMin ?? 1), Math.Max(RowsPerPerson, AuthorsFit?.RowsPerPerson ?? 0));

    /// <summary>Whether people have several rows, so that answers have a <see cref="PeopleField"/>.</summary>
    internal bool CountsPeople => RowsPerPerson > 0;

    /// <inheritdoc cref="People.Unit"/>
    internal string Unit => CountsPeople ? "people" : "rows";

    /// <inheritdoc cref="People.RowsMin"/>
    internal int RowsMin => Threshold.RowsMin(CellMin, RowsPerPerson);

    /// <summary>
    /// The site-specific markers for missing values, which are recorded in a trained model's file; null if there are none.
    /// </summary>
    [JsonInclude, JsonPropertyOrder(AfterChoices), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<string>? MissingWords { get; init; }

    /// <summary>The run's <c>data.derive</c>, which model files record; null if it has none.</summary>
    [JsonInclude, JsonPropertyOrder(AfterChoices), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyDictionary<string, string>? Derived { get; init; }

    /// <summary>For one model, the pooled constants of each <c>scale</c> and <c>ns</c> term; null until they are known.</summary>
    internal IReadOnlyDictionary<string, double[]>? Constants { get; init; }

    /// <summary>The guarantee of a run with <c>person-privacy</c>; null if results are exact.</summary>
    [JsonInclude, JsonPropertyOrder(AfterChoices), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal StudyGuarantee? Privacy { get; init; }

    /// <summary>In a private study, this site's place in <see cref="Sites"/>; null if it gives no figures by site.</summary>
    internal int? OwnPlace { get; init; }

    /// <summary>Receives training progress at the seed node; null if there is no observer.</summary>
    internal Action<IterationReport>? Observe { get; init; }

    /// <summary>Receives a contest's stage, costs and remaining steps at the seed node; null if there is no observer.</summary>
    internal Action<RunOutlook>? Foresee { get; init; }

    /// <summary>The number of computations that share each answer, such as a model and its folds.</summary>
    internal int SideBySide { get; init; }

    /// <summary>The number of int64 values that one computation may ask for in a round.</summary>
    internal int AnswerBudget => Query.AnswerLengthMax / Math.Max(1, SideBySide);

    /// <summary>Returns the column with the given name, ignoring differences in spelling.</summary>
    /// <exception cref="AnalysisException">The column does not exist.</exception>
    public StudyColumn Column(string name) => Find(name) ?? throw new AnalysisException($"there is no column \"{name}\".");

    /// <summary>
    /// Returns the column with the given name, ignoring differences in spelling, or null if there is no such column.
    /// </summary>
    public StudyColumn? Find(string name) => NameIndex.Find(Columns, column => column.Name, name);

    internal Study AddFindings(Finding[] more) => more is [] ? this : this with { Findings = [.. Findings ?? [], .. more] };

    /// <summary>Returns the statement of the guarantee, or null if results are exact.</summary>
    internal string? DescribePrivacy() => Privacy?.Describe(Sites.Count);

    /// <summary>Returns <see cref="RowsMin"/> for parts of a set in which this many rows repeat a person.</summary>
    internal int RowsMinWith(long repeats) => (int)Math.Min(RowsMin, CellMin + repeats);
}

/// <summary>A column of a study.</summary>
/// <param name="Name">The column's name, in the spelling that the sites have agreed on.</param>
/// <param name="Levels">The levels of a category, with the reference level first; null for a numeric column.</param>
public sealed record StudyColumn(string Name, IReadOnlyList<string>? Levels = null)
{
    /// <summary>The unit of the column's values, or null if the tables do not specify a unit.</summary>
    public string? Unit { get; init; }

    /// <summary>The lower and upper bound of a numeric column in a run with <c>person-privacy</c>; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<double>? Bounds { get; init; }

    /// <summary>Whether the values are dates, stored as days since 1970-01-01.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDate { get; init; }

    /// <inheritdoc cref="SchemaColumn.OtherCategory"/>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? OtherLevel { get; init; }

    /// <summary>Whether the column holds free text. Its numeric values are then hashes of the cells.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool IsText { get; init; }

    /// <inheritdoc cref="SchemaColumn.IsLocalTime"/>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool IsLocalTime { get; init; }

    /// <inheritdoc cref="ValueColumn.Calendar"/>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal TimeKind? Calendar { get; init; }

    /// <inheritdoc cref="SchemaColumn.Slot"/>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal VectorSlot? Slot { get; init; }

    /// <summary>
    /// Whether the column is used only to organise rows, such as a fold or group column. A "." in a formula does not include
    /// such a column.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAuxiliary { get; init; }

    /// <summary>
    /// Whether the column is numeric in the tables, although the run uses it as a category or as a calendar.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HoldsNumbers { get; init; }

    /// <summary>
    /// Returns this column after checking that it is suitable for grouping rows. A column with many distinct numbers is
    /// probably a measurement and is rejected.
    /// </summary>
    /// <exception cref="AnalysisException">The column has too many distinct numbers.</exception>
    internal StudyColumn AsGroups(string setting) =>
        Levels is not null && (!HoldsNumbers || Levels.Count <= 20 || Name == Study.SiteColumn) ? this
        : throw new AnalysisException($"\"{Name}\" has too many distinct values to form groups. If the values are category "
            + "codes, add the column to data.csv.categorical; otherwise group by another column.") { Setting = setting };
}
