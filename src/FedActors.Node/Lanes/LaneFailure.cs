namespace FedActors.Node.Lanes;

/// <summary>What a lane does after a failure that does not end the node.</summary>
internal static class LaneFailure
{
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(10);

    /// <summary>Returns when the lane may be followed again, or the node stops.</summary>
    public static void LogAndRest(NodeContext node, string reason, CancellationToken stopping)
    {
        node.Log.Event(LogLevel.Error, "run-trouble",
            $"this node has left {(node.Lane.IsQueue ? "the queue's" : "the")} run: {reason.TrimEnd('.')}. "
            + $"It tries again in {Rest.TotalSeconds} s, and stays in its other runs", ("reason", reason));
        stopping.WaitHandle.WaitOne(Rest);
    }
}
