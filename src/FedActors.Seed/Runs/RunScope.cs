namespace FedActors.Seed.Runs;

/// <summary>
/// An active run on the leader. It executes the run's steps and holds their shared state: the nodes' connection point, the
/// aggregator and the results of earlier steps.
/// </summary>
internal sealed class RunScope
{
    // The interval at which idle nodes poll for the next run. Nodes with tabular data are notified immediately.
    private const int NextRunMilliseconds = 5000;

    private static readonly TimeSpan EvaluationMax = TimeSpan.FromSeconds(3), EvaluationPoll = TimeSpan.FromMilliseconds(50);

    private ClientId[] _evaluating = [];

    /// <summary>
    /// Makes this the current run of the given lane (the run queue or a concurrent run), and queues it behind earlier runs that
    /// share its privacy budget.
    /// </summary>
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

    /// <summary>The columns that the sites agreed on; null if the run needs no agreement.</summary>
    public AgreedColumns? Columns { get; set; }

    /// <summary>The sites of an analysis run; null until they are fixed.</summary>
    public FixedCohort? Cohort { get; set; }

    /// <summary>Whether an aggregator is training the run. If so, the aggregator handles operators' commands.</summary>
    public bool IsTraining { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>How training ended; null until then.</summary>
    public RunEnd? End { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>The run that shares this run's privacy budget and must finish first, or null if there is none.</summary>
    public RunOptions? TurnHolder => PrivacyTurns.WaitsFor(Options.Run, Term.Runs.Select(run => run.Options.Run));

    /// <summary>Executes the steps in order, then notifies the sites that the run has ended.</summary>
    /// <exception cref="OperationCanceledException">This seed node lost leadership.</exception>
    /// <exception cref="RunAbandonedException">A step abandoned the run without ending it.</exception>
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
            // Wait for pending writes: the next run that shares the privacy budget must find all of this run's charges in the
            // ledger.
            await Aggregator.StopAsync("its run has ended");
            Term.Remove(this);
        }
    }

    /// <summary>Sets the run options that are shown in the status and passed to the exporters.</summary>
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

    /// <summary>Updates the run's status from its stored state.</summary>
    public void ShowStored(RoundRecord? last, RunWish desired) =>
        Lane.Progress.Resume(Term.Epoch, last, desired, last is null ? StoredEnds.BudgetOf(Store, Options.Run)?.Epsilon : null);

    /// <summary>Sends the run's description to the sites, so that they can decide whether to take part.</summary>
    /// <remarks>
    /// The description of an analysis run depends on its sites, so the run's first step sends the description instead.
    /// </remarks>
    public void DescribeToSites(FederationOptions options)
    {
        if (options.Study is null)
        {
            Term.WhileLeading(() => Lane.Tables.Describe(RunDescription.Of(options with { Run = Plan.Asking(options.Run) })));
        }
    }

    /// <summary>Publishes a new <c>RunBrief</c>, which describes the run's current step, to the nodes.</summary>
    public void Brief(RunBrief brief) => Term.WhileLeading(() => Lane.Tables.Tell(brief));

    /// <summary>Closes the run's sessions and refuses new sessions until an aggregator starts.</summary>
    /// <param name="next">The refusal for new sessions, if it differs from the refusal for existing sessions.</param>
    public void CloseSessions(Refusal refusal, Refusal? next = null) =>
        Term.WhileLeading(() => Lane.Sessions.StepDown(refusal, next ?? refusal));

    /// <summary>Updates the run's status to show what the run is waiting for.</summary>
    public void Wait(RunNotice notice) => Term.WhileLeading(() => Lane.Progress.Wait(notice));

    /// <summary>Reports the end of training. Later steps may still evaluate the model.</summary>
    public void ReportEnd(RunEnd end)
    {
        TreeSummary? trees = StoredEnds.TreesOf(Store, Options, end);
        ReportEnd(trees is null ? end : end with { Detail = StoredEnds.GrownDetail }, trees);
    }

    private void ReportEnd(RunEnd end, TreeSummary? trees) => Term.WhileLeading(() =>
    {
        bool isFailed = end.Reason == RunEndReason.Failed;
        End = end;
        if (trees is not null)
        {
            Lane.Progress.Show(trees.Final(Options.Model.Trees.Count));
        }

        Lane.Progress.End(end);
        Lane.Progress.Exports.End(end, trees);
        string rounds = end.Reason == RunEndReason.RoundsDone ? "" : $"{end.CommittedRounds} rounds are committed, ";
        string made = Options.Study is null ? $"; {rounds}model {end.Model}"
            : end.Reason == RunEndReason.TargetReached ? "; `fedactors results` shows the results" : "";
        Log.Event(isFailed ? LogLevel.Error : LogLevel.Information, "run-ended",
            $"the run {(isFailed ? "has failed" : "has ended")}: {end.Detail.TrimEnd('.')}{made}",
            ("rounds", end.CommittedRounds), ("model", (trees?.Model ?? end.Model).ToString()), ("reason", end.Reason.ToString()),
            ("detail", end.Detail));
        Term.NotifyChanged();
    });

    /// <summary>Waits briefly for the sites to evaluate the last model, before the process exits.</summary>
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

    /// <summary>Stops the run's activity because the leadership term is over.</summary>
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
            Log.Event(LogLevel.Error, "aggregator-failed", $"the aggregator of epoch {Term.Epoch} failed: {error.Message}",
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
    /// Polls for a stop command or a quorum change while no aggregator is training, because no other component would detect
    /// them.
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
                // Ignore the error: lease renewal detects and reports an unresponsive store.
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
    /// Records the failure of a queued analysis run, so that the next leader does not retry it. A retry would block the queue
    /// until all its sites return, and then fail again.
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
            // Ignore the error: lease renewal detects and reports an unresponsive store, and the next leader retries the run.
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

/// <summary>
/// Thrown when this seed node abandons a run that continues elsewhere, for example because a region cannot train its parent's
/// model.
/// </summary>
internal sealed class RunAbandonedException(string reason) : Exception(reason)
{
    /// <summary>Whether the run was abandoned only because the parent run has advanced, which is not an error.</summary>
    public bool IsOutdated { get; init; }
}
