namespace FedActors.Seed.Steps;

/// <summary>Which steps a run has. A new kind of step is a class in this folder and an entry here.</summary>
internal static class RunSteps
{
    public static IReadOnlyList<IRunStep> Of(PlannedRun run) =>
        run.End is { } end ? [new RecallEndStep(end), new ScoreStep()]
        : run.Options.SitesAgreeOnColumns ? [new WaitForTurnStep(), new DescribeStep(), new SumColumnsStep(), new TrainStep(), new ScoreStep()]
        : [new WaitForTurnStep(), new TrainStep(), new ScoreStep()];
}
