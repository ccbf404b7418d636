namespace FedActors.Seed.State;

/// <summary>
/// Records a run's timeline on the leader, and keeps it in the store for the next one. Saving neither blocks nor
/// throws, because a run must not suffer for its chart. Thread-safe.
/// </summary>
internal sealed class LeaderTimeline(string run, FederationStore store, Epoch epoch, Func<Instant> clock)
{
    // A larger timeline is stored less often, so that it takes little of the store's time from the commits.
    private const double StoredBytesPerSecond = 20_000;
    private const int RecalledMax = 5000, ReadMax = 100, EarlyMax = 200_000;

    private readonly Lock _gate = new(), _loading = new();
    private readonly Instant _began = clock();

    // Events wait here until the first save or view has read the earlier timeline, so that a takeover does not wait for it.
    private readonly List<(Instant At, RunEvent? Event, TaskSignal Signal)> _early = [];
    private volatile TimelineRecorder? _recorder;
    private Task _saving = Task.CompletedTask;
    private bool _isChanged, _isFailing;
    private Instant _saveDue;
    private Instant? _endedAt;

    /// <summary>Called for the first of consecutive saves that fail.</summary>
    public Action<Exception>? Failed { get; init; }

    /// <inheritdoc cref="TimelineRecorder.Bytes"/>
    public (double Download, double Upload) Bytes { get; init; }

    /// <inheritdoc cref="RoundPorts.Standstills"/>
    public Func<IReadOnlyList<Standstill>> Standstills { get; init; } = () => [];

    public void Hear(Instant now, RunEvent happened) => Add(now, happened, default);

    public void Hear(TaskSignal signal) => Add(clock(), null, signal);

    public RunTimeline Snapshot()
    {
        TimelineRecorder recorder = _loading.Read(() => _recorder ?? Load());
        lock (_gate)
        {
            Instant now = _endedAt ?? clock();
            SkipStandstills(recorder, now);
            return recorder.Snapshot(now);
        }
    }

    /// <summary>Stores the timeline if that is due. The next leader takes any later rounds from the journal.</summary>
    /// <param name="isFinal">Whether the timeline ends now.</param>
    public Task SaveAsync(bool isFinal = false)
    {
        lock (_gate)
        {
            _endedAt ??= isFinal ? clock() : null;
            if (isFinal || (_saving.IsCompleted && (_isChanged || _isFailing) && clock() >= _saveDue))
            {
                (_isChanged, _saving) = (false, _saving.ContinueWith(_ => Store(), TaskScheduler.Default));
            }

            return _saving;
        }
    }

    private void Store()
    {
        try
        {
            string text = TimelineCodec.Write(Snapshot());
            _saveDue = clock() + TimeSpan.FromSeconds(text.Length / StoredBytesPerSecond);
            store.Timelines.Save(run, epoch, text);
            _isFailing = false;
        }
        catch (Exception error)
        {
            (_isFailing ? null : Failed)?.Invoke(error);
            _isFailing = true;
        }
    }

    private void Add(Instant now, RunEvent? happened, TaskSignal signal)
    {
        lock (_gate)
        {
            if (_endedAt is not null)
            {
                return;
            }

            _isChanged = true;
            if (_recorder is { } recorder)
            {
                Record(recorder, now, happened, signal);
            }
            else if (_early.Count < EarlyMax)
            {
                _early.Add((now, happened, signal));
            }
        }
    }

    /// <summary>A transfer's signal or a view can come before the aggregator has reported the standstill.</summary>
    private void SkipStandstills(TimelineRecorder recorder, Instant now)
    {
        if (Standstills() is [.., var last] && last.To <= now && last.From > _began)
        {
            recorder.Skip(now, last);
        }
    }

    private void Record(TimelineRecorder recorder, Instant now, RunEvent? happened, TaskSignal signal)
    {
        SkipStandstills(recorder, now);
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
        var recorder = new TimelineRecorder(stored) { HasTransfers = true, HasRealNodes = true, Bytes = Bytes };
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
            return _recorder = recorder;
        }
    }

    private IEnumerable<RoundRecord> RoundsAfter(int round)
    {
        for (; store.ReadEntries(run, round + 1, ReadMax) is { Count: > 0 } entries; round += entries.Count)
        {
            foreach (JournalEntry entry in entries)
            {
                // A damaged round is left out. `fedactors verify` reports it.
                if (entry.Read(store.Name) is ({ } record, var hash, _) && hash == entry.Hash)
                {
                    yield return record;
                }
            }
        }
    }
}
