namespace FedActors.Node.Lanes;

/// <summary>
/// Drives a node's participation in the run queue and in all concurrent runs, and decides when the node exits. The run queue is
/// processed on the caller's thread.
/// </summary>
internal sealed class NodeLanes(NodeContext node)
{
    private static readonly TimeSpan LeaveMax = TimeSpan.FromSeconds(1);

    /// <param name="prepared">The task for the first queued run, if it could be prepared without knowing the run.</param>
    public HostExit Run(NodeTask? prepared)
    {
        Task announced;
        using (var concurrent = new ConcurrentLanes(node))
        {
            announced = node.Process.Requested.ContinueWith(_ => Announce(concurrent), TaskScheduler.Default);
            concurrent.Begin();
            (string reason, HostExit exit) = FollowQueue(prepared, concurrent);
            if (exit == HostExit.Done && !node.Process.IsRequested)
            {
                concurrent.WaitForAll();
            }

            node.Process.Ask(reason, exit);
            announced.Wait();
        }

        node.Exit.LeaveCluster(LeaveMax);
        node.Log.Event(LogLevel.Information, "stopped", "stopped");
        return node.Process.Wait().Exit;
    }

    private void Announce(ConcurrentLanes concurrent)
    {
        (string reason, HostExit exit) = node.Process.Wait();
        LogLevel level = exit == HostExit.Done ? LogLevel.Information : LogLevel.Error;
        node.Log.Event(level, "stopping", $"stopping: {reason}", ("reason", reason));
        concurrent.Stop();
    }

    /// <summary>
    /// Takes part in the queued runs. A failure stops the node if it has no concurrent runs; otherwise the node retries.
    /// </summary>
    private (string Reason, HostExit Exit) FollowQueue(NodeTask? prepared, ConcurrentLanes concurrent)
    {
        for (bool isFirst = true; ; isFirst = false)
        {
            string reason;
            try
            {
                (reason, HostExit exit) = FollowQueueOnce(isFirst ? prepared : null, hasServed: !isFirst);
                if (exit == HostExit.Done || !ServesOthers(concurrent))
                {
                    return (reason, exit);
                }
            }
            catch (Exception error) when (error is not ProblemException)
            {
                if (!ServesOthers(concurrent))
                {
                    throw;
                }

                reason = HostFailure.MessageOf(error);
            }

            LaneFailure.LogAndRest(node, reason, node.Process.Token);
            if (node.Process.IsRequested)
            {
                return node.Process.Wait();
            }
        }
    }

    private (string Reason, HostExit Exit) FollowQueueOnce(NodeTask? prepared, bool hasServed)
    {
        using var stop = new StopRequest();
        using CancellationTokenRegistration link = node.Process.Token.Register(() => stop.Ask(
            "the node is stopping", HostExit.Done));
        using var admission = new RunAdmission(node.Site, node.Lane.Name, node.Log, TimeProvider.System);
        NodeContext queue = node with { Stop = stop };
        _ = prepared is null ? new RunFollower(queue, admission, hasServed).Run()
            : SessionFollower.Run(queue, admission, prepared);
        return stop.Wait();
    }

    private bool ServesOthers(ConcurrentLanes concurrent)
    {
        if (!concurrent.HasFoundRuns)
        {
            concurrent.Refresh();
        }

        return concurrent.HasFoundRuns && !node.Process.IsRequested;
    }
}
