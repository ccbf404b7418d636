namespace FedActors.Security.Sums;

/// <summary>The sums of the open round that sites at their limit have offered to unmask again.</summary>
internal sealed class OfferedSums(RunMachine run)
{
    // A site's last offer replaces its earlier ones, so no site can crowd out the others.
    private readonly SortedDictionary<int, OpenedSum[]> _offers = [];
    private readonly HashSet<OpenedSum> _rejected = [];

    /// <summary>The sums that may still be formed. The largest come first, and among them those that cannot wrap.</summary>
    public IEnumerable<OpenedSum> Candidates => _offers.Values.SelectMany(sums => sums).Except(_rejected)
        .OrderByDescending(sum => sum.Members.Count).ThenBy(sum => sum.IsNarrow);

    public void Hear(ClientId site, AggregatorMessage.TaskDeclined declined)
    {
        if (declined.OpenedSums is { } bytes && declined.Key.Round == run.Committed.Next)
        {
            _offers[site.Value] = [.. (OpenedSum.ReadAll(bytes) ?? []).Take(RevealLimit.Max).Where(IsPossible)];
        }

        // The site does not know the sum, or has found that the updates are no longer the same.
        if (run.Round is { Plan.Masked.Setting.Repeats: { } repeated } round
            && round.Plan.Has(declined.Key, site, run.Roster.IncarnationOf(site))
            && (declined.IsSpent || round.OutcomeOf(declined.Key.Slot) == SlotOutcome.Counted))
        {
            Reject(repeated);
        }
    }

    public void Reject(OpenedSum sum) => _rejected.Add(sum);

    /// <summary>Whether a wide sum has replaced a narrow one of the same sites.</summary>
    public bool FollowsWrap(OpenedSum sum) =>
        !sum.IsNarrow && Candidates.Any(other => other.IsNarrow && other.Sites.SequenceEqual(sum.Sites));

    private bool IsPossible(OpenedSum sum) => sum.Model == run.Model && sum.Round == run.Committed.Next
        && sum.Members.Count <= Math.Min(OpenedSum.SitesMax, run.Options.SelectedMax)
        && sum.Sites.Distinct().Count() == sum.Members.Count;
}
