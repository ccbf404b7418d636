namespace FedActors.Data.Tables.Scanning;

/// <summary>What a scan of all rows found.</summary>
/// <param name="Signs">What the spelling of each column shows.</param>
internal sealed record ScannedTable(
    TableOptions Options, TableLayout Layout, TableProfile Profile, IReadOnlyList<ColumnReading> Readings,
    IReadOnlyList<(NumberSigns Numbers, DateSigns Dates)> Signs);
