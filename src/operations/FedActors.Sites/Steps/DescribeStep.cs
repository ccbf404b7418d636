namespace FedActors.Sites.Steps;

/// <summary>Describes the site's table to the leader, and waits for the other sites to do so.</summary>
internal sealed class DescribeStep(RunGuard run) : BriefStep(run)
{
    /// <param name="known">The version of the current step, to wait briefly for the next; -1 not to wait.</param>
    public static async Task<StepOutcome> DescribeAsync(RunGuard run, RunBrief brief, int known = -1)
    {
        (SiteRun part, StepHistory history) = (run.Part, run.History);
        TableRelease.RequireClasses(part);
        if (!part.HasOwnData && part.Data?.Private is null && !part.Rules.Metrics.Allows(SiteMetrics.Columns))
        {
            run.Log.Event(LogLevel.Warning, "columns", "node.policy.metrics does not allow disclosing column names, so this node "
                + "reads its table with the schema that the other sites agree on. Add \"columns\" to node.policy.metrics; also "
                + "add \"column-sums\" to contribute to the pooled means and standard deviations.");
        }

        bool isAskedAgain = history.Described == part && part.Description is not null;
        history.Described = part;
        bool withSums = history.WithoutSums != part;
        if (history.Exchange?.Run != part.Run)
        {
            SiteKit kit = run.Node.Kit;
            history.Exchange = new(part.Run, kit.Identity.Name, kit.Certificate, kit.Anchors.IdentifyNode);
        }

        Task<RunBrief?> request = run.Exit.DescribeAsync(part, brief, history.Exchange, withSums, known, run.Host.Stopping);
        return await AnswerAsync(request) with { MayHoldObjection = isAskedAgain };
    }

    protected override bool Handles(RunBrief brief) => brief.Stage is RunStage.Describe or RunStage.Wait;

    protected override async Task<StepOutcome> RunAsync(RunBrief brief)
    {
        // A new process describes its table even if it is told to wait. Seed nodes of earlier releases may hold the old one.
        bool isDescribed = History.Described == Part;
        if (brief.Stage == RunStage.Wait && isDescribed)
        {
            return new StepOutcome.AwaitNext();
        }

        // A first queued run does not wait here, because the node warms up instead.
        bool waits = !isDescribed && (History.HasServed || !Run.Host.Lane.IsQueue);
        return await DescribeAsync(Run, brief, waits ? brief.Version : -1);
    }
}
