namespace FedActors.Reports.Summaries;

/// <summary>
/// Collects a run's events into the round table, timeline bars and counts that progress displays and reports show. Not
/// thread-safe. Callbacks run on the aggregator's thread and must return quickly.
/// </summary>
/// <param name="wallSeconds">Returns the wall-clock seconds since the run began.</param>
/// <param name="barsMax">The maximum number of timeline bars to keep. Further bars are only counted.</param>
internal sealed class RunLog(Func<double> wallSeconds, int barsMax = 20_000)
{
    private readonly List<ReportedRound> _rows = [];
    private readonly List<TimelineBar> _bars = [];
    private readonly List<(int Round, int Attempt, string Reason)> _failures = [];
    private readonly Dictionary<ClientId, double> _invited = [];
    private readonly List<RoundMetrics> _metrics = [];
    private RoundRecord? _last;
    private RoundPlan? _plan;
    private Instant _origin;
    private double _earlierSeconds;
    private long _stragglers, _dropouts, _refused;
    private bool _hasOrigin;
    private bool _hasStarted;

    private OverdueTasks Overdue => field ??= FollowOverdueTasks();

    /// <summary>Called after each event has been processed.</summary>
    public Action<RunEvent>? Changed { get; set; }

    /// <summary>Called after each event has been processed, with the event's time. Used for exports.</summary>
    public Action<Instant, RunEvent>? Heard { get; set; }

    /// <summary>Called with the rounds that were committed before the run was resumed.</summary>
    public Action<IReadOnlyList<RoundRecord>>? Recalled { get; set; }

    /// <summary>Receives progress messages about slow work after the last round.</summary>
    public Action<string>? Noted { get; set; }

    /// <summary>Names a site while the run is in progress; null if the members are not sites, or are not known yet.</summary>
    public Func<int, string>? NameSite { get; set; }

    /// <summary>The committed rounds in order.</summary>
    public IReadOnlyList<ReportedRound> Rows => _rows;

    /// <summary>Each site's participation in the committed rounds.</summary>
    public ParticipationBook Participation { get; } = new();

    public CountedUpdates Counted { get; } = new();

    /// <summary>Measures the sites in the rounds that this process has seen.</summary>
    public SiteTracker Sites { get; } = new();

    /// <summary>The tasks so far that gave no update, by cause. Later evidence can move them.</summary>
    private (long Stragglers, long Silent, long Dropouts) Missed =>
        (_stragglers - Overdue.Total.Sum, Overdue.Total.Silent, _dropouts + Overdue.Total.Dropouts);

    /// <summary>Records on the clock of <see cref="Elapsed"/>.</summary>
    public TimelineRecorder Timeline { get; set; } = new();

    /// <summary>Whether the run's members are regions instead of sites.</summary>
    public bool HasRegions { get; set; }

    /// <summary>One timeline bar for each task, in order of completion.</summary>
    public IReadOnlyList<TimelineBar> Bars => [.. _bars.Select(bar => bar.Outcome != SlotOutcome.Straggler ? bar
        : bar with { Overdue = Sites.Incidents.ExplainOverdue(new ClientId(bar.Client), bar.Round) })];

    /// <summary>The round after which the sites trained on their validation rows too; null if they never did.</summary>
    public int? ValidationEnd => _last?.Control?.ValidationEnd;

    /// <summary>The number of timeline bars that were not recorded because the limit was reached.</summary>
    public long BarsLeftOut { get; private set; }

    /// <summary>Attempts that failed, with the reason.</summary>
    public IReadOnlyList<(int Round, int Attempt, string Reason)> Failures => _failures;

    /// <summary>
    /// The messages about failed or missing metrics that a display has already printed. The final summary does not repeat them.
    /// </summary>
    public HashSet<string> ShownProblems { get; } = [];

    /// <summary>The plan of the round in progress, or null between rounds.</summary>
    public RoundPlan? OpenRound => _plan;

    /// <summary>The number of updates counted so far in the round in progress.</summary>
    public int OpenCounted { get; private set; }

