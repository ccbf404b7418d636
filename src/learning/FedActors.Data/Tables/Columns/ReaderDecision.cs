namespace FedActors.Data.Tables.Columns;

/// <summary>
/// A choice that the reader made where a table allows several readings. It may quote cells, so it must not leave the site.
/// </summary>
/// <param name="Action">What the reader did.</param>
/// <param name="Evidence">The cells or facts that led to the choice.</param>
/// <param name="Override">A sentence that names the setting for another reading.</param>
internal sealed record ReaderDecision(string Action, string Evidence, string Override)
{
    private const int ShownMax = 20;

    /// <summary>Whether the choice also matters if a model's schema fixes the kinds and levels of the columns.</summary>
    public bool AffectsPrediction { get; init; }

    /// <summary>Combines the decisions that differ only in their evidence.</summary>
    public static IEnumerable<ReaderDecision> Combine(IEnumerable<ReaderDecision> decisions) => decisions
        .GroupBy(decision => decision with { Evidence = "" }, decision => decision.Evidence)
        .Select(same => same.Key with
        {
            Evidence = string.Join(", ", same.Take(ShownMax))
                + (same.Count() > ShownMax ? $" and {same.Count() - ShownMax} more" : ""),
        });

    public override string ToString() => $"{Action}: {Evidence}. {Override}";
}
