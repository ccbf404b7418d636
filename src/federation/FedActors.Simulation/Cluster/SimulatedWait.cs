namespace FedActors.Simulation.Cluster;

/// <summary>
/// Applies <c>run.wait-max</c> to a simulated run, in virtual time. Like a cluster's life cycle, it adds up the waits between
/// two commits, and it outlasts a failover.
/// </summary>
/// <param name="firstLimit">The longer limit before the first round; null if there is none.</param>
internal sealed class SimulatedWait(SimulatedRun run, TimeSpan limit, TimeSpan? firstLimit)
{
    private const int NamedMax = 20;

    // An expired run may have no leader, or lose it before the end is recorded.
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    // A site that has started connects within this time.
    private static readonly TimeSpan ConnectMax = TimeSpan.FromMinutes(1);

    private readonly HashSet<ClientId> _visitors = [];
    private IReadOnlyList<ClientId>? _missing;
    private long? _since;
    private TimeSpan _spent;
    private bool _hasTimer;

    /// <summary>The sites without which the run has begun, when its first wait expired; otherwise null.</summary>
    public IReadOnlyList<ClientId>? NeverCame { get; private set; }

    /// <summary>
    /// The time of the last site to arrive within the first wait's limit. The wait is extended only that far, because each idle
    /// day takes seconds to simulate.
    /// </summary>
    public TimeSpan? LastArrival { get; } = run.Cluster.Options.Devices.Sites.Values
        .Select(site => site.Machine).Where(site => !site.IsUpAt(TimeSpan.Zero))
        .SelectMany(site => site.ListChanges().Where(change => change.IsUp && change.At <= firstLimit).Take(1))
        .Max(change => (TimeSpan?)change.At);

    private EventLoop Loop => run.Cluster.Loop;

    private IEnumerable<ClientId> Sites => Enumerable.Range(0, run.Cluster.Centres).Select(site => new ClientId(site));

    private TimeSpan Waited => _spent + TimeSpan.FromMicroseconds(Loop.Microseconds - (_since ?? Loop.Microseconds));

    public void Hear(RunEvent happened)
    {
        switch (happened)
        {
            case RunEvent.WaitingForMembers waiting:
                _missing = waiting.Served is { } served ? [.. Sites.Except(served)] : waiting.Missing;
                Begin();
                break;
            case RunEvent.MemberJoined joined when run.Journal.LastRound == 0:
                _visitors.Add(joined.Client);
                break;
            case RunEvent.RoundFailed { Attempt: > 1 }:
                Begin();
                break;
            case RunEvent.SlotReopened when run.Options.Queries is not null:
            case RunEvent.RoundStarted { Plan: { Attempt: 1 } or { Query: not null } }:
                (_spent, _since) = (Waited, null);
                break;
            case RunEvent.RoundCommitted or RunEvent.Paused:
                (_spent, _since, _missing) = (TimeSpan.Zero, null, null);
                break;
        }
    }

    private void Begin()
    {
        _since ??= Loop.Microseconds;
        if (!_hasTimer)
        {
            CheckAfter(limit - Waited);
        }
    }

    private void CheckAfter(TimeSpan delay)
    {
        _hasTimer = true;
        Loop.After(delay, Check);
    }

    private void Check()
    {
        _hasTimer = false;
        if (_since is null || run.End is not null)
        {
            return;
        }

        if (Waited < limit)
        {
            CheckAfter(limit - Waited);
            return;
        }

        bool awaitsArrival =
            run.Journal.LastRound == 0 && TimeSpan.FromMicroseconds(Loop.Microseconds) < LastArrival + ConnectMax;
        if (!awaitsArrival && run.Leader is { IsAlive: true } leader && !TryShortStart(leader))
        {
            leader.Inbox.Tell(
                new RunInput.WaitExpired($"it waited longer than run.wait-max for {NameAbsent(leader)}{AdviseOnShifts()}"));
        }

        CheckAfter(RetryAfter);
    }

    private bool TryShortStart(AggregatorProcess leader)
    {
        ClientId[] present = leader.Machine.Roster.ListPresent();
        int masksMin = run.Options.Queries is { IsMasked: true }
            ? SecAggSetting.PairSize
            : Steering.MaskedMin(run.Options);
        bool hasQuorum = present.Length >= ShortStart.CountFewest(run.Options, masksMin);
        bool awaitsOthers = run.Journal.LastRound == 0 && present.Length < leader.Machine.Options.MembersExpected;
        if (!hasQuorum || !awaitsOthers)
        {
            return false;
        }

        (NeverCame, _spent, _since) = ([.. Sites.Except(present)], TimeSpan.Zero, null);
        run.StartShort(present.Length);
        return true;
    }

    /// <summary>Returns what the masks need, if every site has come and yet no round was committed.</summary>
    private string AdviseOnShifts()
    {
        if (!run.Options.HidesUpdates || run.Journal.LastRound > 0 || _visitors.Count < run.Cluster.Centres)
        {
            return "";
        }

        return $". {(run.Options.Queries is null ? MaskedShifts.DescribeForTraining(run.Options) : MaskedShifts.ForQueries)}";
    }

    private string NameAbsent(AggregatorProcess leader)
    {
        ClientId[] absent = [.. (_missing ?? Sites.Where(site => !leader.Machine.Roster.IsPresent(site))).Take(NamedMax)];
        IEnumerable<string> names = absent.Select(run.NameSite);
        return absent.Length == 0 ? "enough updates for a round" : string.Join(", ", names);
    }
}
