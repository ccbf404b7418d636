namespace FedActors.Computations.Agreement;

/// <summary>What a node that knows the <see cref="HoldOut"/> says about its table.</summary>
/// <param name="IsNeeded">Whether groups or frequent identical rows make the earlier split of studies wrong.</param>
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

/// <summary>Finds in the sites' descriptions what makes a run's test rows unreliable.</summary>
internal sealed class SplitAgreement(IReadOnlyList<(string Site, SiteTable Table)> sites)
{
    /// <summary>Adds what a study with test rows must know about the sites' groups and earlier splits.</summary>
    public Study Apply(StudyPlan plan, Study study)
    {
        if (!plan.HoldsOut)
        {
            return study;
        }

        var editions = new EditionAgreement(plan, sites);
        string[] earlier = [.. editions.ListSitesWithout(Capability.SharedHoldOut).Order(StringComparer.Ordinal)];
        study = study with { HasGroups = sites.Any(each => each.Table.HoldOut is { HasGroups: true }) };
        return editions.NeedsSharedHoldOut ? study.AddFindings(Finding.EarlierSplit.Find(earlier)) : study;
    }

    /// <summary>In rounds, an earlier node keeps its own split, which differs only if its table has groups.</summary>
    public Finding[] CheckRounds() =>
        [.. FindCopies(), .. Finding.EarlierSplit.Find(Name(table => table is { HoldOut: null, GroupSize: not null }))];

    public Finding[] FindCopies() => Finding.CopiedRows.Find(Name(table => table.HoldOut is { HasCopies: true }));

    private string[] Name(Func<SiteTable, bool> applies) =>
        [.. sites.Where(each => applies(each.Table)).Select(each => each.Site).Order(StringComparer.Ordinal)];
}
