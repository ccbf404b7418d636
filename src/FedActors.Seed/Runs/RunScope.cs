namespace FedActors.Seed.Runs;

/// <summary>
/// A run that is offered to sites. It performs the life cycle's effects for that run, and holds the state that the steps share.
/// </summary>
internal sealed class RunScope
{
    private static readonly TimeSpan EvaluationMax = TimeSpan.FromSeconds(3), NextRequestMax = TimeSpan.FromSeconds(1);

    private readonly Action<LifecycleInput> _tell;
    private ClientId[] _evaluating = [];
    private CancellationTokenSource _interruption = new();
    private Steering _quorum = Steering.None;
    private volatile LifecycleEffect.Steer? _steer;
    private Task _step = Task.CompletedTask;

    /// <summary>Makes this the run of the given lane. The caller must hold the leadership term open.</summary>
    /// <param name="tell">Sends an input to the life cycle.</param>
    public RunScope(LeaderTerm term, Lane lane, PlannedRun plan, RunRecord record, Action<LifecycleInput> tell, Subject subject)
    {
        (Term, Lane, Plan, Options, _tell) = (term, lane, plan, plan.Options, tell);
        (Progress, Stalls) = (term.Seed.State.Add(Options, record), new StallReporter(Name, lane, tell));
        Aggregator = new RunAggregator(term, lane, Progress, Stalls);
        (Progress.Sessions, Progress.Waiting) = (lane.Sessions, () => lane.Tables.Waiting);
        Progress.Decisions = new SiteDecisions(TimeProvider.System, record.Excluded, record.Accepted)
        {
            Subject = subject,
            Changed = OnDecision,
            Cleared = () => tell(new LifecycleInput.Redescribed(Name)),
        };
        string dataSet = Options.Data.Request.Set ?? SiteRequest.DefaultDataSet;
        lane.Tables.Described = (site, table) =>
            term.Seed.Sites.Learn(site, dataSet, table.Columns.Select(column => column.Name).Append(table.Label));
        lane.Tables.Recorded = site => term.Seed.Sites.NoteRun(site, dataSet, Name);
        lane.Tables.FindLastRun = site => term.Seed.Sites.FindLastRun(site, dataSet);
        lane.Tables.Begin(Progress.Decisions, StoredTables.LoadSettled(Store, Name));
        lane.ExpectRun();
        Present(Options);
        DescribeToSites(Options);
        term.Add(this);
    }

    public LeaderTerm Term { get; }

    public Lane Lane { get; }

    public PlannedRun Plan { get; }

    public RunAggregator Aggregator { get; }

    public StallReporter Stalls { get; }

    public RunProgress Progress { get; }

    public RunRecord Record => Progress.Record!;

    public bool HoldsPlace => _steer is not { HoldsPlace: false };

    /// <summary>The number of sites that the run should begin with, because they are connected and have not objected.</summary>
    public int Expected => Progress.IsQuorumGiven ? 0 : _steer?.Expected ?? 0;

    public FederationOptions Options { get; private set; }

    public string Name => Options.Name;

    public FederationStore Store => Term.Seed.Store;

    public ILogger Log => Lane.Log;

    /// <summary>The columns that the sites agreed on; null if the run needs no agreement.</summary>
    public AgreedColumns? Columns { get; set; }

    /// <summary>The sites that were present when the columns were agreed, if the sites take turns; otherwise null.</summary>
    public IReadOnlyList<ReportedTable>? FirstShift { get; set; }

    /// <summary>The sites of an analysis run; null until they are fixed.</summary>
    public FixedCohort? Cohort { get; set; }

    /// <summary>Set if a region has left the run, which continues elsewhere.</summary>
    public RunAbandonedException? Abandoned { get; private set; }

    /// <summary>How the rounds ended; null until then.</summary>
    public RunEnd? End { get; set; }

    /// <summary>Performs a step on the thread pool, and reports its end to the life cycle.</summary>
    public void Begin(IRunStep step)
    {
        CancellationToken interrupted = (_interruption = new CancellationTokenSource()).Token;
        Stalls.Reset();
        _step = Task.Run(async () =>
        {
            using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(Term.Over, interrupted);
            LifecycleInput result = await PerformAsync(step, cancellation.Token);
            Stalls.Reset();
            _tell(result);
        });
    }

    public void Interrupt() => _ = _interruption.CancelAsync();

    public void Steer(LifecycleEffect.Steer steer)
    {
        _steer = steer;
        Steering quorum = Expected > Progress.Quorum.MembersMin ? _quorum with { MembersMin = Expected } : _quorum;
        if (!Aggregator.Steer(steer.Wish, quorum) && steer.Wish == RunWish.Stop)
        {
            Interrupt();
        }

        Lane.Tables.Heard.Raise();
    }

