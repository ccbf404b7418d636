namespace FedActors.Sites.Steps;

/// <summary>Joins each accepted run of the queue with one task, on a node whose data need no schema.</summary>
internal sealed class StandingSession(RunGuard run)
{
    private readonly SiteServices _node = run.Node;

    /// <summary>Returns when a run needs its announced steps.</summary>
    public async Task RunAsync()
    {
        // Generated data never change, and a host program's trainer controls when its data are read.
        FederationOptions own = _node.Options.Federation;
        bool hasScript = !_node.Site.HasTrainer && own.Model.IsOfSiteCode;
        bool rereads = !_node.Site.HasTrainer && !own.DrawsUpdates && (own.Model.IsOfSiteCode || own.Data.IsOfFiles);
        NodeTask? task = _node.Prepared.Take();
        for (bool hasServed = false; task is not null; hasServed = true)
        {
            var gate = new EveryRunGate(run, rereads, hasScript ? own.Model : null) { Code = task.Code };
            var plan = new SessionPlan(Step: null, _node.Options, new SessionWork.Training(task))
            {
                HasServed = hasServed, EndsForScores = hasScript,
            };
            SiteScores? scores = await StepSessions.RunAsync(run, plan, new SessionTerms(gate) { ReportsEvaluation = true });

            // An open gate means that the leader asks for the masked sum of test scores.
            if (gate.NeedsOtherScript || (hasScript && !gate.Closed.IsCompleted) || run.Host.Stopping.IsCancellationRequested)
            {
                // From now on the script is started only after the site has accepted a run.
                (run.History.HasServed, run.History.Evaluated) = (hasServed || gate.Part is not null, (gate.Part, scores));
                return;
            }

            task = await TryPrepareAsync();
        }
    }

    /// <summary>Returns null after a failure. The announced steps then prepare a task for each run, or decline it.</summary>
    private async Task<NodeTask?> TryPrepareAsync()
    {
        try
        {
            return await _node.Tasks.CreateAsync(_node.Options);
        }
        catch (MalformedInputException) when (!run.Host.EndsNode)
        {
            return null;
        }
    }
}
