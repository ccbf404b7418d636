namespace FedActors.Cluster.Messages;

/// <summary>The state of the queue's present run.</summary>
/// <param name="Run">Its name.</param>
/// <param name="Phase">What it does: waiting, collecting, closing, paused or ended.</param>
/// <param name="Committed">The last committed round; 0 before the first.</param>
/// <param name="Round">The round that is on; null where none is.</param>
/// <param name="RoundsMax">With which round it ends.</param>
/// <param name="Seed">The name of the seed where the aggregator is.</param>
public sealed record RunState(string Run, string Phase, int Committed, int? Round, int RoundsMax, string Seed);

/// <summary>Asks for the <see cref="RunState"/> of the queue's present run. <see cref="ListRuns"/> also has the concurrent runs.</summary>
public sealed record GetRunState;
