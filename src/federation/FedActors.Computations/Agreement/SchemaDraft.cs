namespace FedActors.Computations.Agreement;

/// <summary>The common schema of the sites' tables, before the column statistics are known.</summary>
/// <param name="Schema">
/// The columns, kinds, levels and classes. To keep sums precise, each numeric column is divided by a power of two that is no
/// smaller than the column's root mean square at any site.
/// </param>
/// <param name="RowsUnit">
/// The divisor applied to row counts in the sums: a power of two that is no smaller than the largest site's number of rows.
/// </param>
internal sealed record SchemaDraft(Schema Schema, long RowsUnit)
{
    /// <summary>Notes for the user, such as which columns are skipped and why.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Those of the notes that need no action. The others are warnings.</summary>
    public IReadOnlyList<string> Remarks { get; init; } = [];

    /// <summary>Those of the notes that the run's result repeats.</summary>
    public Finding[] Findings { get; init; } = [];

    /// <summary>The run's own schema if it has its scales, so that the sums only count people; otherwise null.</summary>
    public Schema? Stated { get; init; }

    /// <summary>What is scarce if the columns are not summed.</summary>
    public ScarceValues? ScarceWithoutSums { get; init; }

    /// <summary>Whether the sums can change the schema. Images need them only for a class that no site has named.</summary>
    public bool NeedsSums => Schema is { Picture: null } or { Scarce: not null };

    /// <summary>Whether the sums must supply the scales.</summary>
    public bool LacksScales => Stated is null && Schema.Picture is null;

    /// <summary>Returns the schema to train with after the sums.</summary>
    public Schema Settle(Schema scaled, ScarceValues? scarce) => (Stated ?? scaled) with { Scarce = scarce };

    /// <summary>Returns the schema to train with if there are no sums, which alone need the magnitudes.</summary>
    public Schema SettleWithoutSums() => Settle(
        Schema with { Columns = [.. Schema.Columns.Select(column => column with { Mean = 0, Deviation = 1 })] },
        ScarceWithoutSums);
}
