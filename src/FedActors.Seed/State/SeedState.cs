namespace FedActors.Seed.State;

/// <summary>
/// Tracks the current leader, the store's health and the runs that this seed node leads. The state is held in memory, so it can
/// be reported while the store is down. Thread-safe.
/// </summary>
internal sealed class SeedState : IDisposable
{
    // The number of ended runs to keep in memory. Sites may still be evaluating those runs' final models, and operators may
    // read the results.
    private const int EndedKeptMax = 8;

    private readonly Lock _gate = new();
    private readonly Func<Instant> _clock;
    private readonly Func<RunExports> _openExports;
    private volatile RunProgress[] _runs;
    private Task _exportsClosed = Task.CompletedTask;
    private string _role = "no-leader";
    private Epoch _epoch;
    private (string Name, string Address)? _leader;
    private (string Trouble, DateTimeOffset Since)? _storeTrouble;

    /// <param name="own">The run in the seed node's configuration file.</param>
    /// <param name="openExports">Opens the exporters for the run queue or for one concurrent run; null for no exporters.</param>
    public SeedState(Func<Instant> clock, RunOptions own, Func<RunExports>? openExports = null)
    {
        (_clock, _openExports) = (clock, openExports ?? (() => RunExports.Of(_ => { })));
        Queue = new RunProgress(clock, own, _openExports());
        _runs = [Queue];
    }

    /// <summary>The queue's current run.</summary>
    public RunProgress Queue { get; }

    /// <summary>The queue's run, then the concurrent runs in start order, including the last few that have ended.</summary>
    public IReadOnlyList<RunProgress> Runs => _runs;

    public bool IsLeading => _gate.Read(() => _role == "leading");

    /// <summary>The conditions that need an operator's attention.</summary>
    public IReadOnlyList<Alarm> Alarms =>
    [
        .. _gate.Read(() => _storeTrouble) is { } away ? [new Alarm.StoreLost(away.Trouble)] : Array.Empty<Alarm>(),
        .. Runs.Select(run => run.Alarm).OfType<Alarm>(),
        .. Runs.SelectMany(run => run.Exports.Alarms).Distinct().Select(trouble => new Alarm.Export(trouble)),
    ];

    public RunProgress? Find(string runId) => Runs.FirstOrDefault(run => run.RunId == runId);

    /// <summary>Adds a concurrent run, replacing any earlier entry with that name.</summary>
    public RunProgress AddConcurrent(RunOptions run)
    {
        lock (_gate)
        {
            var added = new RunProgress(_clock, run, _openExports()) { IsConcurrent = true };
            if (_role == "leading")
            {
                added.Lead(_epoch);
            }

            IEnumerable<RunProgress> concurrent = _runs.Skip(1);
            Remove([.. concurrent.Where(old => old.HasEnded).SkipLast(EndedKeptMax)
                .Union(concurrent.Where(old => old.RunId == run.RunId))]);
            _runs = [.. _runs, added];
            return added;
        }
    }

    public void Lead(string name, string address, Epoch epoch)
    {
        lock (_gate)
        {
            (_role, _epoch, _leader) = ("leading", epoch, (name, address));
            Remove(_runs[1..]);
            Queue.Lead(epoch);
        }
    }

    public void NotLead((string Name, string Address)? leader, Epoch? epoch)
    {
        lock (_gate)
        {
            (_role, _leader, _epoch) = (leader is null ? "no-leader" : "following", leader, epoch ?? _epoch);
            Array.ForEach(_runs, run => run.NotLead());
            Remove(_runs[1..]);
        }
    }

    /// <summary>Records the reason and start time of a store outage. Pass null once the store is reachable again.</summary>
    public void SetStoreTrouble((string Trouble, DateTimeOffset Since)? trouble)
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
                LeadershipEvent.StoreLost lost => (lost.Reason, TimeProvider.System.GetUtcNow()),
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
        RunProgress[] runs = _runs;
        RunStatus?[] statuses = [.. runs.Select(run => run.Status())];
        int connected = Math.Max(connectedMin, runs.Max(run => run.Connected));
        string[] sentences = [.. Alarms.Concat(alarms).Select(alarm => $"{alarm}")];
        int? members = Queue.Members;
        lock (_gate)
        {
            var store = new StoreStatus(storeKind, _storeTrouble is null, _storeTrouble?.Trouble, _storeTrouble?.Since);
            return new SeedStatus(
                seed, software, startedAt, _role, _epoch.Value, _leader?.Name, _leader?.Address, connected, members, store,
                    statuses[0], sentences)
            {
                Runs = [.. statuses.OfType<RunStatus>()],
            };
        }
    }

    /// <summary>Waits until the exporters have delivered their last metrics.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            Remove(_runs[1..]);
        }

        Queue.Exports.Dispose();
        _exportsClosed.Wait();
    }

    private void Remove(RunProgress[] removed)
    {
        _runs = [.. _runs.Except(removed)];
        _exportsClosed = Task.WhenAll([_exportsClosed, .. removed.Select(run => Task.Run(run.Exports.Dispose))]);
    }
}
