namespace FedActors.Computations.Agreement;

/// <summary>What a site says about its table for the choice of the <see cref="HoldOut"/>.</summary>
/// <param name="IsNeeded">Whether groups or frequent identical rows make any other split wrong.</param>
/// <param name="HasCopies">Whether the table looks appended to itself.</param>
internal sealed record SiteHoldOut(bool IsNeeded, bool HasCopies, bool HasGroups = false)
{
    /// <summary>Returns null for an analysis of a table without copies.</summary>
    public static SiteHoldOut? Describe(StudyTable table, int cellMin)
    {
        // Few people and nobody must give the same description.
        bool mayTell = table.People.All >= cellMin;
        (bool hasGroups, bool hasCopies) = (table.Groups is not null, mayTell && table.HasCopies);
        if (table.Sides is null)
        {
            return table.Options.Label is null && !hasCopies ? null : new(IsNeeded: false, hasCopies, hasGroups);
        }

        bool hasEqualPeople = mayTell && !hasCopies && RepeatedRows.AreFrequent(HashRows(table));
        return new(hasGroups || hasEqualPeople, hasCopies, hasGroups);
    }

    public static Finding[] FindCopies(IEnumerable<(string Site, SiteTable Table)> sites)
    {
        IEnumerable<string> copied = sites.Where(each => each.Table.HoldOut is { HasCopies: true }).Select(each => each.Site);
        return Finding.CopiedRows.Find([.. copied.Order(StringComparer.Ordinal)]);
    }

    private static ulong[] HashRows(StudyTable table)
    {
        var hashes = new ulong[table.Rows];
        foreach (double[] values in table.Columns.Select(column => column.Values.ToArray()))
        {
            for (int at = 0; at < hashes.Length; at++)
            {
                hashes[at] =
                    ContentHash.Mix(hashes[at] + BitConverter.DoubleToUInt64Bits(values[table.CompleteRows[at]]) + 1);
            }
        }

        return hashes;
    }
}
