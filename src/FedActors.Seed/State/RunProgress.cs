namespace FedActors.Seed.State;

/// <summary>What this seed node knows about one run. It collects facts for a <see cref="RunView"/>. Thread-safe.</summary>
internal sealed class RunProgress
{
    private readonly Lock _gate = new();
    private readonly Func<Instant> _clock;
    private readonly TimeProvider _time;
    private readonly SiteStates _siteStates = new();

    // The options include the operators' changes, which _steering keeps.
    private FederationOptions _options;
    private Steering _steering = Steering.None;
    private RunActivity _activity = new();
    private QueryOptions? _cohort;
    private ClientId[]? _attending;
    private IterationReport? _iteration;
    private (RunCost? Cost, TimeLeft? Left) _outlook;
    private Alarm.StoreTrouble? _storeTrouble;

    // The epoch in which this seed node leads; null if it does not.
    private Epoch? _epoch;

    public RunProgress(Func<Instant> clock, TimeProvider time, FederationOptions options, RunExports exports)
    {
        _clock = clock;
        _time = time;
        Scores = new ScoreWait(time);
        _options = options;
        Exports = exports;
        RunId = options.Run.RunId;
        Spending = options.Run.Local.ExamplePrivacy is { } noise ? new ExampleSpending(options.Run.Local, noise) : null;
    }

    /// <summary>The name of the run.</summary>
    public string RunId { get; }

