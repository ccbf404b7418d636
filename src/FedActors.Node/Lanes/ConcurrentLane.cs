namespace FedActors.Node.Lanes;

/// <summary>
/// A node's participation in one concurrent run, from creating the run's directory to removing it. Failures do not affect other
/// runs.
/// </summary>
internal sealed class ConcurrentLane
{
    private readonly NodeContext _node;

    /// <param name="queue">The context of the run queue, which supplies the node's shared state.</param>
    public ConcurrentLane(NodeContext queue, string run)
    {
        ILogger log = queue.Log.ForRun(run);
        _node = queue with
        {
            Options = queue.Options with { ExitWhenRunEnds = true },
            Lane = queue.Lane with { Name = run }, Log = log, Stop = new StopRequest(), Exit = queue.Exit.ForLane(run, log),
        };
    }

    /// <summary>
    /// Takes part in the run until it ends or the node stops. On failure, the method returns after a short delay.
    /// </summary>
    /// <param name="closing">Cancelled when the node stops. The node then leaves the run and keeps the run's files.</param>
    public void Follow(CancellationToken closing)
    {
        using CancellationTokenRegistration link = closing.Register(() => _node.Stop.Ask("the node is stopping", HostExit.Done));
        (string reason, HostExit exit) = TakePart();
        _node.Training.Forget(_node.Lane.Name);
        if (exit != HostExit.Done)
        {
            LaneFailure.LogAndRest(_node, reason, closing);
        }
        else if (!closing.IsCancellationRequested)
        {
            Close(reason);
        }
    }

    /// <summary>
    /// Removes the files that an earlier process left for this run, if the seed nodes report that the run has ended.
    /// </summary>
    public async Task CloseIfEndedAsync(CancellationToken cancellation)
    {
        if (await _node.Exit.AskAsync(-1, cancellation) is { Stage: RunStage.Ended } ended)
        {
            Close(ended.Detail ?? "the run has ended");
        }
    }

    private (string Reason, HostExit Exit) TakePart()
    {
        try
        {
            using var admission = new RunAdmission(_node.Site, _node.Lane.Name, _node.Log, TimeProvider.System);
            _node.Lane.CreateDirectory();
            new RunFollower(_node, admission, hasServed: true).Run();
            return _node.Stop.Wait();
        }
        catch (Exception error)
        {
            return (HostFailure.MessageOf(error), HostExit.Failed);
        }
    }

    private void Close(string end)
    {
        try
        {
            _node.Site.Approvals.ClearCurrent(_node.Lane.Name);
            _node.Lane.DeleteDirectory(keepsMemory: end.Contains(RunNotice.Ended.FailureForSites, StringComparison.Ordinal));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            _node.Log.Event(LogLevel.Warning, "not-tidied", "files of the ended run could not be removed from node.state: "
                + $"{error.Message}");
        }

        _node.Log.Event(LogLevel.Information, "run-ended", end, ("detail", end));
    }
}
