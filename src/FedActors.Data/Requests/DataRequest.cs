namespace FedActors.Data.Requests;

/// <summary>What a run asks of a table: data set, label, columns, test share and rows. What it leaves open, the table's own settings decide.</summary>
internal sealed record DataRequest
{
    public static DataRequest None { get; } = new();

    /// <summary>The name of a site's data set; null for its default one.</summary>
    public string? Set { get; init; }

    public string? Label { get; init; }

    public bool? Regression { get; init; }

    /// <summary>The only columns to use as features; empty for all.</summary>
    /// <remarks>Source-generated JSON assigns null to an init property whose field is absent.</remarks>
    public IReadOnlyList<string> Columns { get; init => field = value ?? []; } = [];

    public IReadOnlyList<string> Ignored { get; init => field = value ?? []; } = [];

    public double? TestShare { get; init; }

    /// <summary>The text of a <see cref="RowFilter"/>; null for all rows.</summary>
    public string? Where { get; init; }

    /// <summary>True for <see cref="SplitKind.Shuffled"/>; null leaves the split to the table's settings.</summary>
    public bool? Shuffled { get; init; }

    /// <summary>Whether nodes of earlier releases meet it too. They always shuffle.</summary>
    [JsonIgnore]
    public bool IsEmpty => Equals(None with { Shuffled = Shuffled });

    /// <summary>The request with further columns, if it lists the only ones to use.</summary>
    public DataRequest With(IEnumerable<string> columns) =>
        Columns.Count == 0 ? this : this with { Columns = [.. Columns.Concat(columns).DistinctBy(Wording.Key)] };

    /// <summary>The setting that is wrong whatever the table holds, and why; null if there is none.</summary>
    public (string Setting, string Problem)? Validate()
    {
        if (Columns.Concat(Ignored).Any(string.IsNullOrWhiteSpace))
        {
            return (Columns.Any(string.IsNullOrWhiteSpace) ? "columns" : "ignored", "found an empty name; wanted are names of columns.");
        }

        if (Columns.Concat(Label is null ? [] : [Label]).FirstOrDefault(name => Names(Ignored, name)) is { } both)
        {
            return ("ignored", $"found \"{both}\", which data.{(both == Label ? "label" : "columns")} names too; remove one of the two.");
        }

        if (TestShare is not (null or (>= 0 and < 1)))
        {
            return ("test-share", $"found {TestShare}; wanted is 0 or more, below 1.");
        }

        return Where is not null && !RowFilter.TryParse(Where, out _, out string? problem) ? ("where", problem) : null;
    }

    public bool Equals(DataRequest? other) => other is not null
        && (Set, Label, Regression, TestShare, Where, Shuffled) == (other.Set, other.Label, other.Regression, other.TestShare, other.Where, other.Shuffled)
        && Columns.SequenceEqual(other.Columns) && Ignored.SequenceEqual(other.Ignored);

    public override int GetHashCode() => (Set, Label, Regression, TestShare, Where).GetHashCode();

    /// <summary>Whether a list has a column's name in any spelling.</summary>
    internal static bool Names(IEnumerable<string> names, string name) => names.Select(Wording.Key).Contains(Wording.Key(name));
}
