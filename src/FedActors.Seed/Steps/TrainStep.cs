using FedActors.Learning.Models;

namespace FedActors.Seed.Steps;

/// <summary>Leads the rounds that train the run's model.</summary>
internal class TrainStep(StepContext run) : IRunStep
{
    protected StepContext Run => run;

    /// <summary>The options of the next aggregator.</summary>
    protected virtual FederationOptions Options => run.Options;

    protected virtual Stage Stage => new Stage.Training(Options);

    public virtual async Task<RunEnd?> RunAsync(CancellationToken cancellation)
    {
        // Announce the training step first, so that nodes load their rows while this seed node opens the run.
        run.Sites.CloseSessions(Lane.NotYet("the run is starting"));
        run.Sites.Announce(Stage);
        SeedTask task = CreateTask();
        LogStart(Options);

        var code = new CodeLog(run);
        RunMeasurement? measurement = run.Progress.OpenlySampledRun is null ? null : new(run, task.Shape.Dimension);
        Task<RunEnd> rounds = MainRounds.LeadAsync(run, async () =>
        {
            RunEnd? end;
            while ((end = await LeadAsync(Observe(task, code, measurement), cancellation)) is null)
            {
                run.Sites.Announce(Stage);
                task = CreateTask();
            }

            return end;
        }, cancellation);
        RunEnd ended = await (measurement?.FollowAsync(rounds, cancellation) ?? rounds);
        code.Save();
        return ended;
    }

    protected virtual SeedTask CreateTask() => run.Plan.Task ?? SeedTask.Create(Options);

    /// <summary>Starts an aggregator, and waits for the end of its rounds.</summary>
    /// <returns>Null if the model has changed, so that another aggregator must go on.</returns>
    protected virtual async Task<RunEnd?> LeadAsync(AggregatorHostOptions options, CancellationToken cancellation) =>
        await run.Rounds.Start(options).Result.WaitAsync(cancellation);

    /// <summary>Called on the aggregator's thread.</summary>
    protected virtual void Hear(RunEvent happened)
    {
    }

    private AggregatorHostOptions Observe(SeedTask task, CodeLog code, RunMeasurement? measurement)
    {
        var lines = new RunLines(run.Log, run.Sites.NameOf, run.Options.Run.RoundsMax)
        {
            ExplainOverdue = run.Progress.Meter is { } meter ? meter.ExplainOverdue : null,
        };
        return MainRounds.Observed(run, run.Rounds.OptionsFor(Options, task), (now, happened) =>
        {
            lines.Observe(now, happened);
            measurement?.Hear(now, happened);
            if (happened is RunEvent.RoundCommitted committed)
            {
                run.Progress.Rounds.Follow(committed.Record);
            }

            code.Hear(happened);
            Hear(happened);
        });
    }

    private void LogStart(FederationOptions options)
    {
        if (Approximation.Of(RunCard.Describe(options)) is { } notice)
        {
            run.Log.Event(LogLevel.Information, "approximate", notice);
        }

        if (Sha256Digest.ReadName(options.Model.Code?.Identity ?? "") is { } digest)
        {
            run.Log.Event(
                LogLevel.Information, "run-code", $"run {run.Name} trains with code {digest}", ("run", run.Name),
                ("code", $"{digest}"));
        }

        if (options.Run.Automatic is { } automatic)
        {
            run.Log.Event(LogLevel.Information, "validation", $"{automatic}", ("run", run.Name));
        }
    }
}

/// <summary>The only kind of run that the general runtime has: sites train the model that the run's settings describe.</summary>
internal class TrainingKind : IRunKind
{
    public bool Handles(FederationOptions run) => run is TrainingOptions;

    public virtual IReadOnlyList<RunStep> ListSteps(FederationOptions run) => [RunStep.Train];

    public virtual Func<RunStep, IRunStep> Open(StepContext run) => _ => new TrainStep(run);

    public RunDelivery Deliver(StepContext run, RunEnd end)
    {
        string rounds = end.Reason == RunEndReason.RoundsDone ? "" : $"{end.CommittedRounds} rounds are committed, ";
        return new RunDelivery(end.Model) { Clause = $"{rounds}model {end.Model}", Models = 1, IsEvaluatedBySites = true };
    }

    public virtual void Delete(FederationStore store, string run)
    {
    }
}
