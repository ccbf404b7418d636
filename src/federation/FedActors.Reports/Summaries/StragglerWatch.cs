namespace FedActors.Reports.Summaries;

/// <summary>
/// Follows a run's account for a log: it says when the account begins to call a site a straggler, and when that is over. It draws
/// no conclusion of its own. Not thread-safe.
/// </summary>
internal sealed class StragglerWatch
{
    // A straggler has recovered after this many counted rounds without an incident. The number doubles each time, so that a
    // site on the edge is not named again and again.
    private const int CalmRoundsFirst = 3;

    private readonly FleetEstimate _fleet;
    private readonly Dictionary<int, Site> _sites = [];

    /// <param name="fleet">The live account. What it has already concluded is not news.</param>
    public StragglerWatch(FleetEstimate fleet)
    {
        _fleet = fleet;
        foreach (int site in fleet.Incidents.Keys)
        {
            if (FindLast(site) is { } last)
            {
                _sites[site] = new Site(last, CountRounds(site)) { IsNamed = last.LastRound >= fleet.LastRound };
            }
        }
    }

    /// <summary>Call it after the account has heard the event.</summary>
    public StragglerNews[] Follow(RunEvent happened)
    {
        IEnumerable<int> sites = happened switch
        {
            RunEvent.RoundCommitted or RunEvent.RoundFailed => _fleet.Incidents.Keys,
            RunEvent.MemberAlive alive => [alive.Client.Value],
            _ => [],
        };
        List<StragglerNews>? news = null;
        foreach (int site in sites)
        {
            if (Review(site) is { } change)
            {
                (news ??= []).Add(change);
            }
        }

        return news is null ? [] :
        [
            .. news.GroupBy(each => each.Cause)
                .Select(alike => new StragglerNews([.. alike.SelectMany(each => each.Sites).Order()], alike.Key)),
        ];
    }

    private StragglerNews? Review(int number)
    {
        if (FindLast(number) is not { } last)
        {
            _sites.GetValueOrDefault(number)?.IsNamed = false;
            return null;
        }

        Site? site = _sites.GetValueOrDefault(number);
        if (site is null || last.LastRound > site.Last.LastRound || last.IsOpen)
        {
            bool isNews = site is not { IsNamed: true };
            _sites[number] = new Site(last, CountRounds(number)) { IsNamed = true, Recoveries = site?.Recoveries ?? 0 };
            IncidentCause cause = last.Cause == IncidentCause.Overdue ? IncidentCause.Late : last.Cause;
            return isNews ? new StragglerNews([number], cause) : null;
        }

        if (!site.IsNamed || CountRounds(number) - site.Counted < CalmRoundsFirst << site.Recoveries)
        {
            return null;
        }

        (site.IsNamed, site.Recoveries) = (false, site.Recoveries + 1);
        return new StragglerNews([number], Cause: null);
    }

    private Incident? FindLast(int site) =>
        _fleet.Incidents.GetValueOrDefault(site)?.LastOrDefault(incident => incident.Kind == IncidentKind.Straggler);

    private int CountRounds(int site) => _fleet.Sites.GetValueOrDefault(site)?.Counted ?? 0;

    /// <param name="Counted">The site's counted rounds at the time of its last incident.</param>
    private sealed record Site(Incident Last, int Counted)
    {
        public bool IsNamed { get; set; }

        public int Recoveries { get; set; }
    }
}

/// <summary>Sites that have become stragglers in the same way, or have recovered.</summary>
/// <param name="Cause">Null if they have recovered.</param>
internal sealed record StragglerNews(IReadOnlyList<int> Sites, IncidentCause? Cause)
{
    private const int NamedMax = 5;

    public string NameSites(Func<int, string> nameOf) => string.Join(", ", Sites.Take(NamedMax).Select(nameOf))
        + (Sites.Count > NamedMax ? $" and {Sites.Count - NamedMax} more" : "");

    public string Describe(Func<int, string> nameOf)
    {
        (string verb, string noun) = Sites.Count == 1
            ? ("is", $"a {SiteEvents.Name(IncidentKind.Straggler)}") : ("are", SiteEvents.NameAll(IncidentKind.Straggler));
        return Cause is { } cause
            ? $"{NameSites(nameOf)} {verb} {noun}{SiteEvents.Explain(new SiteEvent(cause, FirstRound: 0, LastRound: 0))}"
            : $"{NameSites(nameOf)} {verb} no longer {noun}";
    }
}
