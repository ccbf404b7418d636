namespace FedActors.Seed.Tabular.Parents;

/// <summary>
/// Submits the parent federation's runs to a region's scheduler, one after another. A region does not request a
/// specific run: it joins the parent's queued run or, if the parent's queue is idle, the oldest concurrent run.
/// </summary>
internal sealed class RegionLane(Leader leader, RunAbove above)
{
    private static readonly TimeSpan RetryAfterFailure = TimeSpan.FromSeconds(1);

    private readonly LeaderTerm _term = leader.Term;
    private readonly Lane _lane = leader.DefaultLane;
    private readonly SeedOptions _options = leader.Term.Seed.Options;
    private readonly FederationStore _store = leader.Term.Seed.Store;
    private readonly ParentBriefs _briefs = new(above, leader.Term.Seed.Options.Federation, leader.DefaultLane.Log);

    // Whether the nodes have been notified of a run's end. If not, they are sent the reason why the region is waiting.
    private bool _hasEndedRun;

    public async Task RunAsync()
    {
        try
        {
            OpenRun last = await FollowAsync(LastLed());
            await last.Ending.AwaitSitesAsync();
            leader.Stop.Ask("the run has ended", last.Context.Record.End!.IsResumable ? HostExit.Failed : HostExit.Done);
        }
        catch (Exception error)
        {
            if (!_term.Over.IsCancellationRequested)
            {
                HostExit exit = error is MalformedInputException or RunAbandonedException ? HostExit.Refused : HostExit.Failed;
                leader.Stop.Ask($"the region cannot take part in the parent run: {error.Message}", exit);
            }
        }
    }

    private async Task<OpenRun> FollowAsync(LastRun? last)
    {
        for (; ; last = null)
        {
            RunBrief brief = await NextAsync(last?.Run.Name);

            // If the region's last run has ended in the parent federation, rejoin that run first, so that the parent sends the
            // run's final model.
            bool isToEnd = last is not null && await _briefs.HasEndedAsync(last, brief, _term.Over);
            string name = isToEnd ? last!.Run.Name : brief.Run;
            try
            {
                OpenRun run = await (isToEnd ? TrainAsync(Plan(last!.Run), last.Brief) : JoinAsync(brief));
                if (_options.ExitWhenRunEnds)
                {
                    return run;
                }

                await Task.Delay(run.Context.End!.Reason == RunEndReason.Failed ? RetryAfterFailure : TimeSpan.Zero, _term.Over);
            }
            catch (RunAbandonedException left) when (left.IsOutdated)
            {
                _lane.Log.Event(LogLevel.Information, "above-changed", $"run {name}: {left.Message}", ("run", name));
            }
            catch (RunAbandonedException misfit) when (!_options.ExitWhenRunEnds)
            {
                above.PassOver(name, misfit.Message);
            }
        }
    }

    private async Task<OpenRun> JoinAsync(RunBrief brief)
    {
        if (brief.Description is { Study: { } plan } described)
        {
            return await LeadAsync(new StudyAbove(above, _briefs, described, plan));
        }

        return await TrainAsync(await PlanAsync(brief), ParentBriefs.ForCentres(brief, _options.Federation));
    }

    private Task<OpenRun> TrainAsync(PlannedRun plan, RunBrief brief) => LeadAsync(
        plan with { OnlyStep = (RunStep.Train, run => new RegionTrainStep(run, above, new TableStage.Relayed(brief))) });

    private PlannedRun Plan(FederationOptions options) => _term.Seed.Kinds.Plan(options);

    private Task<OpenRun> LeadAsync(StudyAbove study)
    {
        StudyOptions options = Planned(() => study.OptionsOf(_options.Federation));
        return LeadAsync(
            Plan(options) with { OnlyStep = (RunStep.Compute, run => new RegionStudyStep(run, above, study, options)) });
    }

    private async Task<OpenRun> LeadAsync(PlannedRun plan)
    {
        _hasEndedRun = false;
        OpenRun run = await leader.LeadAsync(plan with { Asking = options => RegionCentres.Asking(_options, options) })
            ?? throw new RunAbandonedException("the run could not be offered to the region's sites");
        if (run.Abandoned is { } abandoned)
        {
            run.Context.Sites.CloseSessions(Lane.NotYet($"this region is skipping run {run.Name}", retryMilliseconds: 500));
            _term.Seed.State.Forget(null);
            throw abandoned;
        }

        _hasEndedRun = true;
        return run;
    }

    private async Task<PlannedRun> PlanAsync(RunBrief brief)
    {
        var code = new CodeAbove(above.Client, _store, Path.Combine(_options.State, "downloads"), ReportWait);
        FederationOptions options =
            await code.CompleteAsync(Planned(() => _briefs.OptionsOf(brief)), brief.Description?.Method, _term.Over);
        options = AdaptedClients.AsBegun(options, _store.Runs.Find(brief.Run)?.Configuration);
        return Planned(() => Plan(options) with { Task = SeedTask.Create(options) });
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
        return _briefs.NextAsync(last, detail =>
        {
            if (detail != reported)
            {
                reported = detail;
                ReportWait(detail.TrimEnd('.'));
            }
        }, _term.Over);
    }

    private void ReportWait(string detail)
    {
        _lane.Log.Event(LogLevel.Information, "above-waiting", $"the region is waiting for the parent run: {detail}",
            ("reason", detail));
        if (!_hasEndedRun)
        {
            _term.WhileLeading(() =>
            {
                string waits = $"this region is waiting for the parent run: {detail}";
                _term.Seed.State.Idle.Wait(new RunNotice.NothingAbove(detail));
                _lane.Announcer.Announce(new Stage.Waiting(_options.Federation.Name, waits));
                _lane.Sessions.StepDown(Lane.NotYet(waits, retryMilliseconds: 500));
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
            _lane.Log.Event(LogLevel.Warning, "above-last-run",
                "cannot read the region's last run from the store, so the region cannot resume it if the parent run has "
                + $"already ended: {error.Message}",
                ("reason", error.Message));
            return null;
        }
    }
}
