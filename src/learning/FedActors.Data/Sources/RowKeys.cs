namespace FedActors.Data.Sources;

/// <summary>The fingerprints that a table's rows had before it gained columns.</summary>
/// <param name="Columns">The keys of the columns that identify a row.</param>
/// <param name="Earlier">Each row's earlier fingerprint by its present one; null if they are the same.</param>
internal sealed record RowKeys(string[] Columns, Dictionary<ulong, ulong>? Earlier = null)
{
    /// <param name="first">The earlier <see cref="Columns"/>. If one is gone, the present columns identify the rows.</param>
    public static RowKeys Find(SourceRows source, string[] first)
    {
        Table table = source.Table;
        string[] present = [.. table.Profile.Columns.Select(column => Wording.Key(column.Name)).Distinct()];
        if (first is [] || first.Except(present).Any() || first.Length == present.Length)
        {
            return new RowKeys(present);
        }

        IEnumerable<(int Index, string Item)> names =
            table.Layout.Names.Index().Where(name => first.Contains(Wording.Key(name.Item)));
        ulong[] earlier = RowFingerprints.Number(RowFingerprints.HashContents(names, table.Options, table.EachRow()));
        return new RowKeys(first, source.Fingerprints.Zip(earlier).ToDictionary());
    }

    public ulong[] Translate(ulong[] fingerprints) =>
        Earlier is { } earlier ? Array.ConvertAll(fingerprints, row => earlier[row]) : fingerprints;
}