    /// <summary>
    /// The best committed model, or null if the run does not track the best model or no model has been evaluated.
    /// </summary>
    public BestModel? Best => _last?.Best;

    /// <inheritdoc cref="StatisticsPlanner.NeedsOwn"/>
    public bool? NeedsSiteStatistics => StatisticsPlanner.NeedsOwn(_last);

    /// <summary>The table row of the round that produced the final model.</summary>
    private ReportedRound? Reported => _rows.FindLast(row => Best is null || row.Round == Best.Round.Value);

    public int Members { get; private set; }

    /// <summary>The number of sites that joined after the first round started.</summary>
    public long Joins { get; private set; }

    /// <summary>The number of updates that arrived after their round closed.</summary>
    public long LateUpdates { get; private set; }

    /// <summary>The elapsed run time at the last event, in seconds, including the time before the run was resumed.</summary>
    public double Seconds { get; private set; }

    /// <summary>
    /// Sets the start time of this process. For a resumed run, the time elapsed since this instant is added to the run's
    /// earlier duration.
    /// </summary>
    public void SetOrigin(Instant origin)
    {
        _origin = origin;
        _hasOrigin = true;
    }

    /// <summary>Sets the number of sites, for simulated populations that do not send individual join events.</summary>
    public void SetMembers(int members) => Members = members;

    /// <summary>
    /// Adds the rounds that earlier processes committed before the run was resumed. Each process's duration is measured from
    /// the start of its first round to the end of its last, so pauses between processes are excluded. Failed attempts and late
    /// updates of earlier processes are not in the journal and are not counted.
    /// </summary>
    /// <param name="live">What a cluster measured during these rounds, if its pauses are part of the run.</param>
    public void Recall(IReadOnlyList<RoundRecord> committed, FleetEstimate? live = null)
    {
        Recalled?.Invoke(committed);
        foreach ((int site, IReadOnlyList<Incident> incidents) in live?.Incidents ?? [])
        {
            Sites.Fleet.Incidents[site] = incidents;
        }

        Instant origin = committed.Count > 0 ? committed[0].StartedAt : default;
        for (int i = 0; i < committed.Count; i++)
        {
            RoundRecord record = committed[i];
            if (i > 0 && live is null && record.Epoch != committed[i - 1].Epoch)
            {
                origin += record.StartedAt - committed[i - 1].ClosedAt;
            }

            foreach (int slot in record.Stragglers)
            {
                Overdue.Add(record.Cohort[slot], record.Round.Value, record.Attempt);
            }

            Seconds = _earlierSeconds = (record.ClosedAt - origin).TotalSeconds;
            _rows.Add(RowOf(record, (record.StartedAt - origin).TotalSeconds, _earlierSeconds) with
            {
                WallSeconds = live is null ? 0 : Seconds,
                Members = live?.Sites.Values.Count(site => site.Presence.Count(at => at <= Seconds) % 2 == 1) ?? Members,
            });
            Timeline.Recall(
                record, default(Instant) + (record.StartedAt - origin), default(Instant) + (record.ClosedAt - origin));
            Participation.Enter(record);
            Keep(record);
            _stragglers += record.Stragglers.Count;
            _dropouts += record.Dropouts.Count;
            _refused += record.Refused.Count;
        }
    }

    /// <summary>Adds tasks whose events this process has not seen.</summary>
    public void Recall(IReadOnlyList<TimelineBar> bars)
    {
        int kept = Math.Min(bars.Count, barsMax - _bars.Count);
        _bars.AddRange(bars.Take(kept));
        BarsLeftOut += bars.Count - kept;
    }

    /// <summary>Converts a time of this process to the time since the run began.</summary>
    public Instant Elapsed(Instant now) => new((long)(_earlierSeconds * 1e6) + now.Microseconds - _origin.Microseconds);

