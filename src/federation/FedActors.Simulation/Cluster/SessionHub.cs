namespace FedActors.Simulation.Cluster;

/// <summary>The sessions of one run in one seed node process, in the order in which they were opened.</summary>
internal sealed class SessionHub(SeedLane lane)
{
    private readonly Dictionary<int, List<SiteSession>> _sessions = [];

    /// <summary>Opens a session for a site that has connected to this seed node while the seed node is the leader.</summary>
    public SiteSession Open(SiteClient centre)
    {
        var session = new SiteSession(lane.Run.Cluster, centre, lane);
        if (!_sessions.TryGetValue(centre.Client.Value, out List<SiteSession>? sessions))
        {
            _sessions[centre.Client.Value] = sessions = [];
        }

        sessions.Add(session);
        return session;
    }

    public SiteSession? Find(ClientId client, Incarnation incarnation) =>
        _sessions.GetValueOrDefault(client.Value)?.FindLast(session => session.Centre.Incarnation == incarnation);

    public void Send(ClientId client, Incarnation incarnation, ClientMessage message) =>
        Find(client, incarnation)?.SendDown(message);

    public void SendToAll(ClientMessage message)
    {
        foreach (SiteSession session in All())
        {
            session.SendDown(message);
        }
    }

    public void BreakAll()
    {
        foreach (SiteSession session in All())
        {
            session.CloseAtCentre(silently: false);
            session.Centre.OnSessionLost(session);
        }
    }

    /// <summary>Handles a session that the site closed. A site that has already reconnected is not reported as lost.</summary>
    public void OnLost(SiteSession lost, SessionEnd end)
    {
        if (!_sessions.TryGetValue(lost.Centre.Client.Value, out List<SiteSession>? sessions) || !sessions.Remove(lost))
        {
            return;
        }

        if (sessions.Count == 0)
        {
            _sessions.Remove(lost.Centre.Client.Value);
        }

        if (lane.Seed.IsAlive && !sessions.Exists(session => session.Centre.Incarnation == lost.Centre.Incarnation))
        {
            lane.Aggregator?.Inbox.Tell(new RunInput.SessionLost(lost.Centre.Client, lost.Centre.Incarnation) { End = end });
        }
    }

    /// <summary>Closes all sessions, because this seed node has stepped down or died.</summary>
    public void Close()
    {
        List<SiteSession> all = All();
        _sessions.Clear();
        all.ForEach(session => session.CloseAtSeed());
    }

    private List<SiteSession> All() => [.. _sessions.OrderBy(pair => pair.Key).SelectMany(pair => pair.Value)];
}
