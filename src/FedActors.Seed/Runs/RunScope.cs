namespace FedActors.Seed.Runs;

/// <summary>
/// One run under way at the leading seed. It executes the run's steps and gives them what belongs to this run alone: its lane,
/// its aggregator, and what earlier steps have found.
/// </summary>
internal sealed class RunScope
{
    // Nodes that stay for the next run ask for it this often; those with tables hear of it at once.
    private const int NextRunMilliseconds = 5000;

    private static readonly TimeSpan EvaluationMax = TimeSpan.FromSeconds(3), EvaluationPoll = TimeSpan.FromMilliseconds(50);

    private ClientId[] _evaluating = [];

    /// <summary>Makes the run the lane's present one, and lines it up for its privacy population.</summary>
    public RunScope(LeaderTerm term, Lane lane, PlannedRun plan)
    {
        (Term, Lane, Plan, Options) = (term, lane, plan, plan.Options);
        (Aggregator, Quorum) = (new RunAggregator(term, lane, Name), new RunQuorum(this));
        term.WhileLeading(() =>
        {
            term.Add(this);
            lane.ExpectRun();
            Present(plan.Options);
            term.Seed.Router.SetNeedsSites(lane.Sessions, plan.End is null && TurnHolder is null);
        });
    }

    public LeaderTerm Term { get; }

    public Lane Lane { get; }

    public PlannedRun Plan { get; }

    public RunAggregator Aggregator { get; }

    public RunQuorum Quorum { get; }

    public FederationOptions Options { get; private set; }

    public string Name => Options.Name;

    public FederationStore Store => Term.Seed.Store;

    public ILogger Log => Lane.Log;

    /// <summary>What the sites have agreed on; null if the run needs no agreement.</summary>
    public AgreedColumns? Columns { get; set; }

    /// <summary>The sites of a run of analyses; null until they are fixed.</summary>
    public FixedCohort? Cohort { get; set; }

