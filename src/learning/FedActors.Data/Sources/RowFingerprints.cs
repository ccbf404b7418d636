using static FedActors.Data.Examples.ContentHash;

namespace FedActors.Data.Sources;

/// <summary>
/// Identifies rows by a hash of their content, independent of row position and column order. The hashes never leave the site.
/// </summary>
internal static class RowFingerprints
{
    /// <summary>Returns one fingerprint per row. Identical rows are distinguished by their occurrence number.</summary>
    /// <remarks>
    /// Index columns, ignored columns and empty cells are excluded from the hash, because they affect no result and may change
    /// in every row when the table is exported again.
    /// </remarks>
    public static ulong[] Of(Table table) => Number(HashContents(table));

    /// <summary>Returns a hash of each row, which identical rows share.</summary>
    public static ulong[] HashContents(Table table) => HashContents(
        table.Layout.Names.Index().Where(name => table.Profile.Find(name.Item) is not null), table.Options, table.EachRow());

    /// <summary>Returns the hashes of rows with the given columns.</summary>
    public static ulong[] HashContents(IEnumerable<(int Index, string Item)> names, TableOptions options, IEnumerable<CellRows> rows)
    {
        (int Place, ulong Name, bool HasOffsets)[] columns = [.. names
            .Where(name => !RowIndex.IsIndexName(name.Item) && !DataRequest.Names(options.Ignored, name.Item))
            .Select(name => (name.Index, Hash(Wording.Key(name.Item)),
                options.Supplied?.ElementAtOrDefault(name.Index) is { HasOffsets: true }))];
        return [.. rows.Select(row =>
        {
            ulong content = 0;
            foreach ((int place, ulong name, bool hasOffsets) in columns)
            {
                // Sites have stored the hashes of such times in UTC.
                ReadOnlySpan<char> cell = hasOffsets ? TypedText.ConvertToUtc(row[place]) : row[place];

                // Ignore a trailing ".0", which pandas adds to whole numbers as soon as the column has a missing value.
                content += cell.IsEmpty ? 0 : Hash(cell is [.. var whole, '.', '0'] ? whole : cell, name);
            }

            return content;
        })];
    }
}
