namespace FedActors.Seed.Steps;

/// <summary>Leads a run's own rounds, as opposed to those of its sub-runs.</summary>
internal static class MainRounds
{
    /// <param name="lead">Starts an aggregator and waits for it to finish.</param>
    /// <exception cref="AggregatorCrashedException">The life cycle should restart the aggregator.</exception>
    public static async Task<RunEnd> LeadAsync(StepContext run, Func<Task<RunEnd>> lead, CancellationToken cancellation)
    {
        try
        {
            RunEnd end = await lead();
            return end with { Detail = run.Sites.WithNames(end.Detail) };
        }
        catch (Exception error) when (error is not (StoreException or RunAbandonedException) && !cancellation.IsCancellationRequested)
        {
            // Another seed node may have more memory or the right run file. Give way if a failover disturbs no other run.
            if (run.Lease.LeadsNoOtherRun && (error is OutOfMemoryException
                || (error is MalformedInputException && run.Record.Owner is null && BegunRun.Conflict(run.Store, run.Options) is not null)))
            {
                await run.Lease.ResignAsync(error.Message);
            }

            run.Lease.LogFailure(error.Message + (error is InvariantBrokenException ? " This is a bug in FedActors." : ""));
            if (error is MalformedInputException)
            {
                throw;
            }

            var notice = new RunNotice.AggregatorRestarts(error.Message);
            run.Sites.Wait(notice);
            throw new AggregatorCrashedException(notice.Cause);
        }
    }

    /// <summary>Forwards the aggregator's events to the status, the log and the exporters.</summary>
    public static AggregatorHostOptions Observed(StepContext run, AggregatorHostOptions options, Action<Instant, RunEvent> log)
    {
        (RunProgress progress, bool isHeld) = (run.Progress, false);
        return options with
        {
            IsSteered = true,
            IsMain = true,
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
                happened = happened is RunEvent.RoundFailed failed
                    ? failed with { Reason = run.Sites.WithNames(failed.Reason) } : happened;
                progress.Hear(happened);

                // The log has already said how long the run waits for a silent site.
                if (happened is RunEvent.Held held
                    && held.Sites.Where(site => !progress.IsSilent(site)).ToArray() is [_, ..] slow)
                {
                    string sites = progress.OpenlySampledRun is null
                        ? "some sites" : string.Join(", ", slow.Take(5).Select(run.Sites.NameOf));
                    var notice = new RunNotice.SlowSites(sites, held.Until - now);
                    progress.Note(notice);
                    run.Log.Event(LogLevel.Warning, "slow-sites", notice.Cause, ("run", run.Name), ("sites", sites));
                }

                // The scheduler also pauses the aggregator of a run that has no place, which is not an operator's pause.
                isHeld = happened is RunEvent.Paused ? run.Record.State is not LifecycleState.Paused : isHeld;

                // Only a selected site is awaited while it is silent, so these events would disclose a secret sample.
                bool isSecret = progress.OpenlySampledRun is null && happened is RunEvent.MemberSilent or RunEvent.MemberHeard;
                if (!isSecret && (!isHeld || happened is not (RunEvent.Paused or RunEvent.Resumed)))
                {
                    log(now, happened);
                }

                progress.Exports.Observe(now, happened);
                if (progress.OpenlySampledRun is { } name)
                {
                    progress.Sites.Hear(name, now, happened);
                }
            },
        };
    }
}
