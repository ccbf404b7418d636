namespace FedActors.Seed.State;

/// <summary>Records a training run's timeline on the leader, and keeps it in the store for the next one. Thread-safe.</summary>
internal sealed class LeaderTimeline(string run, FederationStore store, Epoch epoch, Func<Instant> clock)
{
    // A larger timeline is stored less often, so that it takes little of the store's time from the commits.
    private const double StoredBytesPerSecond = 20_000;
    private const int RecalledMax = 5000, ReadMax = 100;

    private readonly Lock _gate = new(), _storing = new();
    private readonly Instant _began = clock();

    // Events wait here until the first save or view has read the earlier timeline, so that a takeover does not wait for it.
    private readonly List<(Instant At, RunEvent? Event, TaskSignal Signal)> _early = [];
    private volatile TimelineRecorder? _recorder;
    private volatile bool _isChanged, _hasEnded;
    private Instant _saveDue;

    /// <inheritdoc cref="TimelineRecorder.Bytes"/>
    public (double Download, double Upload) Bytes { get; init; }

    public void Hear(Instant now, RunEvent happened) => Add(now, happened, default);

    public void Hear(TaskSignal signal) => Add(clock(), null, signal);

    public RunTimeline Snapshot()
    {
        TimelineRecorder recorder = _recorder ?? Load();
        return _gate.Read(() => recorder.Snapshot(_hasEnded ? default : clock()));
    }

    /// <summary>Stores the timeline if that is due. The next leader takes any later rounds from the journal.</summary>
    public void Save(bool isFinal = false)
    {
        lock (_storing)
        {
            _hasEnded |= isFinal;
            if (isFinal || (_isChanged && clock() >= _saveDue))
            {
                _isChanged = false;
                string text = TimelineCodec.Write(Snapshot());
                store.Timelines.Save(run, epoch, text);
                _saveDue = clock() + TimeSpan.FromSeconds(text.Length / StoredBytesPerSecond);
            }
        }
    }

    private void Add(Instant now, RunEvent? happened, TaskSignal signal)
    {
        lock (_gate)
        {
            if (_recorder is not { } recorder)
            {
                _early.Add((now, happened, signal));
            }
            else if (!_hasEnded)
            {
                Record(recorder, now, happened, signal);
            }

            _isChanged = !_hasEnded;
        }
    }

    private static void Record(TimelineRecorder recorder, Instant now, RunEvent? happened, TaskSignal signal)
    {
        if (happened is null)
        {
            recorder.Hear(now, signal);
        }
        else
        {
            recorder.Hear(now, happened);
        }
    }

    private TimelineRecorder Load()
    {
        RunTimeline? stored = TimelineCodec.Read(store.Timelines.Find(run));
        var recorder = new TimelineRecorder(stored) { HasTransfers = true, Bytes = Bytes };
        foreach (RoundRecord record in RoundsAfter(stored?.LastRound ?? 0).Take(RecalledMax)
            .TakeWhile(record => record.Epoch != epoch || record.StartedAt < _began))
        {
            recorder.Recall(record, record.StartedAt, record.ClosedAt);
        }

        recorder.Lead(_began, epoch);
        lock (_gate)
        {
            _early.ForEach(each => Record(recorder, each.At, each.Event, each.Signal));
            _early.Clear();
            return _recorder ??= recorder;
        }
    }

    private IEnumerable<RoundRecord> RoundsAfter(int round)
    {
        for (; store.ReadEntries(run, round + 1, ReadMax) is { Count: > 0 } entries; round += entries.Count)
        {
            foreach (JournalEntry entry in entries)
            {
                yield return entry.Open(store.Name);
            }
        }
    }
}