    /// <summary>Whether an aggregator trains the run. It then follows the operators' requests itself.</summary>
    public bool IsTraining { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>How training has ended; null before.</summary>
    public RunEnd? End { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>The run of the same privacy population that this one waits for; null if it need not wait.</summary>
    public RunOptions? TurnHolder => PrivacyTurns.WaitsFor(Options.Run, Term.Runs.Select(run => run.Options.Run));

    /// <summary>Executes the steps in their order, and tells the sites that the run has ended.</summary>
    /// <exception cref="OperationCanceledException">This seed has stopped leading.</exception>
    /// <exception cref="RunAbandonedException">A step has left the run without ending it.</exception>
    public async Task<RunEnd> RunAsync(IReadOnlyList<IRunStep> steps)
    {
        try
        {
            await ExecuteAsync(steps);
            Announce(End!);
            RecordFailure();
            return End!;
        }
        finally
        {
            // The next run of the privacy population must find all of this one's charges in the ledger.
            await Aggregator.StopAsync("its run has ended");
            Term.Remove(this);
        }
    }

    /// <summary>Makes these the options that status and exporters show.</summary>
    public void Present(FederationOptions options) => Term.WhileLeading(() =>
    {
        Options = options;
        Lane.Progress.Begin(options.Run, isStudy: options.Study is not null);
        Lane.Progress.Exports.Begin(new ExportedRun
        {
            Options = options,
            NameOf = Lane.NameOf,
            Read = (from, countMax) => Store.OpenJournal(Term.Seed.Self).Read(options.Run.RunId, from, countMax),
            ReadsEveryRound = true,
        });
    });

    /// <summary>Shows operators the run as the store has it.</summary>
    public void ShowStored(RoundRecord? last, RunWish desired) =>
        Lane.Progress.Resume(Term.Epoch, last, desired, last is null ? StoredEnds.BudgetOf(Store, Options.Run)?.Epsilon : null);

    /// <summary>Tells the sites what the run asks and promises, so that they can decide on it.</summary>
    /// <remarks>What a run of analyses promises depends on its sites, so its first step describes it.</remarks>
    public void DescribeToSites(FederationOptions options)
    {
        if (options.Study is null)
        {
            Term.WhileLeading(() => Lane.Tables.Describe(RunDescription.Of(options with { Run = Plan.Asking(options.Run) })));
        }
    }

    /// <summary>Tells the nodes what the run wants of them now.</summary>
    public void Brief(RunBrief brief) => Term.WhileLeading(() => Lane.Tables.Tell(brief));

    /// <summary>Ends the lane's sessions, and refuses new ones until an aggregator starts.</summary>
    /// <param name="next">What new sessions are told, if that differs.</param>
    public void CloseSessions(Refusal refusal, Refusal? next = null) =>
        Term.WhileLeading(() => Lane.Sessions.StepDown(refusal, next ?? refusal));

    /// <summary>Shows operators what the run waits for.</summary>
    public void Wait(RunNotice notice) => Term.WhileLeading(() => Lane.Progress.Wait(notice));

    /// <summary>Reports how training has ended. Later steps may still evaluate the model.</summary>
    public void ReportEnd(RunEnd end) => Term.WhileLeading(() =>
    {
        bool isFailed = end.Reason == RunEndReason.Failed;
        End = end;
        Lane.Progress.End(end);
        RunOutcome outcome = isFailed ? RunOutcome.Failed
            : end.Reason == RunEndReason.Stopped ? RunOutcome.Stopped : RunOutcome.Done;
        Lane.Progress.Exports.End(outcome, $"{end.Model}");
        string rounds = end.Reason == RunEndReason.RoundsDone ? "" : $"{end.CommittedRounds} rounds are committed, ";
        string made = Options.Study is null ? $"; {rounds}model {end.Model}"
            : end.Reason == RunEndReason.TargetReached ? "; `fedactors results` shows them" : "";
        Log.Event(isFailed ? LogLevel.Error : LogLevel.Information, "run-ended",
            $"the run {(isFailed ? "has failed" : "has ended")}: {end.Detail.TrimEnd('.')}{made}",
            ("rounds", end.CommittedRounds), ("model", end.Model.ToString()), ("reason", end.Reason.ToString()),
            ("detail", end.Detail));
        Term.NotifyChanged();
    });

    /// <summary>
    /// Sites evaluate the last model after the run has ended. A process that is about to exit waits a moment for them.
    /// </summary>
    public async Task WaitForEvaluationsAsync()
    {
        long began = TimeProvider.System.GetTimestamp();
        while ((!_evaluating.All(Lane.Tables.Judged.ContainsKey) || Lane.Tables.Decisions.Sentences().Count > 0)
            && TimeProvider.System.GetElapsedTime(began) < EvaluationMax)
        {
            await Task.Delay(EvaluationPoll, Term.Over);
        }

        Term.Seed.Results.SayJudged(Name);
    }

    /// <summary>The term is over.</summary>
    public void StepDown(string reason)
    {
        _ = Aggregator.StopAsync(reason);
        Lane.Tables.Tell(null);
    }

    private async Task ExecuteAsync(IReadOnlyList<IRunStep> steps)
    {
        using var stopped = CancellationTokenSource.CreateLinkedTokenSource(Term.Over);
        Task watching = Task.Run(() => WatchOperatorsAsync(stopped));
        try
        {
            DescribeToSites(Options);
            foreach (IRunStep step in steps)
            {
                await step.RunAsync(this, stopped.Token);
            }
        }
        catch (StoreException error)
        {
            Log.Event(LogLevel.Error, "aggregator-failed", $"the aggregator of epoch {Term.Epoch} has ended: {error.Message}",
                ("epoch", Term.Epoch.Value), ("reason", error.Message));
            await Term.ResignAsync(error.Message);
        }
        catch (Exception error) when (error is not RunAbandonedException && !Term.Over.IsCancellationRequested)
        {
            await (stopped.IsCancellationRequested
                ? EndEarlyAsync(RunEndReason.Stopped, StoredEnds.StoppedDetail)
                : EndEarlyAsync(RunEndReason.Failed, HostFailure.MessageOf(error).TrimEnd('.')));
        }
        finally
        {
            await stopped.CancelAsync();
            await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>
    /// While no aggregator trains, nothing else notices that an operator has stopped the run or changed its quorum.
    /// </summary>
    private async Task WatchOperatorsAsync(CancellationTokenSource stopped)
    {
        for (Task changed = Term.Changed; End is null; changed = Term.Changed)
        {
            try
            {
                if (!IsTraining)
                {
                    Quorum.Refresh();
                    bool isStopped = Store.Runs.Find(Name)?.Wish == RunWish.Stop;
                    await (isStopped && !IsTraining && End is null ? stopped.CancelAsync() : Task.CompletedTask);
                }
            }
            catch (IOException)
            {
                // The lease reports a store that does not answer.
            }

            await LeaderTerm.WaitAsync(changed, stopped.Token);
        }
    }

    private async Task EndEarlyAsync(RunEndReason reason, string detail)
    {
        await Aggregator.StopAsync(detail);
        if (End is null)
        {
            ReportEnd(StoredEnds.AtLastRound(Store, Name, reason, detail));
        }
    }

    /// <summary>
    /// A queued run of analyses is not tried again by the next leader: it would hold up the queue until all its sites are back,
    /// and then fail again.
    /// </summary>
    private void RecordFailure()
    {
        if (Options is not { Study: not null, Run.StartedBy: not null } || Lane.Progress.IsConcurrent || End!.Reason != RunEndReason.Failed)
        {
            return;
        }

        try
        {
            Store.Failures.Add(Name, End.Detail);
        }
        catch (StoreException)
        {
            // The lease reports a store that does not answer, and the next leader tries the run again.
        }
    }

    private void Announce(RunEnd end) => Term.WhileLeading(() =>
    {
        string detail = end.Reason == RunEndReason.Failed ? RunNotice.Ended.FailureForSites : end.Detail;
        _evaluating = Options.Study is not null || ScoresRun.Follows(Options) ? [] : [.. Lane.Connected.Where(Lane.Tables.IsAsking)];
        Term.Seed.Router.SetNeedsSites(Lane.Sessions, false);
        Lane.Tables.Judge(new RunBrief(Name, RunStage.Ended) { Detail = $"the run has ended: {detail}" });
        Lane.Sessions.StepDown(
            new Refusal(Reasons.RunEnded, detail, Retryable: true, RetryAfterMilliseconds: NextRunMilliseconds));
    });
}

/// <summary>This seed leaves a run that goes on elsewhere, as a region does that cannot train the parent's model.</summary>
internal sealed class RunAbandonedException(string reason) : Exception(reason)
{
    /// <summary>Whether the run above has only moved on, so that nothing is wrong here.</summary>
    public bool IsOutdated { get; init; }
}