    /// <summary>The run's life-cycle record; null for a run that has none yet.</summary>
    public RunRecord? Record { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The run's options, including operators' changes.</summary>
    public RunOptions Run => _gate.Read(() => _options.Run);

    public RunExports Exports { get; }

    /// <inheritdoc cref="ClusterFacts.LocalNodes"/>
    public LocalNodes? LocalNodes { get; init; }

    public ScoreWait Scores { get; }

    public CommittedRounds Rounds { get; } = new();

    /// <summary>The sites' task durations and evaluations, unless they are secret.</summary>
    public SiteHistory Sites { get; } = new();

    /// <summary>The sites' example-level privacy spending, or null if the run does not use example-level privacy.</summary>
    public ExampleSpending? Spending { get; }

    /// <summary>The nodes' sessions in this run.</summary>
    public SessionHub? Sessions { get; set; }

    /// <summary>Returns the number of nodes that are waiting without a session while the sites agree on columns.</summary>
    public Func<int>? Waiting { get; set; }

    /// <summary>The sites that have not accepted the run.</summary>
    public SiteDecisions? Decisions { get; set; }

    /// <summary>Null before training begins, and if site sampling is secret.</summary>
    public SiteMeter? Meter { get; set; }

    /// <inheritdoc cref="Meter"/>
    public LeaderTimeline? Timeline { get; set; }

    /// <summary>The aggregator of the run's own rounds; null before they begin.</summary>
    public IInbox<RunInput>? Aggregator { get; set; }

    /// <summary>Whether an operator or the end of the first wait has set the number of sites that the run waits for.</summary>
    public bool IsQuorumGiven { get; private set; }

    public bool IsConcurrent => Record is { IsConcurrent: true };

    /// <summary>Whether the run is asynchronous, so that no site waits for another.</summary>
    public bool IsAsynchronous => Run.Versions is not null;

    public bool HasRounds => _gate.Read(() => _activity.Committed > 0);

    public bool HasEnded => _gate.Read(() => _activity.End is not null);

    /// <summary>The number of nodes connected for this run.</summary>
    public int Connected => Math.Max(Sessions?.Count ?? 0, Waiting?.Invoke() ?? 0);

    /// <inheritdoc cref="SiteStates.Members"/>
    public int? Members => _gate.Read(() => _siteStates.Members);

    /// <summary>The alarm raised if the store rejects a round's commit; otherwise null.</summary>
    public Alarm? Alarm => _gate.Read(() => _storeTrouble);

    /// <summary>The run's quorum, including operators' changes.</summary>
    public (int MembersMin, int UploadsMin) Quorum => _gate.Read(() => (_options.Run.FirstMembers, _options.Run.UploadsMin));

    /// <inheritdoc cref="RoundOptions.SmallestShift"/>
    public int? SmallestShift => Run.SmallestShift;

    /// <summary>Why sites report no metrics of their own: <c>masked</c> or <c>private</c>; null if they may.</summary>
    public string? SitesHidden => Run switch
    {
        { Encryption: not null } => "masked",
        { WithholdsLosses: true } => "private",
        _ => null,
    };

    /// <summary>The run's name if its participating sites may be shown, or null if site sampling is secret.</summary>
    public string? OpenlySampledRun => Run.Privacy?.Mechanism == PrivacyMechanism.Central ? null : RunId;

    /// <summary>Returns the names of the connected sites that have stated the given condition.</summary>
    public string[] SitesWith(Func<Capabilities, bool> condition) =>
    [
        .. _gate.Read(() => _siteStates.Stated.ToArray())
            .Where(site => condition(site.Value))
            .Select(site => Sessions?.NameOf(site.Key) ?? $"{site.Key}")
            .Order(StringComparer.Ordinal),
    ];

    public Capabilities? FindStated(ClientId site) => _gate.Read(() => _siteStates.Stated.GetValueOrDefault(site));

    /// <summary>Whether the current round sends this model or query to its sites.</summary>
    public bool Asks(Sha256Digest blob) => _gate.Read(() => _activity.OpenRound?.Model == blob);

    /// <summary>Whether this is the last model of a training run that has ended.</summary>
    public bool HasTrained(Sha256Digest blob) => _gate.Read(() => _options.Kind.TrainsInRounds && _activity.End?.Model == blob);

    public Dictionary<ClientId, RunMembership> ListMemberships() =>
        _gate.Read(() => _siteStates.ListMemberships(hasRunEnded: _activity.End is not null));

    public bool IsSilent(ClientId client) => _gate.Read(() => _siteStates.Silent.ContainsKey(client));

    public TaskKey? TaskOf(ClientId client) =>
        _gate.Read<TaskKey?>(
            () => OpenlySampledRun is not null && _siteStates.Working.TryGetValue(client, out TaskKey key) ? key : null);

    /// <summary>Returns a connected node's state, as one of the <see cref="MemberStates"/>.</summary>
    public string StateOf(ClientId client, Incarnation incarnation)
    {
        lock (_gate)
        {
            if (OpenlySampledRun is null)
            {
                return _siteStates.DescribeAbility(client, incarnation) ?? MemberStates.Connected;
            }

            // While an analysis waits for other sites, a node is shown alike before and after the cohort is fixed.
            string withoutTask = _activity.Notice is RunNotice.SitesMissing ? MemberStates.Connected : MemberStates.Idle;
            return _siteStates.DescribeState(client, incarnation) ?? withoutTask;
        }
    }

    /// <summary>Shows a notice until the next round starts or commits.</summary>
    public void Note(RunNotice notice) => _gate.Read(() => _activity = _activity with { Notice = notice });

    /// <summary>Switches to options with other defaults, keeping the quorum.</summary>
    public void Use(RunOptions run) => _gate.Read(() => _options = _options with { Run = _steering.ApplyTo(run) });

    /// <summary>Sets the sites that answer the run's queries.</summary>
    public void Fix(QueryOptions cohort) => _gate.Read(() => _cohort = cohort);

    /// <summary>Updates the status with a finished boosting iteration and exports the iteration's metrics.</summary>
    public void Iterate(IterationReport report)
    {
        Show(report);
        Exports.Iterate(report);
    }

    /// <summary>Updates the status with the number of trees and their test metrics.</summary>
    public void Show(IterationReport report) => _gate.Read(() => _iteration = report);

    /// <summary>Updates the status with what a contest costs, and how long it still takes.</summary>
    public void Foresee(RunCost? cost, TimeLeft? left) => _gate.Read(() => _outlook = (cost, left));

    public void Lead(Epoch epoch)
    {
        lock (_gate)
        {
            _epoch = epoch;
            _siteStates.Members = 0;
        }
    }

    public void NotLead()
    {
        lock (_gate)
        {
            _epoch = null;
            _siteStates.Members = null;
            _storeTrouble = null;
            _activity = _activity with { OpenRound = null };
        }
    }

    /// <summary>Takes the run's last committed round and its desired state from the store, as a new leader.</summary>
    /// <param name="spentBefore">The epsilon that other runs have spent on the population; used before the first round.</param>
    public void Resume(Epoch epoch, RoundRecord? last, RunWish wish, double? spentBefore = null)
    {
        lock (_gate)
        {
            if (_epoch != epoch)
            {
                return;
            }

            double? unspent = _options.Run.Privacy is null ? null : 0;
            _activity = _activity with
            {
                Wish = wish,
                Committed = last?.Round.Value ?? 0,
                Metrics = last?.Metrics,
                ValidationEnd = last?.Control?.ValidationEnd,
                Epsilon = last?.Privacy?.Epsilon ?? spentBefore ?? unspent,
            };
        }
    }

    /// <summary>Records what the run is waiting for before it can begin.</summary>
    public void Wait(RunNotice notice)
    {
        lock (_gate)
        {
            if (_epoch is not null)
            {
                _activity = _activity.Wait(notice) with { Committed = _activity.Committed ?? 0 };
            }
        }
    }

    /// <summary>Applies an operator's change to the quorum, and returns whether the quorum changed.</summary>
    public bool Change(Steering quorum)
    {
        lock (_gate)
        {
            RunOptions before = _options.Run;
            _options = _options with { Run = quorum.ApplyTo(before) };
            _steering = quorum;
            IsQuorumGiven |= (quorum.MembersMin ?? quorum.MembersExpected) is not null;
            bool isExpiry = quorum.MembersMin is null && _options.Run.MembersExpected != before.MembersExpected;
            return _options.Run != before && !isExpiry;
        }
    }

    /// <summary>Notes that an operator has stopped a run that had already ended, which can then no longer be resumed.</summary>
    public void Seal()
    {
        lock (_gate)
        {
            if (_activity.End is not null)
            {
                _activity = _activity with { Wish = RunWish.Stop };
            }
        }
    }

    public void End(RunEnd end)
    {
        lock (_gate)
        {
            _activity = _activity.Finish(end);
            _storeTrouble = null;
            _siteStates.ClearTasks();
        }
    }

    public void Hear(RunEvent happened)
    {
        lock (_gate)
        {
            // An aggregator can still report a failed commit after it has stepped down.
            if (happened is RunEvent.JournalTrouble && _epoch is null)
            {
                return;
            }

            if (happened is RunEvent.SlotReopened reopened && _activity.Notice is RunNotice.SitesMissing)
            {
                _siteStates.Assign(reopened.Client, reopened.Key);
            }

            if (happened is RunEvent.RoundStarted { Plan.Attendance: { } attendance })
            {
                _attending = [.. attendance.Cohort.Select(seat => seat.Client)];
            }

            _siteStates.Apply(_clock(), happened);
            _activity = _activity.Apply(happened, _options, _cohort);
            UpdateAlarm(happened);

            // The aggregator reports a wait only once, so recount the sites as they join and leave.
            if (_activity is { Phase: RunPhase.Waiting, SitesNeeded: { } needed } && SiteStates.ChangesCount(happened))
            {
                _activity = _activity.WaitForSites(_siteStates.CountAble(), needed, _options.SteeredRun);
            }
        }
    }

    /// <inheritdoc cref="ISeedView.Instruct"/>
    public InstructionRequest Instruct(RoundInstruction? instruction)
    {
        if (instruction is not null)
        {
            Aggregator?.Tell(new RunInput.Instruct(instruction));
        }

        lock (_gate)
        {
            return _activity is { End: null, Request: { } request } ? request : InstructionRequest.None;
        }
    }

    /// <summary>Returns the state that is published to cluster members, or null if this seed node is not the leader.</summary>
    public RunState? RunState(string seed)
    {
        lock (_gate)
        {
            if (_epoch is null)
            {
                return null;
            }

            return new RunState(
                RunId, RunFilter.WordFor(_activity.Phase), _activity.Committed ?? 0, _activity.OpenRound?.Round.Value,
                RunSnapshot.CountRoundsMax(_options), seed);
        }
    }

    /// <inheritdoc cref="TakeSnapshot()"/>
    public RunStatus? Status() => TakeSnapshot()?.RenderStatus();

    /// <summary>Returns null if this seed node is not the leader, or has not read the run's journal yet.</summary>
    public RunSnapshot? TakeSnapshot() => TakeSnapshot(Sessions?.Objections ?? [], client => Sessions?.NameOf(client));

    /// <inheritdoc cref="TakeSnapshot()"/>
    /// <param name="objections">The nodes that refuse a run's model.</param>
    public RunSnapshot? TakeSnapshot(IReadOnlyList<NodeObjection> objections, Func<ClientId, string?> findName)
    {
        SiteVerdict[] verdicts = Decisions?.ListUndecided() ?? [];
        SiteProblem[] refusing =
            [.. objections.Where(node => node.RunId == RunId).Select(node => new SiteProblem(node.Name, node.Reason))];
        lock (_gate)
        {
            if (_epoch is null || _activity.Committed is null)
            {
                return null;
            }

            var cluster = new ClusterFacts(_options)
            {
                Cohort = _cohort?.NamesOf(_attending ?? _cohort.Cohort), Core = _cohort?.Core?.Select(_cohort.NameOf).ToArray(),
                Verdicts = verdicts, Refusing = refusing, Awaited = FindAwaited(findName), Iteration = _iteration,
                Cost = _outlook.Cost, TimeLeft = _outlook.Left, LocalNodes = LocalNodes,
            };
            return new RunSnapshot(_activity, AddAbsences(cluster, findName), FindAnnouncedRecord(), _clock())
            {
                Steering = _steering with { MembersExpected = null },
                Members = _siteStates.Members,
                Working = [.. _siteStates.Working.Keys],
            };
        }
    }

    /// <summary>Returns null for a secret sample, which its silent sites would disclose.</summary>
    private RunNotice.SilentSites? FindAwaited(Func<ClientId, string?> findName)
    {
        RunOptions run = _options.Run;
        if (_activity.Phase != RunPhase.Collecting || run.Versions is not null || OpenlySampledRun is null)
        {
            return null;
        }

        RoundPlan? round = _activity.OpenRound;
        ClientId[] sites = [.. _siteStates.Silent.Keys.Where(site => round is null || _siteStates.Working.ContainsKey(site))];
        if (sites is [])
        {
            return null;
        }

        Instant until = sites.Max(site => _siteStates.Silent[site]);
        until = round?.Deadline < until ? round.Deadline : until;
        return new RunNotice.SilentSites(
            [.. sites.Select(site => findName(site) ?? $"{site}").Order(StringComparer.Ordinal)],
            until > _clock() ? until - _clock() : TimeSpan.Zero);
    }

    /// <summary>Only a run that lacks sites needs these lists, which can be long.</summary>
    private ClusterFacts AddAbsences(ClusterFacts cluster, Func<ClientId, string?> findName)
    {
        if (_activity.Notice is not RunNotice.RoundShortage)
        {
            return cluster;
        }

        string Name(ClientId site) => findName(site) ?? $"{site}";
        return cluster with
        {
            Departed = [.. _siteStates.ListDeparted().Select(findName).OfType<string>()],
            Unfit = [.. _siteStates.ListUnfit().Select(each => new SiteProblem(Name(each.Site), each.Reason))],
        };
    }

    /// <summary>An end is shown once it is announced, when the final numbers are known.</summary>
    private RunRecord? FindAnnouncedRecord()
    {
        RunRecord? record = Record;
        return record is { End: not null } && _activity.End is null ? null : record;
    }

    private void UpdateAlarm(RunEvent happened)
    {
        switch (happened)
        {
            case RunEvent.JournalTrouble trouble:
                int round = trouble.Round.Value;
                DateTimeOffset since = _storeTrouble?.Round == round ? _storeTrouble.Since : _time.GetUtcNow();
                _storeTrouble = new Alarm.StoreTrouble(round, trouble.Reason, since, IsConcurrent ? RunId : null);
                break;
            case RunEvent.RoundFailed or RunEvent.RoundCommitted:
                _storeTrouble = null;
                break;
        }
    }
}
