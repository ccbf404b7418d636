namespace FedActors.Seed.Runs;

/// <summary>How the sites read their tables in a run.</summary>
/// <param name="Schema">Null if columns are taken by position.</param>
/// <param name="IsUnscaled">Whether each site scales numbers by its own rows.</param>
internal sealed record AgreedColumns(Schema? Schema, bool IsUnscaled = false)
{
    /// <summary>The columns that have yet to be summed; null if there are none.</summary>
    public SchemaDraft? Draft { get; init; }

    /// <summary>The sites that contribute sums for the draft.</summary>
    public IReadOnlyList<ReportedTable> Giving { get; init; } = [];

    /// <summary>
    /// Returns the draft's columns without scaling. The draft's orders of magnitude are only for encoding the sums.
    /// </summary>
    public static AgreedColumns Unscaled(SchemaDraft draft) => new(
        draft.Schema with { Columns = [.. draft.Schema.Columns.Select(column => column with { Mean = 0, Deviation = 1 })] },
        IsUnscaled: true);
}
