namespace FedActors.Federation.DataSets;

/// <summary>All rows of a source as it was read once, before any request applies.</summary>
internal sealed class SourceRows(Table table) : IDisposable
{
    private ulong[]? _fingerprints;

    public Table Table => table;

    /// <summary>For a site, which reads the rows several times during a run.</summary>
    public static SourceRows Snapshot(DataOptions source) => new(Table.Open(source.Csv.PathIn(null), OptionsOf(source)));

    /// <summary>For training at once: if no request narrows the table, the file is parsed only once.</summary>
    public static SourceRows ForTraining(DataOptions source, string? directory)
    {
        // A site filters before it knows the schema.
        TableOptions options = source is { SchemaInForce: { } schema, Request.Where: null } ? OptionsOf(source).By(schema) : OptionsOf(source);
        return new(Table.Open(source.Csv.PathIn(directory), options, isReadNext: source.Request is { Where: null, Columns: [], Ignored: [] }));
    }

    public ulong FingerprintOf(long line) => (_fingerprints ??= RowFingerprints.Of(table))[Array.BinarySearch(table.Lines, line)];

    public void Dispose() => table.TakeKept()?.Dispose();

    /// <summary>The label also finds the sheet and the header line.</summary>
    private static TableOptions OptionsOf(DataOptions source) =>
        source.Csv.Table.Label is null ? source.Csv.Table with { Label = source.Label, IsRegression = source.IsRegression } : source.Csv.Table;
}
