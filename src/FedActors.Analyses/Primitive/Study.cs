namespace FedActors.Analyses.Primitive;

/// <summary>What the seed and all sites know before the first query.</summary>
/// <param name="Columns">The columns that the analyses need, as the sites have agreed on them.</param>
/// <param name="Sites">The names of the sites, in ordinal order. Each of them answers every query.</param>
public sealed record Study(IReadOnlyList<StudyColumn> Columns, IReadOnlyList<string> Sites)
{
    /// <summary>The column that holds each row's site, unless the tables have a column of that name.</summary>
    public const string SiteColumn = "site";

    /// <summary>The column of each site's data that numbers the groups of <c>data.csv.group</c>, or the rows if there are none.</summary>
    internal const string GroupColumn = "(group)";

    /// <summary>The highest disclosure threshold of the sites, which applies to totals.</summary>
    public int CellMin { get; init; } = 1;

    /// <summary>Whether answers are masked.</summary>
    public bool IsMasked { get; init; }

    /// <summary>
    /// Those of <see cref="Sites"/> that are regions; null for none. All sites of a region have its position, so what they write there
    /// is added up.
    /// </summary>
    public IReadOnlyList<string>? Regions { get; init; }

    /// <summary>The run's random seed.</summary>
    public ulong Seed { get; init; }

    /// <summary>What a reader should know about how the sites' columns were combined; null for nothing.</summary>
    public IReadOnlyList<string>? Notes { get; init; }

    /// <summary>The seed node's store for large parts of a computation's state; null at a site.</summary>
    internal PageStore? Pages { get; init; }

    /// <summary>The number of computations that share each answer, such as a model and its folds.</summary>
    internal int SideBySide { get; init; }

    /// <summary>The number of int64 values that one computation may ask for in a round.</summary>
    internal int AnswerBudget => Query.AnswerLengthMax / Math.Max(1, SideBySide);

    /// <summary>A column by its name, in any of the spellings that tables may use.</summary>
    /// <exception cref="AnalysisException">There is none.</exception>
    public StudyColumn Column(string name) => Find(name) ?? throw new AnalysisException($"there is no column \"{name}\".");

    /// <summary>The same; null if there is none.</summary>
    public StudyColumn? Find(string name) => Columns.FirstOrDefault(column => column.Name == name)
        ?? Columns.FirstOrDefault(column => Wording.Key(column.Name) == Wording.Key(name));
}

/// <summary>A column of a study.</summary>
/// <param name="Name">The spelling that the sites have agreed on.</param>
/// <param name="Levels">A category's levels, the reference level first; null for numbers.</param>
public sealed record StudyColumn(string Name, IReadOnlyList<string>? Levels = null)
{
    /// <summary>The unit of its numbers; null if the tables state none.</summary>
    public string? Unit { get; init; }

    /// <summary>Whether its numbers are dates, as days since 1970-01-01.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDate { get; init; }

    /// <summary>Whether it only organises the rows, as folds and groups do. The dot of a formula skips it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAuxiliary { get; init; }

    /// <summary>Whether the tables hold numbers, and it has levels only because an analysis uses it as a category.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HoldsNumbers { get; init; }

    /// <summary>This column, to form groups by. Many different numbers are more likely a measurement than codes.</summary>
    /// <exception cref="AnalysisException">It has such numbers.</exception>
    internal StudyColumn AsGroups(string setting) =>
        Levels is not null && (!HoldsNumbers || Levels.Count <= 20 || Name == Study.SiteColumn) ? this
        : throw new AnalysisException($"\"{Name}\" has too many different numbers to form groups. If they are codes, add it to "
            + "data.csv.categorical; otherwise use a column of classes.") { Setting = setting };
}
