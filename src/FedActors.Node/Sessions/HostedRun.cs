namespace FedActors.Node.Sessions;

/// <summary>The run that a <see cref="NodeHost"/> takes part in.</summary>
/// <param name="Name">Null for whichever runs are led, one after the other.</param>
internal sealed record HostedRun(string? Name)
{
    /// <summary>What its updates are if it adds up statistics; null if it trains.</summary>
    public SumRelease? Sum { get; init; }

    /// <summary>What the site has approved of a computation, and what answers its queries; null if the run has none.</summary>
    public (QuerySite Approved, IQueryAnswerer Answerer)? Queries { get; init; }

    /// <summary>Completes when the run is over, if somebody else may find that out first.</summary>
    public Task? Over { get; init; }

    /// <summary>Tells the seeds that the run's model has been evaluated here.</summary>
    public Func<Task>? ReportEvaluated { get; init; }

    /// <summary>
    /// Whether a host for any run ends when the seeds ask for the masked sum of test scores, so that the node can join it.
    /// </summary>
    public bool EndsForScores { get; init; }

    /// <summary>Whether this process has taken part in a run before.</summary>
    public bool HasServed { get; init; }

    /// <summary>Whether it is a step of cross-validation. Its models are not evaluated on test rows, nor its updates kept.</summary>
    public bool IsOfFolds => Name is not null && ValidationRuns.Of(Name) is not null;

    /// <summary>Whether it is the run itself, and neither a sum of statistics nor a rehearsal.</summary>
    public bool Trains => Sum is null && Over is null;
}
