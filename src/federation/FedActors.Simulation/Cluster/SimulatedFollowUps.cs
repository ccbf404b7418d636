namespace FedActors.Simulation.Cluster;

/// <summary>Carries a run's follow-up queries over the simulated network, and has the hooks for observing them.</summary>
/// <remarks>A simulated site has no log and no disclosure rules, so every answer may leave it.</remarks>
internal sealed class SimulatedFollowUps : IFollowUpExit
{
    /// <summary>Called once for each follow-up, with its number and its query.</summary>
    public Action<AggregatorProcess, int, byte[]>? Asked { get; set; }

    public Action<SiteClient, TaskKey>? Tasked { get; set; }

    public Action<SiteClient, FollowUpQuery, byte[]>? Answered { get; set; }

    public Action<AggregatorProcess, RunInput.FollowUpAnswer>? Arrived { get; set; }

    public Action<AggregatorProcess, FollowUpEnd>? Ended { get; set; }

    public IFollowUpLinks LinksOf(AggregatorProcess aggregator) => new Links(this, aggregator);

    public long[]? Histograms(IQueryAnswerer answerer, ReadOnlyMemory<byte> query) =>
        answerer.Answer(query, CancellationToken.None);

    public bool RecordFollowUp(long bytes) => true;

    private sealed class Links(SimulatedFollowUps hooks, AggregatorProcess aggregator) : IFollowUpLinks
    {
        public int AnswerBytesMax(PlannedSlot site) => SessionOf(site) is null ? 0 : ServerLimits.MemoryAnswerBytesMax;

        public void Send(PlannedSlot site, TaskKey key, int number, byte[] query)
        {
            if (key.Slot == 0)
            {
                hooks.Asked?.Invoke(aggregator, number, query);
            }

            SiteSession session = SessionOf(site)!;
            FollowUpQuery? asked = null;
            asked = new(key, number, query, values => Reply(session, asked!, values.ToArray()));
            Carry(session, LinkDirection.Down, () => session.Centre.Receive(asked));
        }

        private void Reply(SiteSession session, FollowUpQuery asked, byte[] values)
        {
            SiteClient site = session.Centre;
            hooks.Answered?.Invoke(site, asked, values);
            var answer = new RunInput.FollowUpAnswer(site.Client, site.Incarnation, asked.Key, asked.Number, values);
            Carry(session, LinkDirection.Up, () =>
            {
                hooks.Arrived?.Invoke(aggregator, answer);
                aggregator.Inbox.Tell(answer);
            });
        }

        private void Carry(SiteSession session, LinkDirection direction, Action arrive)
        {
            if (session is { IsOpenAtCentre: true, Centre.IsAlive: true })
            {
                aggregator.Run.Cluster.Network.Send(
                    session.Centre.Client.Value, direction, new LoopAction(arrive), aggregator.Seed.Host.Index);
            }
        }

        private SiteSession? SessionOf(PlannedSlot site) =>
            aggregator.Lane.Aggregator == aggregator ? aggregator.Lane.Hub.Find(site.Client, site.Incarnation) : null;
    }
}
