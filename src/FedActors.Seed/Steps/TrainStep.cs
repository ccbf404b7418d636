using System.Runtime.ExceptionServices;
using FedActors.Learning.Models;

namespace FedActors.Seed.Steps;

/// <summary>
/// Leads the run's rounds until it ends. An aggregator that crashes is started again, and resumes from the journal.
/// </summary>
/// <param name="above">The parent federation, if this one is a region.</param>
/// <param name="brief">What nodes are told, if the run's own options do not say it.</param>
internal sealed class TrainStep(RunAbove? above = null, RunBrief? brief = null) : IRunStep
{
    private static readonly TimeSpan RestartMin = TimeSpan.FromSeconds(1), RestartMax = TimeSpan.FromSeconds(30);

    private TimeSpan _restartAfter = RestartMin;

    public async Task RunAsync(RunScope run, CancellationToken cancellation)
    {
        FederationOptions options = run.Options;
        options = run.Columns is { } agreed ? options with { Data = options.Data with { AgreedSchema = agreed.Schema } }
            : options;

        // Nodes read their rows while this seed opens the run.
        run.CloseSessions(Lane.NotYet("the run begins at this moment"));
        run.Brief(brief ?? new RunBrief(run.Name, RunStage.Train)
        {
            Schema = run.Columns is null ? options.Data.Schema : run.Columns.Schema,
            IsUnscaled = run.Columns?.IsUnscaled == true,
            Model = ModelTerms.Of(options.Model),
            Rounds = options.Run.RoundsMax,
            Settings = ChangedSettings.ForRegions(options),
        });
        SeedTask task = (run.Columns is null ? run.Plan.Task : null) ?? FederatedTaskFactory.CreateForSeed(options);
        if (Approximation.Of(FederatedTaskFactory.CardOf(options)) is { } notice)
        {
            run.Log.Event(LogLevel.Information, "approximate", notice);
        }

        while (run.End is null)
        {
            try
            {
                run.IsTraining = true;
                RunEnd end = await LeadAsync(run, Observed(run, run.Aggregator.OptionsFor(options, task)), cancellation);
                run.ReportEnd(end with { Detail = run.Lane.WithNames(end.Detail) });
            }
            catch (Exception error) when (error is not (StoreException or RunAbandonedException)
                && !cancellation.IsCancellationRequested)
            {
                run.IsTraining = false;
                await RecoverAsync(run, error, cancellation);
            }
        }
    }

    private async Task<RunEnd> LeadAsync(RunScope run, AggregatorHostOptions options, CancellationToken cancellation)
    {
        if (above is null)
        {
            return await run.Aggregator.Start(options).Result.WaitAsync(cancellation);
        }

        // A brief does not name the tensors, so only the link to the parent finds that they differ.
        var bridge = new RegionBridge();
        AggregatorHost host = run.Aggregator.Start(options with { Above = bridge, Asking = run.Plan.Asking });
        await using RegionLink link = above.Join(
            options.Federation, options.Task, host.Actor, bridge, misfit => host.Fail(new RunAbandonedException(misfit)));
        return await host.Result.WaitAsync(cancellation);
    }

    /// <summary>Passes the aggregator's events to status, log and exporters.</summary>
    private AggregatorHostOptions Observed(RunScope run, AggregatorHostOptions options)
    {
        (Lane lane, RunProgress progress) = (run.Lane, run.Lane.Progress);
        var lines = new RunLines(run.Log, lane.NameOf, run.Options.Run.RoundsMax);
        return options with
        {
            Quorum = run.Quorum.ForAggregator,
            Corrected = before => run.Log.Event(LogLevel.Warning, "corrected",
                $"the run has no committed round yet and takes this seed's settings; it had {before}", ("before", before)),
            Opened = (_, last, wish) =>
            {
                run.ShowStored(last, wish);
                if (last is not null)
                {
                    run.Log.Event(LogLevel.Information, "resumed",
                        $"the run goes on after round {last.Round}, model {last.NextModel.Short}",
                        ("round", last.Round.Value), ("model", last.NextModel.ToString()));
                }
            },
            Observe = (now, happened) =>
            {
                happened = happened is RunEvent.RoundFailed failed ? failed with { Reason = lane.WithNames(failed.Reason) }
                    : happened;
                _restartAfter = happened is RunEvent.RoundCommitted ? RestartMin : _restartAfter;
                progress.Hear(happened);
                lines.Observe(now, happened);
                above?.Hear(happened);
                progress.Exports.Observe(now, happened);
                if (progress.OpenlySampledRun is { } name)
                {
                    progress.Sites.Hear(name, now, happened);
                }
            },
        };
    }

    /// <summary>Returns when the aggregator may be started again; throws if that would not help.</summary>
    private async Task RecoverAsync(RunScope run, Exception cause, CancellationToken cancellation)
    {
        string bug = cause is InvariantBrokenException ? " This is a bug of the program." : "";
        run.Log.Event(LogLevel.Error, "aggregator-failed",
            $"the aggregator of epoch {run.Term.Epoch} has ended: {cause.Message}{bug}",
            ("epoch", run.Term.Epoch.Value), ("reason", cause.Message));
        if (IsFaultOfThisSeed(run, cause) && run.Term.Runs.Count == 1)
        {
            // Another seed may be able to lead the run, and there is no other run that a change of leader would disturb.
            await run.Term.ResignAsync(cause.Message);
        }

        if (cause is MalformedInputException)
        {
            ExceptionDispatchInfo.Throw(cause);
        }

        run.CloseSessions(Lane.NotYet("the run's aggregator starts again", retryMilliseconds: 500));
        await run.Aggregator.StopAsync(cause.Message);
        run.Wait(new RunNotice.AggregatorRestarts(cause.Message));
        await Task.Delay(_restartAfter, cancellation);
        _restartAfter = _restartAfter * 2 < RestartMax ? _restartAfter * 2 : RestartMax;
    }

    /// <summary>This seed lacks the memory, or its file has other settings than the run began with.</summary>
    private static bool IsFaultOfThisSeed(RunScope run, Exception cause) => cause is OutOfMemoryException
        || (cause is MalformedInputException && run.Options.Run.StartedBy is null
            && run.Store.Runs.Find(run.Name) is { } known && known.Configuration != run.Options.Configuration);
}
