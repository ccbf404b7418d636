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
}
