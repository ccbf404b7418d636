namespace FedActors.Node.Lanes;

/// <summary>
/// Takes part in the queued runs on a node whose data need no schema. The node joins each run that the site accepts.
/// </summary>
internal static class SessionFollower
{
    /// <param name="first">The task for the first run.</param>
    public static HostExit Run(NodeContext node, NodeTask first)
    {
        // Generated data never change, and a host program's trainer controls when its data are read.
        FederationOptions own = node.Options.Federation;
        bool hasScript = node.Trainer is null && own.Model.IsOfSiteCode;
        bool rereads = node.Trainer is null && !own.DrawsUpdates && (own.Model.IsOfSiteCode || own.Data.IsOfFiles);
        for (NodeTask task = first; ;)
        {
            var run = new HostedRun(null) { HasServed = !ReferenceEquals(task, first), EndsForScores = hasScript };
            var gate = new EveryRunGate(node.Admission, node.Exit, rereads, node.StopIfWanted, hasScript ? own.Model : null)
            {
                Code = task.Code,
            };
            (HostExit? end, SiteScores? scores) = NodeHost.RunOnce(node, task, gate, run);
            if (end is { } exit)
            {
                return exit;
            }

            // Switch to RunFollower if the script must restart or if the session gate is still open. An open gate means that
            // the seed nodes are requesting the masked sum of test scores.
            if (gate.NeedsOtherScript || (hasScript && !gate.Closed.IsCompleted))
            {
                // From now on the script is started only after the site has accepted a run.
                bool hasServed = run.HasServed || gate.Part is not null;
                return new RunFollower(node, hasServed, (gate.Part, scores)).Run();
            }

            try
            {
                task = node.TaskFor(node.Options);
            }
            catch (MalformedInputException) when (!node.EndsNode)
            {
                // RunFollower prepares the task for each run, and declines the run if that fails.
                return new RunFollower(node).Run();
            }
        }
    }
}