    /// <summary>Applies an operator's change of the quorum, and announces it to the sites.</summary>
    public void Change(Steering quorum)
    {
        RunOptions own = Options.Run;
        if (Progress.Change(_quorum = Plan.Valid(quorum)))
        {
            Log.Event(LogLevel.Warning, "quorum",
                $"run {Name} continues with {_quorum}, as set by {_quorum.Pacing?.By ?? "an operator"}"
                    + ((_quorum.MembersMin ?? _quorum.UploadsMin) is null
                        ? "" : $"; it began with {new Steering(own.FirstMembers, own.UploadsMin)}"),
                ("run", Name), ("membersMin", _quorum.MembersMin), ("uploadsMin", _quorum.UploadsMin));
            if (_quorum.UploadsMin is not null)
            {
                DescribeToSites(Options with { Run = _quorum.ApplyTo(own) });
            }
        }

        if (_steer is { } steer && Record.End is null)
        {
            Steer(steer);
        }
    }

    /// <summary>Records a sub-run before its first round.</summary>
    public void AddSubRun(string name, RunKind kind, int? round = null) => Term.Save(
        new RunRecord(name, kind)
        {
            Parent = Name, ParentRound = round, Owner = Record.Owner, Project = Record.Project, State = Record.State,
            Since = Term.Seed.Clock(),
        });

    /// <summary>Waits for the step and for pending writes. The next run must find all of this run's privacy charges.</summary>
    public async Task DrainAsync()
    {
        await _step.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Aggregator.StopAsync("its run has ended");
    }

    /// <summary>Tells the sites that the run has ended.</summary>
    public void Release() => Term.WhileLeading(() =>
    {
        _evaluating = Options is StudyOptions || Progress.Scores.HasAsked
            ? [] : [.. Lane.Connected.Where(Lane.Tables.IsAsking)];
        Progress.Scores.Release(HaveEvaluated(Lane.Tables, [.. Lane.Connected]));
        Term.Seed.Router.SetNeedsSites(Lane.Sessions, false);
        Lane.AnnounceEnd(Name, Record.End!);
    });

    /// <summary>Sets the run options that are shown in the status and passed to the exporters.</summary>
    public void Present(FederationOptions options) => Term.WhileLeading(() =>
    {
        Options = options;
        Progress.Use(options.Run);
        Progress.Exports.Begin(new ExportedRun
        {
            Options = options,
            NameOf = Lane.NameOf,
            Read = (from, countMax) => Store.OpenJournal(Term.Seed.Self).Read(options.Run.RunId, from, countMax),
            ReadsEveryRound = true,
        });
    });

    /// <summary>Updates the run's status from its stored state.</summary>
    public void ShowStored(RoundRecord? last, RunWish desired) =>
        Progress.Resume(Term.Epoch, last, desired, last is null ? StoredEnds.BudgetOf(Store, Options.Run)?.Epsilon : null);

