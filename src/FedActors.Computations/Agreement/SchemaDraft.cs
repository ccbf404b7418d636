namespace FedActors.Computations.Agreement;

/// <summary>What the sites' tables have in common, before anybody has summed a column.</summary>
/// <param name="Schema">
/// Columns, kinds, categories and classes. Numbers are divided by a power of two that no site's root mean square exceeds, so that sums can be kept finely.
/// </param>
/// <param name="RowsUnit">A power of two that no site's rows exceed: as many rows are 1 in the sums.</param>
internal sealed record SchemaDraft(Schema Schema, long RowsUnit)
{
    /// <summary>What people should know, as sentences: columns that are passed over, and why.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