    /// <param name="isStale">Whether the event comes from an aggregator that has been replaced.</param>
    public void Observe(Instant now, RunEvent happened, bool isStale = false)
    {
        if (!_hasOrigin)
        {
            SetOrigin(now);
        }

        Seconds = SecondsOf(now);
        if (!isStale || happened is RunEvent.RoundCommitted)
        {
            Sites.Hear(now, happened);
        }

        if (!isStale)
        {
            Timeline.Hear(
                Elapsed(now),
                happened is RunEvent.SlotEnded { Task: { TrainUntil: { } limit } task } slot
                    ? slot with { Task = task with { TrainUntil = Elapsed(limit) } } : happened);
        }

        switch (happened)
        {
            case RunEvent.MemberJoined joined:
                Members = joined.Members;
                Joins += _hasStarted ? 1 : 0;
                break;
            case RunEvent.MemberLeft left: Members = left.Members; break;
            case RunEvent.RoundStarted started:
                _plan = started.Plan;
                _hasStarted = true;
                OpenCounted = 0;
                break;
            case RunEvent.ClientsInvited invited: OnInvited(invited); break;
            case RunEvent.ClientAsked asked: _invited[asked.Client] = Seconds; break;
            case RunEvent.SlotEnded ended: OnSlotEnded(ended); break;
            case RunEvent.SlotReopened: _dropouts--; break;
            case RunEvent.UpdateLate: LateUpdates++; break;
            case RunEvent.RoundFailed failed:
                _failures.Add((failed.Round.Value, failed.Attempt, failed.Reason));
                _plan = null;
                break;
            case RunEvent.RoundCommitted committed:
                _rows.Add(RowOf(committed.Record, SecondsOf(committed.Record.StartedAt), SecondsOf(committed.Record.ClosedAt)));
                if (committed.Record.Round.CompareTo(Participation.Last) > 0)
                {
                    // After a failover, the new aggregator may report a round a second time.
                    Participation.Enter(committed.Record);
                    Keep(committed.Record);
                }

                _plan = null;
                break;
        }

        Changed?.Invoke(happened);
        Heard?.Invoke(now, happened);
    }

    /// <summary>Returns what the committed rounds say about the run's model.</summary>
    public ModelEvidence GatherEvidence(RunOptions run) =>
        new(run) { Last = _last, ReadRounds = (first, count) => _metrics.Skip(first - 1).Take(count) };

    public RunSummary Summarise(string scenario, RunOptions options, RunEnd end, long events, int threads) => new()
    {
        Scenario = scenario,
        Seed = options.Seed,
        Rounds = options.RoundsMax,
        CommittedRounds = end.CommittedRounds,
        Accuracy = Reported?.Accuracy,
        Loss = Reported?.Loss,
        MeasuredOn = Reported?.MeasuredOn,
        Named = Reported?.Named,
        EvaluationProblem = _rows.LastOrDefault(row => row.Problem is not null)?.Problem,

        // Sites evaluate the model that a round starts from, so their scores belong to the previous round's model.
        MeasuredRound = Reported is { MeasuredOn: { } on } row ? row.Round - (on == "test" ? 0 : 1) : null,
        Epsilon = _rows.Count == 0 ? null : _rows[^1].Epsilon,
        Delta = options.Privacy?.Delta,
        VirtualSeconds = Seconds,
        WallSeconds = wallSeconds(),
        ClientUpdates = _rows.Sum(row => (long)row.Counted + row.Carried),
        Stragglers = Missed.Stragglers,
        Silent = Missed.Silent,
        Dropouts = Missed.Dropouts,
        Refused = _refused,
        LateUpdates = LateUpdates,
        FailedAttempts = _failures.Count,
        Joins = Joins,
        ModelDigest = end.Model.ToString(),
        Best = Best is { } best ? new BestRound(best.Goal.Name, best.Round.Value, best.Model.ToString(), best.Value) : null,
        Reason = end.Reason,
        Outcome = LifecycleState.Ended.Of(end.Reason).Outcome,
        Partial = end.IsPartial ? RunFilter.WordFor(end.Reason) : null,
        EndDetail = end.Detail,
        Events = events,
        Threads = threads,
    };

