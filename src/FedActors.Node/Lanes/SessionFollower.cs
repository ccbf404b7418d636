namespace FedActors.Node.Lanes;

/// <summary>The queue's lane at a node whose data need no schema: it stays in whichever run the site accepts.</summary>
internal static class SessionFollower
{
    /// <param name="first">The work for the first run.</param>
    public static HostExit Run(NodeContext node, RunAdmission admission, NodeTask first)
    {
        // Generated data do not change, and a program's own trainer reads when it likes.
        FederationOptions own = node.Options.Federation;
        bool hasScript = node.Trainer is null && own.Model.IsOfScript;
        bool rereads = node.Trainer is null && !own.DrawsUpdates && (own.Model.IsOfScript || own.Data.IsOfFiles);
        for (NodeTask task = first; ; task = node.TaskFor(node.Options))
        {
            var run = new HostedRun(null) { HasServed = !ReferenceEquals(task, first), EndsForScores = hasScript };
            var gate = new EveryRunGate(admission, node.Exit, rereads, node.StopIfWanted, hasScript ? own.Model : null);
            (HostExit? end, SiteScores? scores) = NodeHost.RunOnce(node, task, gate, run);
            if (end is { } exit)
            {
                return exit;
            }

            // An open gate means that the seeds want the masked sum of test scores.
            if (gate.NeedsOtherScript || (hasScript && !gate.Closed.IsCompleted))
            {
                // From now on the script is started only after the site has accepted a run.
                bool hasServed = run.HasServed || gate.Part is not null;
                return new RunFollower(node, admission, hasServed, (gate.Part, scores)).Run();
            }
        }
    }
}
