using System.Runtime.ExceptionServices;

namespace FedActors.Seed.Steps;

/// <summary>Leads a run's rounds until it ends. A crashed aggregator is restarted and resumes from the journal.</summary>
internal sealed class SupervisedRounds(RunScope run)
{
    private static readonly TimeSpan RestartMin = TimeSpan.FromSeconds(1), RestartMax = TimeSpan.FromSeconds(30);

    private TimeSpan _restartAfter = RestartMin;

    /// <param name="lead">Starts an aggregator and waits for it to finish.</param>
    public async Task RunAsync(Func<Task<RunEnd>> lead, CancellationToken cancellation)
    {
        while (run.End is null)
        {
            try
            {
                run.IsTraining = true;
                RunEnd end = await lead();
                run.ReportEnd(end with { Detail = run.Lane.WithNames(end.Detail) });
            }
            catch (Exception error) when (error is not (StoreException or RunAbandonedException)
                && !cancellation.IsCancellationRequested)
            {
                run.IsTraining = false;
                await RecoverAsync(error, cancellation);
            }
        }
    }

    /// <summary>Forwards the aggregator's events to the status, the log and the exporters.</summary>
    /// <param name="log">Logs an event.</param>
    public AggregatorHostOptions Observed(AggregatorHostOptions options, Action<Instant, RunEvent> log)
    {
        (Lane lane, RunProgress progress) = (run.Lane, run.Lane.Progress);
        return options with
        {
            Corrected = before => run.Log.Event(LogLevel.Warning, "corrected",
                "the run has no committed round yet, so its settings are replaced by this seed node's; previous settings: "
                + $"{before}", ("before", before)),
            Opened = (_, last, wish) =>
            {
                run.ShowStored(last, wish);
                if (last is not null)
                {
                    run.Log.Event(LogLevel.Information, "resumed",
                        $"the run resumes after round {last.Round}, model {last.NextModel.Short}",
                        ("round", last.Round.Value), ("model", last.NextModel.ToString()));
                }
            },
            Observe = (now, happened) =>
            {
                happened = happened is RunEvent.RoundFailed failed ? failed with { Reason = lane.WithNames(failed.Reason) }
                    : happened;
                _restartAfter = happened is RunEvent.RoundCommitted ? RestartMin : _restartAfter;
                progress.Hear(happened);
                log(now, happened);
                progress.Exports.Observe(now, happened);
                if (progress.OpenlySampledRun is { } name)
                {
                    progress.Sites.Hear(name, now, happened);
                }
            },
        };
    }

    /// <summary>Waits until the aggregator may be restarted, or throws if a restart would not help.</summary>
    private async Task RecoverAsync(Exception cause, CancellationToken cancellation)
    {
        string bug = cause is InvariantBrokenException ? " This is a bug in FedActors." : "";
        run.Log.Event(LogLevel.Error, "aggregator-failed",
            $"the aggregator of epoch {run.Term.Epoch} failed: {cause.Message}{bug}",
            ("epoch", run.Term.Epoch.Value), ("reason", cause.Message));
        if (IsFaultOfThisSeed(cause) && run.Term.Runs.Count == 1)
        {
            // Give up leadership: another seed node may be able to lead the run, and a failover would disturb no other run.
            await run.Term.ResignAsync(cause.Message);
        }

        if (cause is MalformedInputException)
        {
            ExceptionDispatchInfo.Throw(cause);
        }

        run.CloseSessions(Lane.NotYet("the run's aggregator is restarting", retryMilliseconds: 500));
        await run.Aggregator.StopAsync(cause.Message);
        run.Wait(new RunNotice.AggregatorRestarts(cause.Message));
        await Task.Delay(_restartAfter, cancellation);
        _restartAfter = _restartAfter * 2 < RestartMax ? _restartAfter * 2 : RestartMax;
    }

    /// <summary>
    /// Whether the failure is specific to this seed node: it is out of memory, or its configuration file differs from the
    /// settings that the run began with.
    /// </summary>
    private bool IsFaultOfThisSeed(Exception cause) => cause is OutOfMemoryException
        || (cause is MalformedInputException && run.Options.Run.StartedBy is null
            && run.Store.Runs.Find(run.Name) is { } known && known.Configuration != run.Options.Configuration);
}