    /// <summary>
    /// In asynchronous runs, a site's task starts when the site is invited, and may continue after the model has been updated.
    /// </summary>
    private void OnInvited(RunEvent.ClientsInvited invited)
    {
        _plan = invited.Plan;
        foreach (PlannedSlot slot in invited.Plan.Slots.Skip(invited.FirstSlot))
        {
            _invited[slot.Client] = Seconds;
        }
    }

    private OverdueTasks FollowOverdueTasks()
    {
        var overdue = new OverdueTasks(Sites.Incidents) { Changed = CorrectRow };
        Sites.Incidents.Changed += overdue.Revise;
        return overdue;
    }

    private void CorrectRow(int round)
    {
        int index = _rows.Count == 0 || _rows[^1].Round < round ? -1 : _rows.FindLastIndex(row => row.Round == round);
        if (index >= 0)
        {
            _rows[index] = _rows[index] with { Overdue = Overdue.Count(round, _rows[index].Attempt) };
        }
    }

    private void Keep(RoundRecord record)
    {
        _last = record;
        _metrics.Add(record.Metrics);
        Counted.Enter(record);
    }

    private void OnSlotEnded(RunEvent.SlotEnded ended)
    {
        switch (ended.Outcome)
        {
            case SlotOutcome.Counted: OpenCounted++; break;
            case SlotOutcome.Straggler when !ended.Task.IsCalledOff:
                _stragglers++;
                Overdue.Add(ended.Client, ended.Key.Round.Value, ended.Key.Attempt);
                break;
            case SlotOutcome.DroppedOut or SlotOutcome.Declined: _dropouts++; break;
            case SlotOutcome.Refused: _refused++; break;
        }

        if (_plan is not { } plan)
        {
            return;
        }

        if (_bars.Count >= barsMax)
        {
            BarsLeftOut++;
            return;
        }

        _bars.Add(new TimelineBar(
            ended.Key.Round.Value, ended.Key.Attempt, ended.Key.Slot, ended.Client.Value,
            _invited.Remove(ended.Client, out double invited) ? invited : SecondsOf(plan.StartedAt), Seconds, ended.Outcome, ended.Detail)
        {
            IsCalledOff = ended.Task.IsCalledOff,
        });
    }

    private ReportedRound RowOf(RoundRecord record, double startedSeconds, double closedSeconds)
    {
        int carried = record.Carried;
        return new ReportedRound
        {
            Round = record.Round.Value,
            Attempt = record.Attempt,
            StartedSeconds = startedSeconds,
            ClosedSeconds = closedSeconds,
            Members = Members,
            Asked = record.Cohort.Count,
            Counted = record.Accepted.Count - carried,
            Carried = carried,
            Stragglers = record.Stragglers.Count,
            Dropouts = record.Dropouts.Count,
            Overdue = Overdue.Count(record.Round.Value, record.Attempt),
            Refused = record.Refused.Count,
            TrainLoss = record.Metrics.TrainLoss,
            LocalLoss = record.Metrics.LocalLoss,
            LocalAccuracy = record.Metrics.LocalAccuracy,
            Epsilon = record.Privacy?.Epsilon,
            EvaluatedLoss = record.Metrics.EvaluatedLoss,
            EvaluatedAccuracy = record.Metrics.EvaluatedAccuracy,
            Measure = record.Metrics.Measure,
            ValidationLoss = record.Metrics.ValidationLoss,
            Named = record.Metrics.TestedSites is null ? record.Metrics.Named : record.Metrics.Named.Trained().OrNull(),
            Problem = record.Metrics.Problem,
            Return = record.Return,
            HasFittedLayer = record.HasFittedLayer,
            UpdateNorm = record.Metrics.UpdateNorm,
            WallSeconds = wallSeconds(),
            NextModel = record.NextModel.ToString(),
        };
    }

    private double SecondsOf(Instant moment) => _earlierSeconds + (moment - _origin).TotalSeconds;
}
