namespace FedActors.Sites.Steps;

/// <summary>Tells the leader once whether the site has scores for the run's model.</summary>
internal sealed class JudgeStep(RunGuard run) : BriefStep(run)
{
    private int _reportedIn;

    protected override bool Handles(RunBrief brief) => brief.Stage == RunStage.Judge;

    protected override async Task<StepOutcome> RunAsync(RunBrief brief)
    {
        Run.LogDetail(brief);
        if (_reportedIn == brief.Version)
        {
            return new StepOutcome.AwaitNext();
        }

        _reportedIn = brief.Version;
        (SiteRun? part, SiteScores? scores) = History.FindEvaluation(brief);
        return await AnswerAsync(Run.Exit.ReportEvaluatedAsync(part, scores, Stopping));
    }
}
