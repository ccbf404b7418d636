namespace FedActors.Data.Tables.Scanning;

/// <summary>The result of scanning all rows of a table.</summary>
/// <param name="Signs">The evidence about each column's number and date format.</param>
internal sealed record ScannedTable(
    TableOptions Options, TableLayout Layout, TableProfile Profile, IReadOnlyList<ColumnReading> Readings,
    IReadOnlyList<(NumberSigns Numbers, DateSigns Dates)> Signs)
{
    /// <summary>The columns that were computed after the scan.</summary>
    public IReadOnlyList<string> Computed { get; init; } = [];
}
