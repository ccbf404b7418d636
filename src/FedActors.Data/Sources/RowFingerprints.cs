namespace FedActors.Data.Sources;

/// <summary>Names rows by their content, whatever their position and the order of the columns. These hashes never leave the site.</summary>
internal static class RowFingerprints
{
    private const ulong Golden = 0x9E3779B97F4A7C15;

    /// <summary>One value for each row; equal rows differ by the number of their occurrence.</summary>
    /// <remarks>
    /// An index column, ignored columns and empty cells do not count: no answer depends on them, and a new export may change them in every row.
    /// </remarks>
    public static ulong[] Of(Table table) =>
        Of(table.Layout.Names.Index().Where(name => table.Profile.Find(name.Item) is not null), table.Options, table.EachRow());

    /// <summary>The same for rows that have these columns.</summary>
    public static ulong[] Of(IEnumerable<(int Index, string Item)> names, TableOptions options, IEnumerable<CellRows> rows)
    {
        (int Place, ulong Name)[] columns = [.. names
            .Where(name => !RowIndex.IsIndexName(name.Item) && !DataRequest.Names(options.Ignored, name.Item))
            .Select(name => (name.Index, Hash(Wording.Key(name.Item))))];
        ulong[] contents = [.. rows.Select(row =>
        {
            ulong content = 0;
            foreach ((int place, ulong name) in columns)
            {
                ReadOnlySpan<char> cell = row[place];

                // pandas writes whole numbers with ".0" as soon as one of a column is missing.
                content += cell.IsEmpty ? 0 : Hash(cell is [.. var whole, '.', '0'] ? whole : cell, name);
            }

            return content;
        })];
        var occurrences = new Dictionary<ulong, int>(contents.Length);
        foreach (ref ulong content in contents.AsSpan())
        {
            content = Numbered(content, occurrences);
        }

        return contents;
    }

    /// <summary>The same for examples that are no rows, by their features.</summary>
    public static ulong[] Of(ExampleSet examples)
    {
        var occurrences = new Dictionary<ulong, int>(examples.Count);
        int width = examples.FeatureCount;
        return [.. Enumerable.Range(0, examples.Count).Select(i => Numbered(Hash(MemoryMarshal.Cast<float, char>(examples.Features.Slice(i * width, width))), occurrences))];
    }

    /// <summary>Sites store these hashes and test rows follow from them, so that this function must not change.</summary>
    public static ulong Hash(ReadOnlySpan<char> text, ulong hash = Golden)
    {
        ulong rest = (ulong)text.Length;
        for (; text.Length >= 4; text = text[4..])
        {
            hash = Mix(hash ^ MemoryMarshal.Read<ulong>(MemoryMarshal.AsBytes(text)));
        }

        foreach (char letter in text)
        {
            rest = (rest << 16) | letter;
        }

        return Mix(hash ^ rest);
    }

    /// <summary>The last step of SplitMix64.</summary>
    public static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }

    private static ulong Numbered(ulong content, Dictionary<ulong, int> occurrences) =>
        Mix(content + (Golden * (ulong)CollectionsMarshal.GetValueRefOrAddDefault(occurrences, content, out _)++));
}
