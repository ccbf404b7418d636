namespace FedActors.Node.Sessions;

/// <summary>The run that a <see cref="NodeHost"/> takes part in.</summary>
/// <param name="Name">The run's name; null to join each successive run.</param>
internal sealed record HostedRun(string? Name)
{
    /// <summary>Describes the updates if the run sums statistics; null for training.</summary>
    public SumRelease? Sum { get; init; }

    /// <summary>The approved terms of a computation and the answerer for its queries; null if the run has no queries.</summary>
    public (QuerySite Approved, IQueryAnswerer Answerer)? Queries { get; init; }

    /// <summary>
    /// Completes when the run is over. Set this property if another component can detect the end of the run before the session
    /// does.
    /// </summary>
    public Task? Over { get; init; }

    /// <summary>Called when the run has ended, before the last evaluation.</summary>
    public Action? Ending { get; init; }

    /// <summary>Replaces the site's refusal if its model does not fit the run.</summary>
    public Func<RunRefusal, RunRefusal>? Misfit { get; init; }

    /// <summary>Notifies the seed nodes that this site has evaluated the run's model.</summary>
    public Func<Task>? ReportEvaluated { get; init; }

    /// <summary>
    /// Whether a <c>NodeHost</c> without a run name stops when the seed nodes request the masked sum of test scores, so that
    /// the node can contribute to that sum.
    /// </summary>
    public bool EndsForScores { get; init; }

    /// <summary>Whether the run has so many short rounds that only some rounds are logged.</summary>
    public bool HasManyRounds { get; init; }

    /// <summary>Whether the step answers exact queries, which cost nothing if they are repeated.</summary>
    public bool IsExactStudy { get; init; }

    /// <summary>Whether this process has taken part in a run before.</summary>
    public bool HasServed { get; init; }

    /// <summary>
    /// Whether this is a cross-validation step. Its models are not evaluated on the test rows, and its updates are not
    /// persisted.
    /// </summary>
    public bool IsOfFolds { get; init; }

    /// <summary>Whether this is the training run itself, and not a sum of statistics.</summary>
    public bool Trains => Sum is null && Over is null;
}
