namespace FedActors.Seed.Steps;

/// <summary>Selects the steps of a run. To add a step, add a class to this folder and an entry here.</summary>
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
