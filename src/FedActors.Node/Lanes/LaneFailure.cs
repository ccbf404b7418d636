namespace FedActors.Node.Lanes;

/// <summary>Handles a failure in one run that does not stop the node.</summary>
internal static class LaneFailure
{
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(10);

    /// <summary>Logs the failure and waits until the run may be retried or the node stops.</summary>
    public static void LogAndRest(NodeContext node, string reason, CancellationToken stopping)
    {
        node.Log.Event(LogLevel.Error, "run-trouble",
            $"this node has left {(node.Lane.IsQueue ? "the run queue's current" : "the")} run: {reason.TrimEnd('.')}. The node "
            + $"will try again in {Rest.TotalSeconds} s; its other runs are not affected", ("reason", reason));
        stopping.WaitHandle.WaitOne(Rest);
    }
}
