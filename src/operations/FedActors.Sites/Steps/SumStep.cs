namespace FedActors.Sites.Steps;

/// <summary>Contributes to the column statistics until the leader moves on to another step.</summary>
internal sealed class SumStep(RunGuard run) : BriefStep(run)
{
    /// <summary>Returns the options for a sum. The policy's rules on models and rounds apply only to training.</summary>
    public static NodeOptions ForSums(SiteRun part, string trainerKind, RunBrief step)
    {
        NodeOptions options = part.Options;
        SitePolicy? policy = options.Rules.Policy is { } own
            ? own with { Runs = [step.Run], Models = [], Dimensions = [], RoundsPerDay = null, ClipMax = null } : null;
        return options with
        {
            Federation = options.Federation with { TrainerKind = trainerKind },
            State = Path.Combine(options.State, trainerKind),
            ExitWhenRunEnds = false,
            Rules = options.Rules with { Policy = policy },
        };
    }

    protected override bool Handles(RunBrief brief) => brief.Stage == RunStage.Sum;

    protected override async Task<StepOutcome> RunAsync(RunBrief brief)
    {
        if (IsPrivate || !TableRelease.GivesSums(Part) || History.WithoutSums == Part)
        {
            return new StepOutcome.AwaitNext();
        }

        (NodeTask task, SumRelease release) = SiteExit.ColumnSums(Part, new SchemaDraft(brief.Schema!, brief.RowsUnit));
        using (IStepWatch watch = Run.Host.WatchSteps())
        {
            var plan = new SessionPlan(brief.Run, ForSums(Part, SumsRun.Kind, brief), new SessionWork.Sum(task))
            {
                Over = Task.WhenAny(watch.Superseded, release.Declined),
            };
            await RunSessionAsync(plan, release);
        }

        History.HasSummed = !release.Declined.IsCompleted;
        if (History.HasSummed || Stopping.IsCancellationRequested)
        {
            return new StepOutcome.AskNow();
        }

        // The leader stops waiting for the site's sums once its description offers none.
        History.WithoutSums = Part;
        return await DescribeStep.DescribeAsync(Run, brief);
    }
}
