namespace FedActors.Seed.Membership;

/// <summary>Logs the changes of a <see cref="MembershipBook"/>. A crowd of changes is only counted. Not thread-safe.</summary>
internal sealed class MembershipLines(ILogger log)
{
    public const int LinesMax = 20;

    /// <summary>At most <see cref="LinesMax"/> nodes are named in this time.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private Instant? _periodEnd;
    private int _named, _arrivals, _departures;

    /// <param name="nodes">The number of nodes that are present.</param>
    public void Write(Instant now, IEnumerable<MembershipChange> changes, int nodes)
    {
        foreach (MembershipChange change in changes)
        {
            _periodEnd ??= now + Period;
            bool isNamed = ++_named <= LinesMax;
            _arrivals += !isNamed && change.Departure is null ? 1 : 0;
            _departures += !isNamed && change.Departure is not null ? 1 : 0;
            Write(isNamed ? LogLevel.Information : LogLevel.Debug, change);
        }

        if (now >= _periodEnd)
        {
            WriteCounts(nodes);
            (_periodEnd, _named, _arrivals, _departures) = (null, 0, 0, 0);
        }
    }

    private void Write(LogLevel level, MembershipChange change)
    {
        (string name, string what) = change switch
        {
            { Departure: Departure.Goodbye } => ("node-departed", "has left: its node was stopped"),
            { Departure: Departure.Disconnected } => ("node-departed", "is gone: its connection ended"),
            { Departure: Departure.Silent } => ("node-departed", "is gone: its node no longer responds"),
            { IsReturn: true } => ("node-returned", "is connected again"),
            _ => ("node-arrived", "is connected"),
        };
        log.Event(level, name, $"{change.Site} {what}; {Figures.Count(change.Nodes, "node")}",
            ("site", change.Site), ("nodes", change.Nodes), ("cause", change.Departure is { } how ? SiteEvents.Name(how) : null));
    }

    private void WriteCounts(int nodes)
    {
        if (_named > LinesMax)
        {
            log.Event(LogLevel.Information, "nodes-changed",
                $"further nodes in the last {Period.TotalSeconds:0} s: {Figures.Count(_arrivals)} connected and "
                + $"{Figures.Count(_departures)} gone; {Figures.Count(nodes, "node")}. `fedactors members` lists them",
                ("arrived", _arrivals), ("departed", _departures), ("nodes", nodes));
        }
    }
}
