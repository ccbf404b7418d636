namespace FedActors.Daemon.Nodes;

/// <summary>The rounds of one step, as a node runs them.</summary>
/// <param name="Step">The name of the run or sub-run; null for a standing session, which joins one run after another.</param>
/// <param name="Options">The node's options for this step.</param>
internal sealed record SessionPlan(string? Step, NodeOptions Options, SessionWork Work)
{
    /// <summary>
    /// Whether the step only serves another one, as a fold does. Its end is not logged, and its updates are not stored.
    /// </summary>
    public bool IsAuxiliary { get; init; }

    /// <summary>Completes when the step is over; null if only the session can learn that.</summary>
    public Task? Over { get; init; }

    /// <summary>Whether this process has served a run before, so that another model is no mistake in its settings.</summary>
    public bool HasServed { get; init; }

    /// <summary>Whether a standing session ends when the leader asks for the sites' scores.</summary>
    public bool EndsForScores { get; init; }

    /// <summary>Whether the trainer has its untrained tensors already, so that the node never downloads them.</summary>
    public bool HasOwnBase { get; init; }

    public NodeTask? Task => (Work as SessionWork.Updates)?.Task;

    /// <summary>Whether the rounds train the run's own model.</summary>
    public bool Trains => Work is SessionWork.Training && !IsAuxiliary;
}

/// <summary>What a site computes in each round.</summary>
internal abstract record SessionWork
{
    private SessionWork()
    {
    }

    public abstract record Updates(NodeTask Task) : SessionWork;

    public sealed record Training(NodeTask Task) : Updates(Task);

    /// <summary>A sum is quick, so it waits for no training slot and is not stored.</summary>
    public sealed record Sum(NodeTask Task) : Updates(Task);

    public sealed record Queries(IQueryAnswerer Answerer, QuerySite Approved) : SessionWork
    {
        /// <summary>The examples that one answer reads, for <c>node.emulate</c>; null to answer at full speed.</summary>
        public long? Examples { get; init; }

        /// <summary>Whether a repeated answer costs the site nothing.</summary>
        public bool AreExact { get; init; }

        /// <summary>Whether there are so many short rounds that only some are logged.</summary>
        public bool AreMany { get; init; }
    }
}
