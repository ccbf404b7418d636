namespace FedActors.Data.Tables.Scanning;

/// <summary>What one centre's table holds, found by reading all of its rows.</summary>
internal sealed record TableProfile
{
    public required string Source { get; init; }

    /// <summary>Rows that hold anything.</summary>
    public required long Rows { get; init; }

    /// <summary>The columns in the order of the file, the label's among them.</summary>
    public required IReadOnlyList<ColumnProfile> Columns { get; init; }

    /// <summary>What people should know of how the file was read, as sentences: its separator where that is unusual, rows passed over, and the like.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Those of the notes that tell of rows left out and odd values, which whoever only predicts has to know, too.</summary>
    public IReadOnlyList<string> Surprises { get; init; } = [];

    /// <summary>What a person has named as missing, as in <see cref="TableOptions.MissingWords"/>; none where nobody has.</summary>
    public IReadOnlyList<string> MissingWords { get; init; } = [];

    /// <summary>The column of that name in whichever spelling; null where there is none.</summary>
    public ColumnProfile? Find(string name) => Columns.FirstOrDefault(column => column.Name == name)
        ?? Columns.FirstOrDefault(column => Wording.Key(column.Name) == Wording.Key(name));
}
