namespace FedActors.Seed.Tabular.Briefs;

/// <summary>Describes how the sites read their tables in a run.</summary>
/// <param name="Schema">The agreed schema, or null if columns are matched by position.</param>
/// <param name="IsUnscaled">Whether each site scales numeric columns using statistics of its own rows.</param>
internal sealed record AgreedColumns(Schema? Schema, bool IsUnscaled = false)
{
    /// <summary>The columns that have yet to be summed; null if there are none.</summary>
    public SchemaDraft? Draft { get; init; }

    /// <summary>The sites that contribute column sums for the draft schema.</summary>
    public IReadOnlyList<ReportedTable> Giving { get; init; } = [];

    public static AgreedColumns WithoutSums(SchemaDraft draft) => new(draft.SettleWithoutSums(), draft.LacksScales);
}
