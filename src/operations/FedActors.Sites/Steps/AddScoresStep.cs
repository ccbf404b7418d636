namespace FedActors.Sites.Steps;

/// <summary>Contributes to the masked sum of the final model's test scores.</summary>
internal sealed class AddScoresStep(RunGuard run) : BriefStep(run)
{
    protected override bool Handles(RunBrief brief) => brief.Stage == RunStage.AddScores;

    protected override async Task<StepOutcome> RunAsync(RunBrief brief)
    {
        Run.LogDetail(brief);
        if (History.FindEvaluation(brief) is not ({ IsAccepted: true } part, { } found))
        {
            return new StepOutcome.AwaitNext();
        }

        SiteScores scores = brief.IsOfMetricsOnly ? found with { Counts = null } : found;
        if (brief.IsOfMetricsOnly ? scores.Metrics is null : scores.Counts is null)
        {
            return new StepOutcome.AwaitNext();
        }

        (NodeTask task, SumRelease release) = SiteExit.TestScores(part, scores, brief.HasFourthPowers);
        NodeOptions own = SumStep.ForSums(part, ScoresRun.Kind, brief) with { ExitWhenRunEnds = Node.Options.ExitWhenRunEnds };
        await RunSessionAsync(new SessionPlan(brief.Run, own, new SessionWork.Sum(task)), release, part);
        return new StepOutcome.AwaitNext();
    }
}
