namespace FedActors.Sites.Ledgers;

/// <summary>A run of analyses as a site remembers it.</summary>
/// <param name="Selected">The digest of the rows that its filter selected, complete or not.</param>
/// <param name="Columns">The columns that it reads, as sorted keys.</param>
/// <param name="IsBySite">Whether sums over this site's rows alone can be read from its answers.</param>
internal sealed record AnsweredStudy(string Run, string Selected, IReadOnlyList<string> Columns, bool IsMasked, bool IsBySite)
{
    /// <summary>The digest of the rows that it analyses.</summary>
    public string Rows { get; init; } = "";

    public IReadOnlyList<string> Sites { get; init; } = [];

    /// <summary>The analysed rows of all sites; null while only counts have left.</summary>
    public long? Total { get; init; }

    /// <summary>Whether the site refused it because that total was too close to an earlier study's.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WasTooClose { get; init; }

    public bool SharesColumn(AnsweredStudy other) => Columns.Intersect(other.Columns).Any();

    /// <summary>The sites whose masked part is in only one of the two studies, so that the difference has nothing else.</summary>
    public IReadOnlyList<string> ExposedBeside(AnsweredStudy other) =>
        [.. HiddenOnlyHere(other).Concat(other.HiddenOnlyHere(this)).Order(StringComparer.Ordinal)];

    private IEnumerable<string> HiddenOnlyHere(AnsweredStudy other) => IsMasked ? Sites.Except(other.Sites) : [];
}
