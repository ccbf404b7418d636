namespace FedActors.Seed.Runs;

/// <summary>A run that is offered to sites, and its current step. Only the <see cref="LeaderActor"/> changes it.</summary>
internal sealed class OpenRun
{
    private readonly LeaderTerm _term;
    private CancellationTokenSource _interruption = new();
    private Task _step = Task.CompletedTask;

    /// <summary>Makes this the run of the given lane. The caller must hold the leadership term open.</summary>
    /// <param name="tell">Sends an input to the life cycle.</param>
    public OpenRun(LeaderTerm term, Lane lane, PlannedRun plan, RunRecord record, Action<LifecycleInput> tell, Subject subject)
    {
        (_term, Lane) = (term, lane);
        RunProgress progress = term.Seed.State.Add(plan.Options, record);
        (progress.Sessions, progress.Waiting) = (lane.Sessions, () => lane.Announcer.Waiting);
        progress.Decisions = new SiteDecisions(term.Seed.State.Time, record.Excluded, record.Accepted)
        {
            Subject = subject,
            Changed = verdict => OnDecision(verdict, tell),
            Cleared = () => tell(new LifecycleInput.Redescribed(Name)),
        };
        Stalls = new StallReporter(record.Name, lane, progress.Decisions, tell);
        Context = new StepContext(plan)
        {
            Sites = new StepSites(term, lane, progress, Stalls),
            Rounds = new RunAggregator(term, lane, progress, Stalls),
            Store = term.Seed.Store,
            Lease = new StepLease(term, progress, lane.Log),
            Clock = term.Seed.Clock,
            Time = term.Seed.State.Time,
            Standstills = term.Seed.State.Standstills,
            Progress = progress,
            Log = lane.Log,
        };
        Steering = new RunSteering(Context, Interrupt);
        Ending = new RunEnding(term, lane, Context);
        CreateStep = plan.Open(Context);
        lane.Announcer.Begin(Context);
        lane.ExpectRun();
        Context.Use(plan.Options);
        Steering.Describe(plan.Options);
        term.Add(this);
    }

    public string Name => Context.Name;

    public Lane Lane { get; }

    public StepContext Context { get; }

    public Func<RunStep, IRunStep> CreateStep { get; }

    public StallReporter Stalls { get; }

    public RunSteering Steering { get; }

    public RunEnding Ending { get; }

    /// <summary>Set if a region has left the run, which continues elsewhere.</summary>
    public RunAbandonedException? Abandoned { get; private set; }

    /// <summary>Performs a step on the thread pool.</summary>
    /// <param name="finished">Not called if the leadership term ends first.</param>
    public void Begin(Func<CancellationToken, Task<RunEnd?>> step, Action<StepResult> finished)
    {
        CancellationToken interrupted = (_interruption = new CancellationTokenSource()).Token;
        Stalls.Reset();
        _step = Task.Run(async () =>
        {
            using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(_term.Over, interrupted);
            StepResult result = await PerformAsync(step, cancellation.Token);
            Stalls.Reset();
            finished(result);
        });
    }

    /// <summary>Keeps a step's result, and returns it as the life cycle's input.</summary>
    public LifecycleInput Finish(StepResult result)
    {
        Abandoned = (result as StepResult.Failed)?.Error as RunAbandonedException;
        Context.End = (result as StepResult.Done)?.End ?? Context.End;
        return result switch
        {
            StepResult.Done { End: { } end } => EndWith(end.Reason, end.Detail),
            StepResult.Failed { Error: AggregatorCrashedException crash } =>
                new LifecycleInput.StepCrashed(Name, crash.Message, Context.Progress.Status()?.Committed ?? 0),
            StepResult.Failed { Error: RunAbandonedException left } => EndWith(RunEndReason.Stopped, left.Message),
            StepResult.Failed failed => EndWith(RunEndReason.Failed, Describe(failed.Error)),
            _ => new LifecycleInput.StepEnded(Name),
        };
    }

    public void Interrupt() => _ = _interruption.CancelAsync();

    /// <summary>Waits for the step and for pending writes. The next run must find all of this run's privacy charges.</summary>
    public async Task DrainAsync()
    {
        await _step.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Context.Rounds.StopAsync("its run has ended");
    }

    /// <summary>Stops the run's activity because the leadership term is over. It may be called on any thread.</summary>
    public void StepDown(string reason)
    {
        _ = Context.Rounds.StopAsync(reason);
        Lane.Announcer.Announce(null);
        Context.Progress.Scores.Release(() => true);
    }

    private static string Describe(Exception error) => HostFailure.MessageOf(error).TrimEnd('.');

    private LifecycleInput.StepEnded EndWith(RunEndReason reason, string detail) =>
        new(Name, LifecycleState.Ended.Of(reason, detail));

    private async Task<StepResult> PerformAsync(Func<CancellationToken, Task<RunEnd?>> step, CancellationToken cancellation)
    {
        try
        {
            return new StepResult.Done(await step(cancellation));
        }
        catch (Exception error) when (!_term.Over.IsCancellationRequested)
        {
            if (error is StoreException)
            {
                await Context.Lease.ResignAsync(error.Message);
            }

            await Context.Rounds.StopAsync(Describe(error));
            Context.Sites.CloseSessions(Lane.NotYet("the run is interrupted", retryMilliseconds: 500));
            return cancellation.IsCancellationRequested ? new StepResult.Interrupted() : new StepResult.Failed(error);
        }
    }

    private void OnDecision(SiteVerdict verdict, Action<LifecycleInput> tell)
    {
        tell(new LifecycleInput.SiteDecided(Name, verdict));
        if (verdict.Objects && Context.Sites.Decisions.Matters(verdict.Site))
        {
            string sentence = LifecycleText.DescribeVerdict(verdict);
            Lane.Log.Event(LogLevel.Warning, "decision", sentence, ("node", verdict.Site), ("reason", sentence));
        }
    }
}

internal abstract record StepResult
{
    /// <param name="End">Null if the run goes on.</param>
    public sealed record Done(RunEnd? End) : StepResult;

    public sealed record Interrupted : StepResult;

    public sealed record Failed(Exception Error) : StepResult;
}
