namespace FedActors.Seed.State;

/// <summary>
/// Tracks the current leader, the store's health and the runs that this seed node leads. The state is held in memory, so it can
/// be reported while the store is down. Thread-safe.
/// </summary>
internal sealed class SeedState : IDisposable, IAsyncDisposable
{
    // The number of ended runs to keep in memory. Sites may still be evaluating those runs' final models, and operators may
    // read the results.
    private const int EndedKeptMax = 8;

    private readonly Lock _gate = new();
    private readonly Func<Instant> _clock;
    private readonly Func<RunExports> _openExports;
    private volatile RunProgress[] _runs = [];
    private volatile bool _isLoaded;
    private Task _exportsClosed = Task.CompletedTask;
    private string _role = "no-leader";
    private Epoch _epoch;
    private (string Name, string Address)? _leader;
    private StoreOutage? _storeTrouble;

    /// <param name="own">The run in the seed node's configuration file, or the default options.</param>
    /// <param name="openExports">Opens the exporters for one run; null for no exporters.</param>
    /// <param name="time">The source of dates and durations; null for the system's.</param>
    public SeedState(Func<Instant> clock, FederationOptions own, Func<RunExports>? openExports = null, TimeProvider? time = null)
    {
        Time = time ?? TimeProvider.System;
        (_clock, _openExports) = (clock, openExports ?? (() => RunExports.Of(_ => { })));
        Reader = own.Reader;
        Idle = new RunProgress(clock, Time, own, RunExports.Muted());

        // Report mistakes in the export settings now, and not when the first run begins.
        _openExports().Dispose();
    }

    /// <summary>
    /// Stands in for the current run while there is none. It has a status only in a region that waits for its parent.
    /// </summary>
    public RunProgress Idle { get; }

    /// <summary>The reader of the seed node's own settings.</summary>
    public FederationReader Reader { get; }

    /// <summary>
    /// The run that commands refer to by default: the first unfinished queued run, or else the one that ended last.
    /// </summary>
    public RunProgress Current => _runs.FirstOrDefault(run => run is { IsConcurrent: false, HasEnded: false })
        ?? _runs.Where(run => !run.IsConcurrent).MaxBy(run => run.Record?.Since) ?? Idle;

    /// <summary>Whether this seed node is the leader and has loaded the stored runs.</summary>
    public bool IsLoaded { get => _isLoaded; set => _isLoaded = value; }

    public ModelHandovers Handovers { get; } = new(TimeProvider.System);

    public Instant Now => _clock();

    /// <inheritdoc cref="RoundPorts.Standstills"/>
    public Func<IReadOnlyList<Standstill>> Standstills { get; init; } = () => [];

    /// <inheritdoc cref="ClusterFacts.LocalNodes"/>
    public LocalNodes? LocalNodes { get; init; }

    public TimeProvider Time { get; }

    /// <summary>The runs that this leader has offered to sites, in that order, including the last few that have ended.</summary>
    public IReadOnlyList<RunProgress> Runs => _runs;

    public bool IsLeading => _gate.Read(() => _role == "leading");

    /// <summary>Null unless this seed node is the leader.</summary>
    public Epoch? LeadingEpoch => _gate.Read<Epoch?>(() => _role == "leading" ? _epoch : null);

    /// <summary>The conditions that need an operator's attention.</summary>
    public IReadOnlyList<Alarm> Alarms =>
    [
        .. _gate.Read(() => _storeTrouble) is { } away ? [away.Alarm] : Array.Empty<Alarm>(),
        .. Runs.Select(run => run.Alarm).OfType<Alarm>(),
        .. Runs.SelectMany(run => run.Exports.Alarms).Distinct().Select(trouble => new Alarm.Export(trouble)),
    ];

    /// <summary>Whether a node may still be reconnecting after a standstill, so that its missing session says nothing.</summary>
    /// <param name="absence">The time since its last request ended.</param>
    public bool MayBeReconnecting(TimeSpan absence) =>
        Now is var now && Standstills() is [.., var last] && now < last.ReturnsEnd && absence < now - last.From;

    public RunProgress? Find(string runId) => Runs.FirstOrDefault(run => run.RunId == runId);

