using System.Runtime.ExceptionServices;
using FedActors.Learning.Models;

namespace FedActors.Seed.Steps;

/// <summary>Leads the rounds that train the run's model.</summary>
/// <param name="above">The parent federation, if this federation is a region.</param>
/// <param name="brief">The description of this step for nodes, if it cannot be derived from the run's own options.</param>
internal sealed class TrainStep(RunAbove? above = null, RunBrief? brief = null) : IRunStep
{
    /// <summary>Returns the run's options with the schema that its sites agreed on.</summary>
    public static FederationOptions OptionsOf(RunScope run) =>
        run.Columns is { } agreed ? run.Options with { Data = run.Options.Data with { AgreedSchema = agreed.Schema } } : run.Options;

    /// <summary>Returns the step announcement that nodes need in order to train with these options.</summary>
    public static RunBrief BriefOf(RunScope run, FederationOptions options) => new(options.Name, RunStage.Train)
    {
        Schema = run.Columns is null ? options.Data.Schema : run.Columns.Schema,
        IsUnscaled = run.Columns?.IsUnscaled == true,
        Model = ModelTerms.Of(options.Model),
        Rounds = options.Run.RoundsMax,
        Settings = ChangedSettings.ForRegions(options),
    };

    public async Task RunAsync(RunScope run, CancellationToken cancellation)
    {
        var growth = new ModelGrowth(run);
        FederationOptions options = growth.Options;
        run.Term.WhileLeading(() => run.Lane.Tables.Newcomers = above is null ? growth : null);

        // Announce the training step first, so that nodes load their rows while this seed node opens the run.
        run.CloseSessions(Lane.NotYet("the run is starting"));
        run.Brief(brief ?? growth.CreateBrief());
        SeedTask task = (run.Columns is null ? run.Plan.Task : null) ?? SeedTask.Create(options);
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

        var code = new CodeLog(run);
        RunMeasurement? measurement = run.Progress.OpenlySampledRun is null ? null : new(run, task.Shape.Dimension);
        Task<RunEnd?> LeadUntilGrowthAsync()
        {
            var lines = new RunLines(run.Log, run.Lane.NameOf, run.Options.Run.RoundsMax)
            {
                ExplainOverdue = run.Progress.Meter is { } meter ? meter.ExplainOverdue : null,
            };
            AggregatorHostOptions observed = MainRounds.Observed(run, run.Aggregator.OptionsFor(options, task), (now, happened) =>
            {
                lines.Observe(now, happened);
                measurement?.Hear(now, happened);
                if (happened is RunEvent.RoundCommitted committed)
                {
                    run.Progress.Rounds.Follow(committed.Record);
                    growth.Follow(committed.Record);
                }

                code.Hear(happened);
                above?.Hear(happened);
            });
            return LeadAsync(run, observed, growth, cancellation);
        }

        Task rounds = MainRounds.LeadAsync(run, async () =>
        {
            RunEnd? end;
            while ((end = await LeadUntilGrowthAsync()) is null)
            {
                options = growth.Options;
                run.Brief(growth.CreateBrief());
                task = SeedTask.Create(options);
            }

            return end;
        }, cancellation);
        await (measurement?.FollowAsync(rounds, cancellation) ?? rounds);
        code.Save();
    }

    private async Task<RunEnd?> LeadAsync(
        RunScope run, AggregatorHostOptions options, ModelGrowth growth, CancellationToken cancellation)
    {
        if (above is null)
        {
            options = options with { Asking = rounds => rounds with { BeginsInShifts = run.FirstShift is not null } };
            return await growth.AwaitEndAsync(run.Aggregator.Start(options, growth.RefuseOutdated), cancellation);
        }

        // The parent's run announcement does not list the tensors, so a model mismatch is detected only after connecting to the
        // parent.
        var bridge = new RegionBridge();
        AggregatorHost host = run.Aggregator.Start(options with { Above = bridge, Asking = run.Plan.Asking });
        await using RegionLink link = above.Join(
            options.Federation, options.Task, host.Actor, bridge, misfit => host.Fail(new RunAbandonedException(misfit)));
        return await host.Result.WaitAsync(cancellation);
    }
}
