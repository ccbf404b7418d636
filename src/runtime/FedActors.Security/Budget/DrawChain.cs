namespace FedActors.Security.Budget;

/// <summary>
/// The in-memory privacy ledgers of all populations, with the append rules that every ledger implementation shares. Not
/// thread-safe.
/// </summary>
internal sealed class DrawChain
{
    private readonly Dictionary<string, List<PrivacyDraw>> _populations = new(StringComparer.Ordinal);

    public IReadOnlyList<PrivacyDraw> Of(string population) =>
        _populations.TryGetValue(population, out List<PrivacyDraw>? draws) ? [.. draws] : [];

    /// <summary>
    /// Returns the outcome of appending the entry, or null if the caller must persist it and then call <see cref="Add"/>.
    /// </summary>
    /// <param name="leads">Whether the entry was written in the epoch that currently holds the lease.</param>
    public CommitOutcome? Judge(PrivacyDraw draw, bool leads)
    {
        IReadOnlyList<PrivacyDraw> draws = _populations.GetValueOrDefault(draw.Population) ?? [];
        if (draw.Version >= 1 && draw.Version <= draws.Count)
        {
            // An identical entry is a retry by a caller that missed the first response.
            return draws[(int)draw.Version - 1] == draw ? CommitOutcome.Committed : CommitOutcome.Fenced;
        }

        return leads && draw.Version == draws.Count + 1 ? null : CommitOutcome.Fenced;
    }

    public void Add(PrivacyDraw draw)
    {
        if (!_populations.TryGetValue(draw.Population, out List<PrivacyDraw>? draws))
        {
            _populations.Add(draw.Population, draws = []);
        }

        Invariant.Require(draw.Version == draws.Count + 1);
        draws.Add(draw);
    }

    /// <summary>
    /// Whether the ledger contains the entry that the record references. A record cannot be committed without its ledger entry.
    /// </summary>
    public bool Covers(RoundRecord record) => record.Privacy is not { } charge
        || (_populations.TryGetValue(charge.Population, out List<PrivacyDraw>? draws)
            && charge.LedgerVersion >= 1 && charge.LedgerVersion <= draws.Count
            && draws[(int)charge.LedgerVersion - 1] is var draw && draw.RunId == record.RunId && draw.Round == record.Round
            && draw.Attempt == record.Attempt);
}
