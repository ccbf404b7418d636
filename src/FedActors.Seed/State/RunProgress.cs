namespace FedActors.Seed.State;

/// <summary>
/// The progress of one run, and what the run is waiting for. Updated from the run's
/// events. Thread-safe.
/// </summary>
internal sealed class RunProgress
{
    private readonly Lock _gate = new();
    private readonly Func<Instant> _clock;
    private readonly FederationOptions _options;
    private RunOptions _run;
    private int? _needed;
    private QueryOptions? _cohort;
    private readonly Dictionary<ClientId, TaskKey> _working = [];
    private readonly Dictionary<ClientId, string> _unfit = [], _empty = [];
    private readonly Dictionary<ClientId, (Incarnation Incarnation, bool IsMember)> _known = [];
    private readonly Dictionary<ClientId, Capabilities> _stated = [];
    private readonly HashSet<ClientId> _silent = [];
    private Steering _steering = Steering.None;
    private Epoch? _ledIn;
    private Alarm.StoreTrouble? _notTaken;
    private string _phase = "waiting";
    private string _wish = "run";
    private RunEnd? _end;
    private RoundPlan? _open;
    private int _counted;
    private int? _committed;
    private int? _members;
    private RoundMetrics? _metrics;
    private double? _epsilon;
    private RunNotice? _notice;
    private IterationReport? _iteration;

    public RunProgress(Func<Instant> clock, FederationOptions options, RunExports exports)
    {
        (_clock, _options, _run, Exports) = (clock, options, options.Run, exports);
        Spending = _run.Local.ExamplePrivacy is { } noise ? new ExampleSpending(_run.Local, noise) : null;
    }

