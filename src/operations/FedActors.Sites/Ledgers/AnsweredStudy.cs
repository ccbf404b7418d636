namespace FedActors.Sites.Ledgers;

/// <summary>A site's record of a study (a run of analyses) whose queries it has answered.</summary>
/// <param name="Selected">The digest of all rows that the study's filter selected, including incomplete rows.</param>
/// <param name="Columns">The sorted keys of the columns that the study reads.</param>
/// <param name="IsBySite">Whether this site's own sums can be derived from the study's answers.</param>
internal sealed record AnsweredStudy(string Run, string Selected, IReadOnlyList<string> Columns, bool IsMasked, bool IsBySite)
{
    /// <summary>The digest of the rows that the study analyses.</summary>
    public string Rows { get; init; } = "";

    /// <summary>The table's revision in the <see cref="RowRecord"/>; 0 in the records of earlier releases.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Revision { get; init; }

    public IReadOnlyList<string> Sites { get; init; } = [];

    /// <summary>The study's core if its sites may change. <see cref="Sites"/> then lists those in <see cref="Total"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Core { get; init; }

    /// <summary>The sites outside <see cref="Core"/> that have been in a sum with this one; null before the first sum.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Outside { get; init; }

    /// <summary>Whether this site is outside the core of a masked study.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool RevealsOwnSums { get; init; }

    /// <summary>The number of analysed rows across all sites; null while the site has disclosed only counts.</summary>
    public long? Total { get; init; }

    /// <summary>The number of incomplete rows across all sites; null if it is withheld or unknown.</summary>
    public long? Incomplete { get; init; }

    /// <summary>The provisional total for which the site chose <see cref="Rows"/>; null in other records.</summary>
    public long? Counted { get; init; }

    /// <summary>A bound on the rows of one person at any site; 0 if each row is a person.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int RowsPerPerson { get; init; }

    /// <summary>Whether the site compares this study with all earlier ones by their totals, whatever their filters.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool CountsOverAllSites { get; init; }

    /// <summary>Whether the study's project lets it use all its rows, however close they are to an earlier run's.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsExact { get; init; }

    /// <summary>
    /// Whether the site refused the study because the study's total row count was too close to that of an earlier study.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WasTooClose { get; init; }

    /// <summary>Whether the two records differ at most in the run's name and the table's revision.</summary>
    public bool Repeats(AnsweredStudy other) => Rows == other.Rows && Columns.SequenceEqual(other.Columns)
        && Sites.SequenceEqual(other.Sites) && AreEqual(Core, other.Core) && AreEqual(Outside, other.Outside)
        && this == other with
        {
            Run = Run, Revision = Revision, Columns = Columns, Sites = Sites, Core = Core, Outside = Outside,
        };

    public bool SharesColumn(AnsweredStudy other) => Columns.Intersect(other.Columns).Any();

    private static bool AreEqual(IReadOnlyList<string>? one, IReadOnlyList<string>? other) =>
        one is null ? other is null : other?.SequenceEqual(one) == true;
}
