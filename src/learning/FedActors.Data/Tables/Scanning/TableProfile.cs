namespace FedActors.Data.Tables.Scanning;

/// <summary>The summary of one site's table, computed from all of its rows.</summary>
internal sealed record TableProfile
{
    public required string Source { get; init; }

    /// <summary>The number of non-empty rows.</summary>
    public required long Rows { get; init; }

    /// <summary>The columns in file order, including the label.</summary>
    public required IReadOnlyList<ColumnProfile> Columns { get; init; }

    /// <summary>Notes for the user about how the file was read, such as an unusual delimiter or skipped rows.</summary>
    public IReadOnlyList<string> Format { get; init; } = [];

    /// <summary>The encoding that a setting states for a text file; otherwise null.</summary>
    public string? StatedEncoding { get; init; }

    /// <summary>A sentence, possibly empty, for a message about a name that a wrong encoding may have garbled.</summary>
    public string EncodingHint => StatedEncoding is null ? "" : $" Note that data.csv.encoding is {StatedEncoding}.";

    /// <summary>The reader's choices about rows and cells.</summary>
    public IReadOnlyList<ReaderDecision> Decisions { get; init; } = [];

    /// <summary>The format and the decisions, as commands and the site's log show them.</summary>
    public IReadOnlyList<string> Notes => [.. Format, .. Decisions.Select(decision => $"{decision}")];

    /// <summary>The notes that concern skipped rows and suspicious values. These notes also apply to prediction.</summary>
    public IReadOnlyList<string> Surprises => [.. Decisions.Where(each => each.AffectsPrediction).Select(each => $"{each}")];

    /// <summary>
    /// The configured missing-value markers, as in <see cref="TableOptions.MissingWords"/>; empty if there are none.
    /// </summary>
    public IReadOnlyList<string> MissingWords { get; init; } = [];

    /// <summary>Returns the column with the given name, ignoring differences in spelling, or null if there is none.</summary>
    public ColumnProfile? Find(string name) => NameIndex.Find(Columns, column => column.Name, name);
}