    /// <summary>Adds a run, replacing any earlier entry with that name.</summary>
    public RunProgress Add(FederationOptions options, RunRecord? record)
    {
        lock (_gate)
        {
            var added = new RunProgress(_clock, Time, options, _openExports()) { Record = record, LocalNodes = LocalNodes };
            added.Lead(_epoch);
            IEnumerable<RunProgress> ended = _runs.Where(old => old.HasEnded && old != Current).OrderBy(old => old.Record?.Since);
            Remove([.. ended.SkipLast(EndedKeptMax).Union(_runs.Where(old => old.RunId == added.RunId))]);
            _runs = [.. _runs, added];
            return added;
        }
    }

    /// <summary>Drops a run whose stored record has changed, or with null all runs.</summary>
    public void Forget(string? run)
    {
        lock (_gate)
        {
            Remove([.. _runs.Where(old => run is null || old.RunId == run)]);
        }
    }

    public void Lead(string name, string address, Epoch epoch)
    {
        lock (_gate)
        {
            (_role, _epoch, _leader) = ("leading", epoch, (name, address));
            Remove(_runs);
            Idle.Lead(epoch);
        }
    }

    public void NotLead((string Name, string Address)? leader, Epoch? epoch)
    {
        lock (_gate)
        {
            (_role, _leader, _epoch) = (leader is null ? "no-leader" : "following", leader, epoch ?? _epoch);
            _isLoaded = false;
            Array.ForEach([Idle, .. _runs], run => run.NotLead());
            Remove(_runs);
        }
    }

    /// <summary>Records the reason and start time of a store outage. Pass null once the store is reachable again.</summary>
    public void SetStoreTrouble(StoreOutage? trouble)
    {
        lock (_gate)
        {
            _storeTrouble = trouble;
        }
    }

    public void Hear(LeadershipEvent happened)
    {
        lock (_gate)
        {
            _storeTrouble = happened switch
            {
                LeadershipEvent.StoreLost lost =>
                    new StoreOutage(lost.Reason, _storeTrouble?.Since ?? Time.GetUtcNow(), lost.IsUnconfirmed),
                LeadershipEvent.StoreBack => null,
                _ => _storeTrouble,
            };
        }
    }

    /// <param name="connectedMin">A lower bound on the number of connected nodes, independent of any run.</param>
    /// <param name="alarms">Additional alarms to include.</param>
    public SeedStatus Status(string seed, string software, DateTimeOffset startedAt, int connectedMin, string storeKind,
        IEnumerable<Alarm> alarms)
    {
        (bool isLoaded, RunProgress current) = (_isLoaded, Current);
        RunProgress[] runs = [current, .. _runs.Where(run => run != current && (run.IsConcurrent || !run.HasEnded))];
        RunStatus?[] statuses = [.. runs.Select(run => run.Status())];
        int connected = Math.Max(connectedMin, runs.Max(run => run.Connected));
        string[] sentences = [.. Alarms.Concat(alarms).Select(alarm => $"{alarm}")];
        int? members = current.Members;
        StandstillRow[] standstills =
            [.. Standstills().Union(current.Meter?.Standstills ?? []).OrderBy(each => each.To).Select(StandstillRow.Create)];
        lock (_gate)
        {
            var store = new StoreStatus(storeKind, _storeTrouble is null, _storeTrouble?.Trouble, _storeTrouble?.Since)
            {
                IsUnconfirmed = _storeTrouble is { IsUnconfirmed: true },
            };
            return new SeedStatus(
                seed, software, startedAt, _role, _epoch.Value, _leader?.Name, _leader?.Address, connected, members, store,
                    statuses[0], sentences)
            {
                Runs = [.. statuses.OfType<RunStatus>()],
                IsIdle = isLoaded && current == Idle,
                Standstills = standstills is [] ? null : standstills,
            };
        }
    }

    /// <summary>Waits until the exporters have delivered their last metrics.</summary>
    public async ValueTask DisposeAsync()
    {
        Dispose();
        await _exportsClosed;
    }

    /// <summary>Closes the exporters without waiting for them.</summary>
    public void Dispose()
    {
        Forget(null);
        Idle.Exports.Dispose();
    }

    private void Remove(RunProgress[] removed)
    {
        _runs = [.. _runs.Except(removed)];
        _exportsClosed = Task.WhenAll([_exportsClosed, .. removed.Select(run => Task.Run(run.Exports.Dispose))]);
    }
}
