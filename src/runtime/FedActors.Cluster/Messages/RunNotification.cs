namespace FedActors.Cluster.Messages;

/// <summary>A run event that is delivered to the actors that have sent <see cref="SubscribeToRuns"/>.</summary>
/// <param name="Run">The run's name.</param>
[JsonDerivedType(typeof(RoundStarted), "started")]
[JsonDerivedType(typeof(SiteStraggled), "straggled")]
[JsonDerivedType(typeof(SiteDroppedOut), "dropped-out")]
[JsonDerivedType(typeof(RoundFailed), "failed")]
[JsonDerivedType(typeof(ModelCommitted), "committed")]
[JsonDerivedType(typeof(RunEnded), "ended")]
public abstract record RunNotification(string Run);

/// <summary>The aggregator has broadcast a round's task.</summary>
/// <param name="Round">The round, counted from 1.</param>
public sealed record RoundStarted(string Run, int Round) : RunNotification(Run);

/// <summary>A site was still working on its task when the round closed.</summary>
/// <param name="Round">The round, counted from 1.</param>
/// <param name="Site">
/// The site's name. Null if the subscriber is on another site's node, or if the run's sampling is secret.
/// </param>
public sealed record SiteStraggled(string Run, int Round, string? Site) : RunNotification(Run);

/// <summary>A site disconnected, left or declined before it delivered its update.</summary>
/// <param name="Round">The round, counted from 1.</param>
/// <param name="Site">
/// The site's name. Null if the subscriber is on another site's node, or if the run's sampling is secret.
/// </param>
public sealed record SiteDroppedOut(string Run, int Round, string? Site) : RunNotification(Run);

/// <summary>
/// An attempt at a round has failed, for example because the quorum was not reached. The aggregator retries the round or ends
/// the run.
/// </summary>
/// <param name="Round">The round, counted from 1.</param>
public sealed record RoundFailed(string Run, int Round) : RunNotification(Run);

/// <summary>
/// A round was committed to the journal. A subscription reports each round once and in order, even across a failover.
/// </summary>
/// <param name="Round">The round, counted from 1.</param>
/// <param name="Model">The SHA-256 of the new model, in hexadecimal.</param>
public sealed record ModelCommitted(string Run, int Round, string Model) : RunNotification(Run);

/// <summary>The run has ended. This event follows the run's last <see cref="ModelCommitted"/>.</summary>
/// <param name="Committed">The last committed round.</param>
/// <param name="HasFailed">Whether the run failed. <c>fedactors status</c> shows the reason.</param>
public sealed record RunEnded(string Run, int Committed, bool HasFailed) : RunNotification(Run);

/// <summary>This node's client has begun to train for a round.</summary>
/// <param name="Round">The round, counted from 1.</param>
public sealed record TrainingStarted(string Run, int Round) : RunNotification(Run);

/// <summary>This node's client has finished the task of a round.</summary>
/// <param name="Round">The round, counted from 1.</param>
/// <param name="IsCounted">Whether the aggregator counted the client's update.</param>
/// <param name="Detail">A human-readable description of the outcome.</param>
public sealed record TaskEnded(string Run, int Round, bool IsCounted, string Detail) : RunNotification(Run);
