using System.Text.Json.Nodes;

namespace FedActors.Runs.Remote;

/// <summary>Executes runs on a cluster. The caller owns the connection.</summary>
internal sealed class ClusterRunner(ClusterConnection cluster) : Runner
{
    private const int RunsSearched = 1000;

    /// <summary>Whether a run starts at once, beside the active runs. Otherwise it is queued.</summary>
    public bool IsConcurrent { get; init; }

    /// <summary>Keeps a Flower app's server if it had to start before the run; null if the caller will not run it.</summary>
    public ServerStarter? Server { get; init; }

    public override StartedClusterRun Start(RunJob job, CancellationToken cancellation = default)
    {
        if (job.Overrides is not { DataDirectory: null, Threads: null, Folder: null })
        {
            throw new UnsupportedByRunnerException(
                "on a cluster, each node has its own data and threads. Remove these overrides.");
        }

        FederationOptions run = new RunComposer(cluster, Server, cancellation).Compose(job);
        return FindLedRun(run, cancellation) ?? Submit(run, cancellation);
    }

    /// <summary>Packs the code of a run whose settings are complete, signs the run, and uploads and submits it.</summary>
    public StartedClusterRun Submit(FederationOptions run, CancellationToken cancellation = default)
    {
        cluster.Module.CheckSubmission(run);
        cluster.RequireUpgradedLeader();
        using var upload = new RunUpload(cluster, cancellation);
        FederationOptions prepared = upload.Prepare(run);
        FederationOptions signed = cluster.Signer.Sign(prepared, cluster);
        upload.Send(prepared);

        // A request that is cancelled halfway may still start a run, of which the caller would have no handle.
        cancellation.ThrowIfCancellationRequested();
        string settings = JsonNode.Parse(EffectiveConfiguration.Json(signed))!.ToJsonString();
        return new StartedClusterRun(cluster, Send(settings), run);
    }

    /// <summary>Returns a handle of a run that was started earlier.</summary>
    /// <param name="name">Null for the queue's current run, or for its newest run if it has no current one.</param>
    public ClusterRun Attach(string? name, CancellationToken cancellation = default) =>
        new(cluster, name ?? FindCurrentRun(cancellation));

    /// <summary>Returns the unfinished run of that name that an app's server must lead, if there is one.</summary>
    private StartedClusterRun? FindLedRun(FederationOptions run, CancellationToken cancellation)
    {
        if (!run.Run.IsLedByApp)
        {
            return null;
        }

        var filter = new RunFilter { Prefix = run.Name, Limit = RunsSearched };
        IReadOnlyList<RunRow> alike = cluster.Ask(client => client.RunsAsync(filter, cancellation));
        if (alike.FirstOrDefault(each => each.RunId == run.Name) is not { } row
            || cluster.Ask(client => client.StatusOfAsync(run.Name)) is { IsLedByApp: false } or { Phase: RunPhase.Ended })
        {
            return null;
        }

        cluster.Messages.Inform($"Run {run.Name} has already begun. It keeps its settings, and this command now leads it.");
        return new StartedClusterRun(cluster, row, run);
    }

    private RunRow Send(string settings) =>
        cluster.Ask(client => IsConcurrent ? client.StartNowAsync(settings) : client.StartAsync(settings));

    private string FindCurrentRun(CancellationToken cancellation)
    {
        SeedStatus status = cluster.Retry(cluster.LeaderStatus, cancellation);
        if (RunText.OthersUnderWay(status) is { } others)
        {
            cluster.Messages.Warn(others);
        }

        if (status.Run is { } current)
        {
            return current.RunId;
        }

        var filter = new RunFilter { Limit = RunsSearched };
        IReadOnlyList<RunRow> runs = cluster.AskPatiently(client => client.RunsAsync(filter, cancellation), cancellation);
        return runs.LastOrDefault(run => !run.IsConcurrent)?.RunId
            ?? throw new UsageException("the cluster has no run yet in its queue. Start one with `fedactors start FILE.conf`, or "
                + "name a concurrent run with --run.");
    }
}
