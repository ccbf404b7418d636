namespace FedActors.Seed.Steps;

/// <summary>Which steps a run has. A new kind of step is a class in this folder and an entry here.</summary>
internal static class RunSteps
{
    public static IReadOnlyList<IRunStep> Of(PlannedRun run) => run switch
    {
        { Options.Study: not null, End: { } end } => [new RecallEndStep(end)],
        { Options.Study: not null } => [new RequireSettingsStep(), new FixCohortStep(), new ComputeStep()],
        { End: { } end } => [new RecallEndStep(end), new ScoreStep()],
        { Options.SitesAgreeOnColumns: true } =>
            [new WaitForTurnStep(), new DescribeStep(), new SumColumnsStep(), new ValidateStep(), new TrainStep(), new ScoreStep()],
        _ => [new WaitForTurnStep(), new ValidateStep(), new TrainStep(), new ScoreStep()],
    };
}
