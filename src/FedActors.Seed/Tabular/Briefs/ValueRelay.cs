namespace FedActors.Seed.Tabular.Briefs;

/// <summary>Carries the decisions of <see cref="ValueMatching"/> to the sites at one address. Thread-safe.</summary>
/// <param name="gate">The lock of the <see cref="BriefBoard"/>.</param>
internal sealed class ValueRelay(Lock gate, BriefBoard board, SiteReports reports)
{
    private readonly Dictionary<string, ValuePeers> _unanswered = [];

    /// <summary>Asks the sites to compare their values. Returns true until the descriptions of those present are final.</summary>
    /// <param name="sites">The descriptions with which the run would begin.</param>
    public bool IsPending(IEnumerable<ReportedTable> sites)
    {
        Dictionary<string, SiteTable> tables = sites.Concat(reports.Visitors).Where(site => site.Table is not null)
            .DistinctBy(site => site.Site).ToDictionary(site => site.Site, site => site.Table!);
        HashSet<string> present = [.. reports.Present.Select(site => site.Site).Where(tables.ContainsKey)];

        // All sites answer before any is asked again. Otherwise each answer would cause another from every peer.
        if (gate.Read(() => _unanswered.Keys.Any(present.Contains)))
        {
            return true;
        }

        KeyValuePair<string, ValuePeers>[] due =
        [
            .. ValueMatching.Plan(tables.Select(each => (each.Key, each.Value)))
                .Where(plan => present.Contains(plan.Key) && tables[plan.Key].Offer?.Answers != plan.Value.Digest),
        ];
        if (due is [])
        {
            return false;
        }

        lock (gate)
        {
            Array.ForEach(due, plan => _unanswered[plan.Key] = plan.Value);
            board.Repeat();
        }

        return true;
    }

    /// <summary>Turns a waiting site's brief into a request to describe its table again, if it owes an answer.</summary>
    public RunBrief Brief(string site, RunBrief brief) =>
        brief.Stage == RunStage.Wait && gate.Read(() => _unanswered.GetValueOrDefault(site)) is { } peers
            ? brief with { Stage = RunStage.Describe, Peers = peers }
            : brief;

    public void Hear(string site, SiteTable table)
    {
        lock (gate)
        {
            if (_unanswered.GetValueOrDefault(site)?.Digest == table.Offer?.Answers)
            {
                _unanswered.Remove(site);
            }
        }
    }

    public void Forget()
    {
        lock (gate)
        {
            _unanswered.Clear();
        }
    }
}