    /// <summary>The run's life-cycle record; null for a run that has none yet.</summary>
    public RunRecord? Record { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public bool IsConcurrent => Record is { IsConcurrent: true };

    public RunExports Exports { get; }

    public ScoreWait Scores { get; } = new();

    /// <summary>The nodes' sessions in this run.</summary>
    public SessionHub? Sessions { get; set; }

    /// <summary>Returns the number of nodes that are waiting without a session while the sites agree on columns.</summary>
    public Func<int>? Waiting { get; set; }

    /// <summary>The number of nodes connected for this run.</summary>
    public int Connected => Math.Max(Sessions?.Count ?? 0, Waiting?.Invoke() ?? 0);

    /// <summary>The number of sites in the run, or null if this seed node is not the leader.</summary>
    public int? Members => _gate.Read(() => _members);

    public bool HasEnded => _gate.Read(() => _end is not null);

    /// <summary>The alarm raised if the store rejects a round's commit; otherwise null.</summary>
    public Alarm? Alarm => _gate.Read(() => _notTaken);

    /// <summary>The sites' task durations and evaluations, unless they are secret.</summary>
    public SiteHistory Sites { get; } = new();

    /// <summary>
    /// The reason why sites report no per-site metrics (<c>masked</c> or <c>private</c>), or null if sites may report them.
    /// </summary>
    public string? SitesHidden => _run.Encryption is not null ? "masked" : _run.WithholdsLosses ? "private" : null;

    /// <summary>The sites' example-level privacy spending, or null if the run does not use example-level privacy.</summary>
    public ExampleSpending? Spending { get; }

    /// <summary>The name of the run.</summary>
    public string RunId => _run.RunId;

    /// <summary>Whether an operator has set the number of sites that the run waits for.</summary>
    public bool IsQuorumGiven { get; private set; }

    /// <summary>The sites that have not accepted the run.</summary>
    public SiteDecisions? Decisions { get; set; }

    /// <summary>The run's quorum, including operators' changes.</summary>
    public (int MembersMin, int UploadsMin) Quorum => _gate.Read(() => (_run.MembersMin, _run.UploadsMin));

    /// <inheritdoc cref="RoundOptions.SmallestShift"/>
    public int? SmallestShift => _gate.Read(() => _run.SmallestShift);

    /// <summary>Whether the run is asynchronous, so that no site waits for another.</summary>
    public bool IsAsynchronous => _run.Versions is not null;

    /// <summary>The run's name if its participating sites may be shown, or null if site sampling is secret.</summary>
    public string? OpenlySampledRun => _run.Privacy?.Mechanism == PrivacyMechanism.Central ? null : RunId;

    /// <summary>The run's options, including operators' changes.</summary>
    public RunOptions Run => _gate.Read(() => _run);

    public bool HasRounds => _gate.Read(() => _committed > 0);

    /// <summary>Null before training begins, and if site sampling is secret.</summary>
    public SiteMeter? Meter { get; set; }

    /// <inheritdoc cref="Meter"/>
    public LeaderTimeline? Timeline { get; set; }

    public CommittedRounds Rounds { get; } = new();

    /// <summary>Returns the names of the connected sites that have stated the given condition.</summary>
    public string[] SitesWith(Func<Capabilities, bool> condition) => [.. _gate.Read(() => _stated.ToArray())
        .Where(site => condition(site.Value)).Select(site => Sessions?.NameOf(site.Key) ?? $"{site.Key}")
        .Order(StringComparer.Ordinal)];

    /// <summary>Shows a notice until the next round starts or commits.</summary>
    public void Note(RunNotice notice) => _gate.Read(() => _notice = notice);

    /// <summary>Switches to options with other defaults, keeping the quorum.</summary>
    public void Use(RunOptions run) => _gate.Read(() => _run = _steering.ApplyTo(run));

    /// <summary>Sets the cohort that answers every query of the run.</summary>
    public void Fix(QueryOptions cohort) => _gate.Read(() => _cohort = cohort);

    /// <summary>Updates the status with a finished boosting iteration and exports the iteration's metrics.</summary>
    public void Iterate(IterationReport report)
    {
        Show(report);
        Exports.Iterate(report);
    }

    /// <summary>Updates the status with the number of trees and their test metrics.</summary>
    public void Show(IterationReport report) => _gate.Read(() => _iteration = report);

    /// <summary>Whether the current round sends this model or query to its sites.</summary>
    public bool Asks(Sha256Digest blob) => _gate.Read(() => _open?.Model == blob);

    /// <summary>Whether this is the last model of a training run that has ended.</summary>
    public bool HasTrained(Sha256Digest blob) => _options.Study is null && _gate.Read(() => _end?.Model == blob);

    public void Lead(Epoch epoch) => _gate.Read(() => (_ledIn, _members) = (epoch, 0));

    /// <summary>
    /// Loads the run's stored state when this seed node becomes the leader: its last committed round and its desired state.
    /// </summary>
    /// <param name="spentBefore">
    /// The epsilon that other runs on the same population have spent. It is used if this run has no round yet.
    /// </param>
    public void Resume(Epoch epoch, RoundRecord? last, RunWish wish, double? spentBefore = null)
    {
        lock (_gate)
        {
            if (_ledIn != epoch)
            {
                return;
            }

            _committed = last?.Round.Value ?? 0;
            _metrics = last?.Metrics;
            _epsilon = last?.Privacy?.Epsilon ?? spentBefore ?? (_run.Privacy is null ? null : 0);
            _wish = wish.ToString().ToLowerInvariant();
        }
    }

    /// <summary>Records what the run is waiting for before it can begin.</summary>
    public void Wait(RunNotice notice)
    {
        lock (_gate)
        {
            if (_ledIn is not null)
            {
                (_phase, _committed, _notice) = ("waiting", _committed ?? 0, notice);
            }
        }
    }

    /// <summary>Applies an operator's change to the quorum, and returns whether the quorum changed.</summary>
    public bool Change(Steering quorum)
    {
        lock (_gate)
        {
            (RunOptions before, _run, _steering) = (_run, quorum.ApplyTo(_run), quorum);
            IsQuorumGiven |= quorum.MembersMin is not null;
            return _run != before;
        }
    }

    /// <summary>Notes that an operator has stopped a run that had already ended, which can then no longer be resumed.</summary>
    public void Seal() => _gate.Read(() => _wish = _end is null ? _wish : "stop");

    public void NotLead() => _gate.Read(() => (_ledIn, _members, _open, _notTaken) = (null, null, null, null));

    public void End(RunEnd end)
    {
        lock (_gate)
        {
            (_phase, _open, _committed, _end, _notice) = ("ended", null, end.CommittedRounds, end, new RunNotice.Ended(end));
            _wish = end.Reason == RunEndReason.Stopped ? "stop" : _wish;
            _notTaken = null;
            _working.Clear();
        }
    }

    public void Hear(RunEvent happened)
    {
        lock (_gate)
        {
            switch (happened)
            {
                case RunEvent.MemberJoined joined:
                    _members = joined.Members;
                    _known[joined.Client] = (joined.Incarnation, true);
                    _silent.Remove(joined.Client);
                    break;
                case RunEvent.MemberLeft left:
                    _members = left.Members;
                    _known[left.Client] = (left.Incarnation, false);
                    _unfit.Remove(left.Client);
                    _empty.Remove(left.Client);
                    _stated.Remove(left.Client);
                    break;
                case RunEvent.MemberDescribed described:
                    _unfit.Remove(described.Client);
                    _stated[described.Client] = described.Capabilities;
                    break;
                case RunEvent.MemberSilent silent: _silent.Add(silent.Client); break;
                case RunEvent.MemberHeard heard: _silent.Remove(heard.Client); break;
                case RunEvent.MemberUnfit unfit: _unfit[unfit.Client] = unfit.Reason; break;
                case RunEvent.MemberEmpty { Reason: { } reason } empty: _empty[empty.Client] = reason; break;
                case RunEvent.MemberEmpty filled: _empty.Remove(filled.Client); break;
                case RunEvent.WaitingForMembers { Missing: { } missing } when _cohort is not null:
                    (_phase, _notice) = ("waiting",
                        new RunNotice.SitesMissing(_cohort.NamesOf(missing), _cohort.Cohort.Count, IsFixed: true, _options));
                    break;
                case RunEvent.WaitingForMembers { Served: not null } turns:
                    (_phase, _needed) = ("waiting", null);
                    _notice = new RunNotice.NextShift(turns.Members, turns.Needed, _run.UploadsMin);
                    break;
                case RunEvent.SlotReopened reopened when _notice is RunNotice.SitesMissing:
                    _working[reopened.Client] = reopened.Key;
                    (_phase, _notice) = ("collecting", null);
                    break;
                case RunEvent.WaitingForMembers waiting: (_phase, _needed, _notice) = ("waiting", waiting.Needed, Missing(waiting.Members, waiting.Needed)); break;
                case RunEvent.WaitingForAbove waiting: (_phase, _needed, _notice) = ("waiting", null, new RunNotice.AboveIsBusy(waiting.Round?.Value)); break;
                case RunEvent.RoundStarted started: Open(started.Plan); break;
                case RunEvent.ClientsInvited invited: Ask(invited.Plan, invited.FirstSlot); break;
                case RunEvent.ClientAsked asked: _working[asked.Client] = asked.Key; break;
                case RunEvent.SlotEnded ended:
                    _counted += ended.Outcome == SlotOutcome.Counted ? 1 : 0;
                    _working.Remove(ended.Client);
                    break;
                case RunEvent.RoundFailed { HasWrapped: true }: (_open, _notTaken) = (null, null); break;
                case RunEvent.RoundFailed failed:
                    (_open, _notTaken, _notice) = (null, null,
                        new RunNotice.AttemptFailed(failed.Round.Value, failed.Attempt, DeclineAdvice.Explain(failed)));
                    break;
                case RunEvent.JournalTrouble trouble: NotTaken(trouble); break;
                case RunEvent.RoundCommitted committed:
                    (_open, _committed, _notTaken) = (null, committed.Record.Round.Value, null);

                    // A paused run still commits the round that is in progress.
                    _notice = _phase == "paused" ? new RunNotice.Paused() : null;
                    _metrics = committed.Record.Metrics;
                    _epsilon = committed.Record.Privacy?.Epsilon;
                    break;
                case RunEvent.Paused: (_phase, _wish, _notice) = ("paused", "pause", new RunNotice.Paused()); break;
                case RunEvent.Resumed: (_phase, _wish, _notice) = ("waiting", "run", null); break;
            }

            // The aggregator reports the waiting state only once, so recount the sites as they join and leave.
            if (_phase == "waiting" && _needed is { } needed && happened is RunEvent.MemberJoined or RunEvent.MemberLeft or RunEvent.MemberUnfit or RunEvent.MemberDescribed or RunEvent.MemberEmpty)
            {
                _notice = Missing(_known.Count(client => client.Value.IsMember && LackOf(client.Key) is null), needed);
            }
        }
    }

    public TaskKey? TaskOf(ClientId client) => _gate.Read<TaskKey?>(() => _working.TryGetValue(client, out TaskKey key) ? key : null);

    /// <summary>
    /// Returns a connected node's state: idle, working, not selected, suspected (connected but unresponsive), or connected (no
    /// heartbeat yet).
    /// </summary>
    public string StateOf(ClientId client, Incarnation incarnation) =>
        _gate.Read(() => !_known.TryGetValue(client, out (Incarnation Incarnation, bool IsMember) known) || known.Incarnation != incarnation ? "connected"
            : !known.IsMember || _silent.Contains(client) ? "suspected"
            : _working.ContainsKey(client) ? "working"
            : LackOf(client) is { } lack ? $"not selected: {lack}"
            : StateWithoutTask);

    /// <summary>While an analysis waits for other sites, a node is shown alike before and after the cohort is fixed.</summary>
    private string StateWithoutTask => _notice is RunNotice.SitesMissing ? "connected" : "idle";

    /// <summary>
    /// Returns the run state that is published to cluster members, or null if this seed node is not the leader.
    /// </summary>
    public RunState? RunState(string seed) =>
        _gate.Read<RunState?>(() =>
            _ledIn is not null ? new RunState(RunId, _phase, _committed ?? 0, _open?.Round.Value, RoundsMax, seed) : null);

    /// <summary>
    /// Returns the run's status, or null if this seed node is not the leader or has not read the run's journal yet.
    /// </summary>
    public RunStatus? Status() => Status(Sessions?.Objections ?? [], client => Sessions?.NameOf(client));

    /// <inheritdoc cref="Status()"/>
    /// <param name="objections">The nodes that refuse a run's model.</param>
    public RunStatus? Status(IReadOnlyList<NodeObjection> objections, Func<ClientId, string?>? nameOf)
    {
        IReadOnlyList<string> undecided = Decisions?.Sentences() ?? [];
        bool isDeclined = Decisions?.IsDeclined() == true;
        string[] coming = Decisions?.Coming ?? [], objecting = [.. Decisions?.Objecting ?? []];
        lock (_gate)
        {
            if (_ledIn is null || _committed is not { } committed)
            {
                return null;
            }

            OpenRound? open = _open is not { } plan ? null : new OpenRound(
                plan.Round.Value, plan.Attempt, plan.Slots.Count, _counted, plan.UploadsWanted, plan.UploadsMin,
                Math.Max(0, (plan.Deadline - _clock()).TotalSeconds))
            {
                Working = [.. _working.Keys], PaceSeconds = plan.Pace?.TotalSeconds,
            };
            bool lacksNodes = _notice is RunNotice.NodesMissing or RunNotice.QuorumMissing or RunNotice.MasksNeedMore;
            RunNotice? notice = lacksNodes ? WhyMissing(_notice!, objections, nameOf) : _notice;
            string? cause = lacksNodes ? $"{notice!.Cause}{WhoHasLeft(nameOf)}" : notice?.Cause;

            // Before the first answer, a silent site is missing only once the life cycle has stopped allowing for its start.
            bool isStarting = committed == 0 && Record?.State is LifecycleState.Running;
            string? next = notice is RunNotice.SitesMissing missing
                && missing.Sites.All(site => coming.Contains(site) || (isStarting && !objecting.Contains(site)))
                ? "no action is needed while these sites prepare for the run or finish others" : notice?.Next;
            if (undecided.Count > 0 && _end is null)
            {
                cause = string.Join(". ", undecided.Prepend(cause).OfType<string>());
                next = _notice?.SitesPresent is null ? next : RunNotice.AskTheSites;
            }

            next = _notice?.SitesPresent is { } sites && FewerSites.Advice(_run, sites, hasModel: committed > 0) is { } advice ?
                $"{next}. If they do not return: {advice}" : next;
            var status = new RunStatus(
                RunId, _wish, _phase, committed, RoundsMax, open, _metrics?.Loss ?? _iteration?.Find("loss"),
                _metrics?.Accuracy ?? _iteration?.Find("accuracy"), _epsilon, _run.Privacy?.EpsilonMax,
                _run.Privacy?.Delta, cause, _metrics?.MeasuredOn)
            {
                Measured = _metrics,
                Steering = _steering == Steering.None ? null : _steering,
                Next = next,
                DetailForSites = notice?.CauseForSites,
                IsFailing = notice is { IsFailure: true },
                IsDeclined = isDeclined && _phase == "waiting",
                Members = _end is null ? _members : null,
                IsStudy = _options.Study is not null,
                Trees = _iteration?.Iteration,
                TreesMax = _iteration?.IterationsMax,
                TrialLosses = _iteration?.ValidationLosses,
                Purpose = _open?.Query?.Purpose,
                Sites = _cohort?.Names,
            };

            // An end is shown once it is announced, when the final numbers are known.
            status = Record is { } record && (record.End is null || _end is not null)
                ? RunAdvice.Project(status, record, _options with { Run = _run }) : status;
            return status with { Next = status.Next is null ? null : RunAdvice.For(RunId, status.Next) };
        }
    }

    private int RoundsMax => _options.Study is null ? _run.RoundsMax : 0;

    private string? LackOf(ClientId client) => _unfit.GetValueOrDefault(client) ?? _empty.GetValueOrDefault(client);

    /// <summary>
    /// Extends the notice about missing nodes with the name of a node that is connected but cannot take part, if there is one.
    /// </summary>
    private RunNotice WhyMissing(RunNotice missing, IReadOnlyList<NodeObjection> objections, Func<ClientId, string?>? nameOf) =>
        objections.Where(objection => objection.RunId == RunId).ToArray() is [var first, ..] refusing
            ? new RunNotice.ModelRefused(missing.Cause, refusing.Length, first.Name, first.Reason)
        : _unfit.Keys.Union(_empty.Keys).ToArray() is [var site, ..] lacking ? new RunNotice.NodesUnfit(missing.Cause, lacking.Length, nameOf?.Invoke(site) ?? $"{site}", LackOf(site)!)
        : missing;

    private string WhoHasLeft(Func<ClientId, string?>? nameOf)
    {
        const int NamedMax = 5;
        string[] left = [.. _known.Where(site => !site.Value.IsMember).Select(site => nameOf?.Invoke(site.Key)).OfType<string>().Order(StringComparer.Ordinal)];
        return left.Length == 0 ? ""
            : $". {string.Join(", ", left.Take(NamedMax))}{(left.Length > NamedMax ? $" and {left.Length - NamedMax} more" : "")} {(left.Length == 1 ? "has" : "have")} left";
    }

    private RunNotice Missing(int able, int needed) =>
        needed <= _run.MembersNeeded(HasRounds) || needed > Math.Max(_run.UploadsMin, Steering.MaskedMin(_run))
            ? new RunNotice.NodesMissing(able, needed)
        : needed > _run.UploadsMin && _run.Encryption is not null ? new RunNotice.MasksNeedMore(able, needed)
        : new RunNotice.QuorumMissing(able, needed);

    private void NotTaken(RunEvent.JournalTrouble trouble)
    {
        // Ignore commit failures that an aggregator reports after it has stepped down.
        if (_ledIn is not null)
        {
            DateTimeOffset since = _notTaken is { } known && known.Round == trouble.Round.Value ? known.Since : TimeProvider.System.GetUtcNow();
            (_notTaken, _notice) = (new Alarm.StoreTrouble(trouble.Round.Value, trouble.Reason, since,
                IsConcurrent ? RunId : null), new RunNotice.NotCommitted(trouble.Round.Value));
        }
    }

    private void Open(RoundPlan plan)
    {
        _needed = null;

        // Keep showing why the previous attempt failed until the round commits, but drop a notice about missing sites.
        (_phase, _counted, _notice) = ("collecting", 0, plan.Attempt > 1 && _notice is not RunNotice.SitesMissing ? _notice : null);
        if (plan.Slots.Count > 0 && plan.Slots[0].Deferred is null)
        {
            // Only synchronous rounds reset the set of working sites. In an asynchronous run, sites keep working across model
            // versions.
            _working.Clear();
        }

        Ask(plan, firstSlot: 0);
    }

    private void Ask(RoundPlan plan, int firstSlot)
    {
        _open = plan;
        for (int slot = firstSlot; slot < plan.Slots.Count; slot++)
        {
            _working[plan.Slots[slot].Client] = plan.KeyOf(slot);
        }
    }
}
