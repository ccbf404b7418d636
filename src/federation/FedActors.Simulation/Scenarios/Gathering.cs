namespace FedActors.Simulation.Scenarios;

/// <summary>
/// The end of a study's first wait. Only then does a cluster agree on the columns of the sites so far. The simulator needs
/// the study before it starts, so it plays that wait once in advance.
/// </summary>
/// <param name="Sites">The sites that have come, in ascending order.</param>
/// <param name="ExpiredAt">When <c>run.wait-max</c> passed; null if the expected sites came in time.</param>
internal sealed record Gathering(IReadOnlyList<ClientId> Sites, TimeSpan? ExpiredAt)
{
    /// <summary>Returns null if the run would never begin.</summary>
    public static Gathering? Play(ClusterOptions world, IReadOnlyList<string> names, bool isMasked, CancellationToken stop)
    {
        using var begun = CancellationTokenSource.CreateLinkedTokenSource(stop);
        SortedSet<ClientId> visitors = [];
        IReadOnlyList<CohortSeat>? first = null;
        void Observe(Instant now, RunEvent happened)
        {
            if (happened is RunEvent.MemberJoined joined)
            {
                visitors.Add(joined.Client);
            }
            else if (happened is RunEvent.RoundStarted started)
            {
                first = started.Plan.Attendance!.Cohort;
                begun.Cancel();
            }
        }

        var idle = new IdleComputation();
        SimulatedOutcome wait = SimulatedQueries.Run(
            world, new(idle, names.Count, _ => idle, isMasked) { Names = names, Core = [] }, Observe, begun.Token);
        if (first is null)
        {
            return null;
        }

        return wait.HasStartedShort ? new([.. first.Select(seat => seat.Client)], wait.Elapsed) : new([.. visitors], null);
    }

    private sealed class IdleComputation : IQuerySource, IQueryAnswerer
    {
        public byte[] Start() => [0];

        public Query? Ask(ReadOnlyMemory<byte> state) => new(Start(), AnswerLength: 1);

        public byte[] Update(ReadOnlyMemory<byte> state, ReadOnlyMemory<long> total) => Start();

        public byte[] Regroup(ReadOnlyMemory<byte> state, IReadOnlyList<Attendee> cohort) => Start();

        public byte[] Finish(ReadOnlyMemory<byte> state) => Start();

        public long[] Answer(ReadOnlyMemory<byte> query, CancellationToken cancellation) => [0];
    }
}
