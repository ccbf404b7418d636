namespace FedActors.Cluster.Messages;

/// <summary>Requests the cluster's runs from the aggregator, which replies with a <see cref="RunList"/>.</summary>
public sealed record ListRuns;

/// <summary>The cluster's runs.</summary>
/// <param name="Runs">The runs, oldest first. If there are more than 500, the oldest finished runs are omitted.</param>
public sealed record RunList(IReadOnlyList<ListedRun> Runs);

/// <summary>An entry in a <see cref="RunList"/>.</summary>
/// <param name="Run">The run's name.</param>
/// <param name="Phase">One of queued, waiting, collecting, closing, paused, ended or failed.</param>
/// <param name="Committed">The last committed round; 0 before the first.</param>
public sealed record ListedRun(string Run, string Phase, int Committed)
{
    /// <summary>Whether the run's phase is ended or failed.</summary>
    [JsonIgnore]
    public bool HasEnded => HasFailed || Phase == "ended";

    internal bool HasFailed => Phase == "failed";
}
