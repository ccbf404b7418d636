namespace FedActors.Cluster.Messages;

/// <summary>The state of the current run in the run queue.</summary>
/// <param name="Run">The run's name.</param>
/// <param name="Phase">One of waiting, collecting, closing, paused or ended.</param>
/// <param name="Committed">The last committed round; 0 before the first.</param>
/// <param name="Round">The round in progress; null if there is none.</param>
/// <param name="RoundsMax">The maximum number of rounds.</param>
/// <param name="Seed">The name of the seed node that hosts the aggregator.</param>
public sealed record RunState(string Run, string Phase, int Committed, int? Round, int RoundsMax, string Seed);

/// <summary>
/// Requests the <see cref="RunState"/> of the current run in the run queue. Use <see cref="ListRuns"/> to include concurrent
/// runs.
/// </summary>
public sealed record GetRunState;
