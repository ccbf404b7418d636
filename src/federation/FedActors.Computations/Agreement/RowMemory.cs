namespace FedActors.Computations.Agreement;

/// <summary>What a node that keeps a record of its rows says about that record.</summary>
/// <param name="IsLost">Whether the record has just been found to lack a run that the site has answered.</param>
/// <param name="IsUnrecognised">Whether the node cannot tell which of the table's rows it has seen before.</param>
internal sealed record RowMemory(bool IsLost, bool IsUnrecognised)
{
    /// <summary>The most rows that the site holds back from training in rounds. A study counts its own.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long HeldBackMax { get; init; }

    /// <summary>Returns the findings on the sites that have described their tables.</summary>
    public static Finding[] Check(IEnumerable<(string Site, SiteTable Table)> sites)
    {
        string[] Name(Func<RowMemory, bool> applies) =>
            [.. sites.Where(each => Applies(each.Table, applies)).Select(each => each.Site).Order(StringComparer.Ordinal)];

        long heldBack = sites.SelectMany(each => each.Table.Parts?.Values ?? [each.Table])
            .Sum(table => Math.Clamp(table.Memory?.HeldBackMax ?? 0, 0, int.MaxValue));
        return
        [
            .. heldBack > 0 ? [new Finding.RowsHeldBack(Name(memory => memory.HeldBackMax > 0), heldBack)] : (Finding[])[],
            .. Finding.LostRecord.Find(Name(memory => memory.IsLost)),
            .. Finding.UnrecognisedRows.Find(Name(memory => memory.IsUnrecognised)),
        ];
    }

    /// <summary>A region stands for its sites.</summary>
    private static bool Applies(SiteTable table, Func<RowMemory, bool> applies) =>
        (table.Parts?.Values ?? [table]).Any(own => own.Memory is { } memory && applies(memory));
}
