namespace FedActors.Export.Receivers;

/// <summary>
/// Delivers items to one receiver on a dedicated thread, so that a slow receiver never delays a round. Rounds that the
/// <see cref="Backlog"/> drops are read from the journal later.
/// </summary>
internal sealed class ReceiverQueue : IDisposable
{
    // Each delivery is limited to about one MLflow request, so that a slow receiver can be distinguished from a hung one.
    private const int FiguresMax = 1000, ReadMax = 125;
    private const string Missing = "The run's last metrics were not exported";

    // The batching delays. Delivering a large batch costs little more than delivering a single item. The first batch is sent
    // sooner, so that the user sees results quickly.
    private static readonly TimeSpan FirstTogether = TimeSpan.FromSeconds(1), Together = TimeSpan.FromSeconds(5), RetryMin = TimeSpan.FromSeconds(1), RetryMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan FiguresEndMax = TimeSpan.FromMinutes(5);

    private readonly IRunReceiver _receiver;
    private readonly Action<string> _say;
    private readonly Backlog _waiting = new();
    private readonly Thread _thread;
    private volatile string? _trouble;
    private ExportedRun? _run;
    private int _next;
    private int _deliveries;
    private volatile bool _isOverdue;
    private bool _isClosed, _hasSaidThinned;

    public ReceiverQueue(IRunReceiver receiver, Action<string> say)
    {
        (_receiver, _say) = (receiver, say);
        _thread = new Thread(Run) { IsBackground = true, Name = "export" };
        _thread.Start();
    }

    /// <summary>A description of the receiver's current failure, or null if it is healthy.</summary>
    public string? Alarm => _trouble is { } trouble ? $"{_receiver.Name}: {trouble}" : null;

    private long Progress => Volatile.Read(ref _deliveries) + _receiver.Answers;

    private bool IsClosed
    {
        get
        {
            lock (_waiting)
            {
                return _isClosed;
            }
        }
    }

    /// <summary>Queues an item. Thread-safe.</summary>
    public void Put(News news)
    {
        lock (_waiting)
        {
            bool wasDue = _waiting.IsDue;
            _waiting.Add(news);
            if (news is News.Ended || _waiting.IsDue != wasDue || _waiting.Count == 1)
            {
                Monitor.Pulse(_waiting);
            }
        }
    }

    /// <summary>Delivers the queued items for as long as the receiver makes progress, then stops.</summary>
    public void Dispose()
    {
        lock (_waiting)
        {
            _isClosed = true;
            Monitor.Pulse(_waiting);
        }

        long began = TimeProvider.System.GetTimestamp();
        bool hasSaid = false;
        for (long before = Progress; !_thread.Join(_receiver.SilenceMax); hasSaid = true)
        {
            TimeSpan waited = TimeProvider.System.GetElapsedTime(began);
            long now = Progress;
            if (now == before)
            {
                _say($"{_receiver.Name}: {Missing}: timed out after {waited.TotalSeconds:0} s");
                return;
            }

            (before, _isOverdue) = (now, waited >= FiguresEndMax);
            if (!hasSaid)
            {
                _say($"{_receiver.Name} is slow; waiting for it to accept the last metrics");
            }
        }
    }

    private void Run()
    {
        using IRunReceiver receiver = _receiver;
        while (Take() is { Length: > 0 } news)
        {
            SayThinned();
            TimeSpan wait = RetryMin;
            for (int done = 0; done < news.Length;)
            {
                try
                {
                    done = _isOverdue ? throw new TimeoutException($"timed out after {FiguresEndMax.TotalMinutes:0} "
                        + "minutes") : Deliver(news, done);
                    (_trouble, wait) = (null, RetryMin);
                }
                catch (Exception error) when (error is not OutOfMemoryException)
                {
                    bool isLast = IsClosed, isNew = _trouble is null;
                    _trouble = error.Message.TrimEnd('.');
                    if (isLast || isNew)
                    {
                        _say($"{Alarm}. "
                            + $"{(isLast ? Missing : "The run continues; the export is retried without further warnings")}");
                    }

                    if (isLast)
                    {
                        EndWithoutFigures(news[done..]);
                        return;
                    }

                    Rest(wait);
                    wait = wait * 2 < RetryMax ? wait * 2 : RetryMax;
                }
            }
        }
    }

    /// <summary>Marks the run as ended in the receiver, even though some metrics could not be delivered.</summary>
    private void EndWithoutFigures(News[] left)
    {
        try
        {
            if (left.Concat(Take()).OfType<News.Ended>().FirstOrDefault(ended => ended.Run == _run) is { } end)
            {
                _receiver.End(end);
            }
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // Ignore the exception: the receiver's failure has just been reported.
        }
    }

    /// <summary>Delivers the next batch of items.</summary>
    /// <returns>The number of items delivered so far.</returns>
    private int Deliver(News[] news, int done)
    {
        if (news[done].Run != _run)
        {
            _next = _receiver.Begin(news[done].Run) + 1;
            _run = news[done].Run;
        }

        int end = done, next = _next, figures = 0;
        while (end < news.Length && news[end] is News.Measured measured && measured.Run == _run && (!measured.IsOfRecord || measured.Round <= next) && (figures += measured.Figures.Count) <= FiguresMax)
        {
            next = measured.IsOfRecord ? Math.Max(next, measured.Round + 1) : next;
            end++;
        }

        if (end > done)
        {
            Write([.. news[done..end].Cast<News.Measured>()]);
            _next = next;
            return end;
        }

        if (news[done] is News.Ended ended)
        {
            CatchUp(_run, int.MaxValue);
            _receiver.End(ended);
            return done + 1;
        }

        int round = ((News.Measured)news[done]).Round;
        CatchUp(_run, round);
        _next = Math.Max(_next, round);
        return done;
    }

    /// <summary>
    /// Sends the missing rounds that precede the given round: rounds committed by an earlier process or another seed node, and
    /// rounds dropped from a full backlog.
    /// </summary>
    private void CatchUp(ExportedRun run, int before)
    {
        while (run.ExportsRounds && _next < before && !_isOverdue
            && run.Read(_next, Math.Min(ReadMax, before - _next)) is { Count: > 0 } missed)
        {
            Write([.. missed.Select(record => RoundFigures.Of(run, record))]);
            _next += missed.Count;
        }
    }

    private void Write(IReadOnlyList<News.Measured> news)
    {
        _receiver.Write(news);
        Interlocked.Increment(ref _deliveries);
    }

    private void SayThinned()
    {
        if (_waiting.HasThinned && !_hasSaidThinned)
        {
            _hasSaidThinned = true;
            _say($"{_receiver.Name}: metrics are arriving faster than they can be exported. The export will skip some rounds of "
                + "the per-site metrics, but will include every round of the run's overall metrics");
        }
    }

    private News[] Take()
    {
        lock (_waiting)
        {
            while (_waiting.Count == 0 && !_isClosed)
            {
                Monitor.Wait(_waiting);
            }

            if (!_isClosed && !_waiting.IsDue)
            {
                Monitor.Wait(_waiting, _run is null ? FirstTogether : Together);
            }

            return _waiting.TakeAll();
        }
    }

    private void Rest(TimeSpan time)
    {
        lock (_waiting)
        {
            if (!_isClosed)
            {
                Monitor.Wait(_waiting, time);
            }
        }
    }
}
