namespace FedActors.Reports.Tabular.Studies;

/// <summary>
/// Turns a computation's remaining steps into time, by the recent pace of the present sites. The large answers of later phases
/// add what the slowest link will need for them.
/// </summary>
internal sealed class OutlookClock(TimeProvider time)
{
    // The first steps of a phase prepare it, and say little about the later ones.
    private const int StepsMin = 4;

    private const int RecentStepsMax = 15;

    private readonly List<(int Done, long At)> _steps = [];
    private readonly List<(long Bytes, double Seconds)> _queries = [];
    private RunOutlook? _last;
    private long _lastAt;
    private double? _secondsPerStep, _laterSeconds;

    /// <summary>Returns null until the size of the run and the pace of its present sites are known.</summary>
    public TimeLeft? Observe(RunOutlook outlook)
    {
        Record(outlook, time.GetTimestamp());
        if (_steps.Count > StepsMin)
        {
            _secondsPerStep = MeasurePace();
            _laterSeconds = outlook.LaterBytes > 0 ? outlook.LaterBytes * MeasureSecondsPerByte() : 0;
        }

        return (_secondsPerStep * outlook.Left) + _laterSeconds is >= 0 and var seconds
            ? new TimeLeft(Math.Max(1, Math.Round(seconds)), MayEndEarly: false)
            : null;
    }

    private void Record(RunOutlook outlook, long now)
    {
        if (_last is null || !outlook.Sites.SequenceEqual(_last.Sites))
        {
            _steps.Clear();
            _queries.Clear();
            _secondsPerStep = null;
        }
        else if (outlook.Phase != _last.Phase || outlook.Done < _last.Done)
        {
            _steps.Clear();
        }
        else if (outlook.LaterBytes > 0)
        {
            _queries.Add((outlook.AnswerBytes, time.GetElapsedTime(_lastAt, now).TotalSeconds));
        }

        if (_steps is [] || outlook.Done > _steps[^1].Done)
        {
            _steps.Add((outlook.Done, now));
        }

        (_last, _lastAt) = (outlook, now);
    }

    /// <summary>Returns the mean of the latest steps without the longest, which may have waited for a site or a leader.</summary>
    private double MeasurePace()
    {
        (int Done, long At)[] recent = [.. _steps.TakeLast(1 + Math.Min(RecentStepsMax, _steps.Count / 2))];
        IEnumerable<double> paces =
            recent.Zip(recent.Skip(1), (from, to) => time.GetElapsedTime(from.At, to.At).TotalSeconds / (to.Done - from.Done));
        return paces.Order().SkipLast(1).Average();
    }

    /// <summary>Compares the quickest large answer with the quickest small one; null until both have come.</summary>
    private double? MeasureSecondsPerByte()
    {
        long largest = _queries.Select(query => query.Bytes).DefaultIfEmpty().Max();
        (long Bytes, double Seconds)[] small = [.. _queries.Where(query => 4 * query.Bytes < largest)];
        if (small is [])
        {
            return null;
        }

        (long bytes, double seconds) = small.MinBy(query => query.Seconds);
        return _queries.Where(query => 2 * query.Bytes >= largest)
            .Min(query => Math.Max(0, query.Seconds - seconds) / (query.Bytes - bytes));
    }
}
