namespace FedActors.Seed.Tabular.Parents;

/// <summary>
/// Submits the parent federation's runs to a region's scheduler, one after another. A region does not request a
/// specific run: it joins the parent's queued run or, if the parent's queue is idle, the oldest concurrent run.
/// </summary>
internal sealed class RegionLane(LeaderTerm term, LifecycleHost host, Lane lane, RunAbove above, StopRequest stop)
{
    private static readonly TimeSpan RetryAfterFailure = TimeSpan.FromSeconds(1);

    private readonly SeedOptions _options = term.Seed.Options;
    private readonly FederationStore _store = term.Seed.Store;

    // Whether the nodes have been notified of a run's end. If not, they are sent the reason why the region is waiting.
    private bool _hasEndedRun;

    public async Task RunAsync()
    {
        try
        {
            RunScope last = await FollowAsync(LastLed());
            await last.WaitForEvaluationsAsync();
            stop.Ask("the run has ended", last.Record.End!.IsResumable ? HostExit.Failed : HostExit.Done);
        }
        catch (Exception error)
        {
            if (!term.Over.IsCancellationRequested)
            {
                HostExit exit = error is MalformedInputException or RunAbandonedException ? HostExit.Refused : HostExit.Failed;
                stop.Ask($"the region cannot take part in the parent run: {error.Message}", exit);
            }
        }
    }

    private async Task<RunScope> FollowAsync(LastRun? last)
    {
        for (; ; last = null)
        {
            RunBrief brief = await NextAsync(last?.Run.Name);

            // If the region's last run has ended in the parent federation, rejoin that run first, so that the parent sends the
            // run's final model.
            bool isToEnd = last is not null && await above.HasEndedAsync(last, brief, term.Over);
            string name = isToEnd ? last!.Run.Name : brief.Run;
            try
            {
                RunScope run = await (isToEnd ? LeadAsync(new PlannedRun(last!.Run), new TrainStep(above, last.Brief))
                    : brief.Description is { Study: { } plan } described ? LeadAsync(new StudyAbove(above, described, plan))
                    : LeadAsync(
                        await PlanAsync(brief), new TrainStep(above, RegionCentres.ForCentres(brief, _options.Federation))));
                if (_options.ExitWhenRunEnds)
                {
                    return run;
                }

                await Task.Delay(run.End!.Reason == RunEndReason.Failed ? RetryAfterFailure : TimeSpan.Zero, term.Over);
            }
            catch (RunAbandonedException left) when (left.IsOutdated)
            {
                lane.Log.Event(LogLevel.Information, "above-changed", $"run {name}: {left.Message}", ("run", name));
            }
            catch (RunAbandonedException misfit) when (!_options.ExitWhenRunEnds)
            {
                above.PassOver(name, misfit.Message);
            }
        }
    }

    private Task<RunScope> LeadAsync(StudyAbove study)
    {
        StudyOptions options = Planned(() => study.OptionsOf(_options.Federation));
        return LeadAsync(new PlannedRun(options), new RegionStudyStep(above, study, options));
    }

    private async Task<RunScope> LeadAsync(PlannedRun plan, IRunStep step)
    {
        _hasEndedRun = false;
        RunScope run =
            await host.LeadAsync(plan with { Asking = options => RegionCentres.Asking(_options, options), OnlyStep = step })
            ?? throw new RunAbandonedException("the run could not be offered to the region's sites");
        if (run.Abandoned is { } abandoned)
        {
            run.CloseSessions(Lane.NotYet($"this region is skipping run {run.Name}", retryMilliseconds: 500));
            term.Seed.State.Forget(null);
            throw abandoned;
        }

        _hasEndedRun = true;
        return run;
    }

    private async Task<PlannedRun> PlanAsync(RunBrief brief)
    {
        var code = new CodeAbove(above.Client, _store, Path.Combine(_options.State, "downloads"), ReportWait);
        FederationOptions options =
            await code.CompleteAsync(Planned(() => above.OptionsOf(brief)), brief.Description?.Method, term.Over);
        options = AdaptedClients.AsBegun(options, _store.Runs.Find(brief.Run)?.Configuration);
        return Planned(() => new PlannedRun(options) { Task = SeedTask.Create(options) });
    }

    private static T Planned<T>(Func<T> plan)
    {
        try
        {
            return plan();
        }
        catch (Exception error) when (error is MalformedInputException or ArgumentException)
        {
            throw new RunAbandonedException(HostFailure.MessageOf(error));
        }
    }

    private Task<RunBrief> NextAsync(string? last)
    {
        string? reported = null;
        return above.NextAsync(last, detail =>
        {
            if (detail != reported)
            {
                reported = detail;
                ReportWait(detail.TrimEnd('.'));
            }
        }, term.Over);
    }

    private void ReportWait(string detail)
    {
        lane.Log.Event(LogLevel.Information, "above-waiting", $"the region is waiting for the parent run: {detail}",
            ("reason", detail));
        if (!_hasEndedRun)
        {
            term.WhileLeading(() =>
            {
                string waits = $"this region is waiting for the parent run: {detail}";
                term.Seed.State.Idle.Wait(new RunNotice.NothingAbove(detail));
                lane.Tables.Tell(new RunBrief(_options.Federation.Name, RunStage.Wait) { Detail = waits });
                lane.Sessions.StepDown(Lane.NotYet(waits, retryMilliseconds: 500));
            });
        }
    }

    private LastRun? LastLed()
    {
        try
        {
            return LastRun.Of(_store);
        }
        catch (Exception error) when (error is IOException or MalformedInputException)
        {
            lane.Log.Event(LogLevel.Warning, "above-last-run",
                "cannot read the region's last run from the store, so the region cannot resume it if the parent run has "
                + $"already ended: {error.Message}",
                ("reason", error.Message));
            return null;
        }
    }
}