    /// <summary>Sends the run's description to the sites, so that they can decide whether to take part.</summary>
    /// <remarks>
    /// The description of an analysis run depends on its sites, so the run's first step sends the description instead.
    /// </remarks>
    public void DescribeToSites(FederationOptions options)
    {
        if (options is TrainingOptions)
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
    /// <param name="need">What the step needs from the sites; null if it does not wait for them.</param>
    public void Wait(RunNotice notice, SiteNeed? need = null)
    {
        Term.WhileLeading(() => Progress.Wait(notice));
        if (need is not null)
        {
            Stalls.Stall(need);
        }
    }

    /// <summary>Reports the run's outcome to operators and exporters. A later step may still score the model.</summary>
    public void ReportEnd()
    {
        LifecycleState.Ended ended = Record.End!;
        if (End is null)
        {
            ShowStored(StoredEnds.LastOf(Store, Name), Store.Runs.Find(Name)?.Wish ?? RunWish.Run);
        }

        RunEnd end = StoredEnds.AtLastRound(Store, Name, ended.Reason, LifecycleText.ExplainEnd(ended));
        ReportEnd(end, StoredEnds.TreesOf(Store, Options, end));
    }

    private void ReportEnd(RunEnd end, TreeSummary? trees) => Term.WhileLeading(() =>
    {
        bool isFailed = end.Reason == RunEndReason.Failed;
        End = end;
        if (trees is not null)
        {
            Progress.Show(trees.WithPooledScores(trees.Final(Options.Model.Trees.Count)));
        }

        Progress.End(end);
        Progress.Exports.End(end with { Model = trees?.Model ?? end.Model }, trees?.Measured);
        string rounds = end.Reason == RunEndReason.RoundsDone ? "" : $"{end.CommittedRounds} rounds are committed, ";
        string made = end.Model == default ? ""
            : Options is TrainingOptions ? $"; {rounds}model {end.Model}"
            : end.Reason == RunEndReason.TargetReached ? "; `fedactors results` shows the results" : "";
        string partial = Record.FindPartialCause(end.CommittedRounds) is null ? "" : " with a partial result";
        string how = isFailed ? "has failed" : $"has ended{partial}";
        Log.Event(Record.End!.IsResumable ? LogLevel.Error : LogLevel.Information, "run-ended",
            $"the run {how}: {end.Detail.TrimEnd('.')}{made}{LifecycleText.DescribeRefit(Record.End)}",
            ("rounds", end.CommittedRounds), ("model", (trees?.Model ?? end.Model).ToString()), ("reason", end.Reason.ToString()),
            ("detail", end.Detail),
            ("outcome", RunFilter.WordFor(Record.State)));
        Term.NotifyChanged();
    });

    /// <summary>Waits briefly for the sites to evaluate and fetch the last model, before the process exits.</summary>
    public async Task WaitForEvaluationsAsync()
    {
        long began = TimeProvider.System.GetTimestamp();
        var heard = new ChangeWatch(Lane.Tables.Heard);
        while ((!_evaluating.All(Lane.Tables.Judged.ContainsKey) || Lane.Tables.Decisions.ListUndecided().Length > 0)
            && EvaluationMax - TimeProvider.System.GetElapsedTime(began) is { Ticks: > 0 } left)
        {
            await heard.WaitAsync(left, Term.Over);
        }

        // A node that had no part in the sum of scores learns of the run's end only with its next request.
        await Task.Delay(Progress.Scores.HasAsked ? NextRequestMax : TimeSpan.Zero, Term.Over);
        Term.Seed.Results.SayJudged(Name);

        bool hasModel =
            End is { CommittedRounds: > 0 } && Record.End!.Delivers && !Options.DrawsUpdates && !Options.Run.IsEvaluation;
        IEnumerable<string> sites =
            Term.Seed.Sites.Presence.All.Where(site => site.IsConnected).Select(site => site.Name).Except(Record.Excluded);
        int models = Options is StudyOptions study ? study.Plan.ListModels().Length : 1;
        await Term.Seed.State.Handovers.WaitAsync(Name, hasModel ? models : 0, sites, Term.Over);
    }

    /// <summary>Stops the run's activity because the leadership term is over.</summary>
    public void StepDown(string reason)
    {
        _ = Aggregator.StopAsync(reason);
        Lane.Tables.Tell(null);
        Progress.Scores.Release(() => true);
    }

    public void LogFailure(string reason) => Log.Event(
        LogLevel.Error, "aggregator-failed", $"the aggregator of epoch {Term.Epoch} failed: {reason}",
        ("epoch", Term.Epoch.Value), ("reason", reason));

    /// <inheritdoc cref="LeaderTerm.ResignAsync"/>
    public Task ResignAsync(string reason)
    {
        LogFailure(reason);
        return Term.ResignAsync(reason);
    }

    private static Func<bool> HaveEvaluated(TableRegistry tables, ClientId[] sites) => () => sites.All(tables.Judged.ContainsKey);

    private async Task<LifecycleInput> PerformAsync(IRunStep step, CancellationToken cancellation)
    {
        try
        {
            await step.RunAsync(this, cancellation);
            return new LifecycleInput.StepEnded(Name, End is { } end ? LifecycleState.Ended.Of(end.Reason, end.Detail) : null);
        }
        catch (Exception error) when (!Term.Over.IsCancellationRequested)
        {
            string detail = HostFailure.MessageOf(error).TrimEnd('.');
            if (error is StoreException)
            {
                await ResignAsync(error.Message);
            }

            await Aggregator.StopAsync(detail);
            CloseSessions(Lane.NotYet("the run is interrupted", retryMilliseconds: 500));
            Abandoned = error as RunAbandonedException;
            return error switch
            {
                _ when cancellation.IsCancellationRequested => new LifecycleInput.StepEnded(Name),
                AggregatorCrashedException =>
                    new LifecycleInput.StepCrashed(Name, error.Message, Progress.Status()?.Committed ?? 0),
                RunAbandonedException =>
                    new LifecycleInput.StepEnded(Name, LifecycleState.Ended.Of(RunEndReason.Stopped, error.Message)),
                _ => new LifecycleInput.StepEnded(Name, LifecycleState.Ended.Of(RunEndReason.Failed, detail)),
            };
        }
    }

    private void OnDecision(SiteVerdict verdict)
    {
        _tell(new LifecycleInput.SiteDecided(Name, verdict));
        if (verdict.Objects && Progress.Decisions!.Matters(verdict.Site)
            && LifecycleText.DescribeVerdict(verdict) is var sentence)
        {
            Log.Event(LogLevel.Warning, "decision", sentence, ("node", verdict.Site), ("reason", sentence));
        }
    }
}

/// <summary>Thrown if an aggregator has crashed for a reason that a restart may cure.</summary>
internal sealed class AggregatorCrashedException(string reason) : Exception(reason);

/// <summary>
/// Thrown when this seed node abandons a run that continues elsewhere, for example because a region cannot train its parent's
/// model.
/// </summary>
internal sealed class RunAbandonedException(string reason) : Exception(reason)
{
    /// <summary>Whether the run was abandoned only because the parent run has advanced, which is not an error.</summary>
    public bool IsOutdated { get; init; }
}
