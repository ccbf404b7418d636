namespace FedActors.Core.Runs;

/// <summary>Tracks how long updates take, and derives the next round's deadline from these durations.</summary>
internal sealed class AdaptiveDeadline(RoundOptions options)
{
    // The minimum number of observed durations. Fewer samples give an unreliable estimate for the slow sites.
    private const int ObservedMin = 10;

    private readonly TimeSpan[] _times = new TimeSpan[options.AdaptiveDeadline.Enabled ? options.AdaptiveDeadline.Window : 0];
    private long _observed;

    /// <summary>
    /// Records the task durations of an attempt that has ended. An overdue task is recorded as if it had finished at the
    /// deadline.
    /// </summary>
    public void Learn(IEnumerable<SlotTime> times)
    {
        if (_times.Length == 0)
        {
            return;
        }

        foreach (SlotTime time in times.Where(time => time.IsCounted || time.IsOverdue))
        {
            _times[_observed++ % _times.Length] = time.Taken;
        }
    }

    /// <summary>Returns the deadline for the next round.</summary>
    public TimeSpan Next()
    {
        var count = (int)Math.Min(_observed, _times.Length);
        if (count < Math.Min(ObservedMin, _times.Length) || count == 0)
        {
            return options.Deadline;
        }

        AdaptiveDeadlineOptions adaptive = options.AdaptiveDeadline;
        TimeSpan[] sorted = [.. _times.Take(count).Order()];
        TimeSpan typical = sorted[(int)Math.Ceiling(adaptive.Percentile * count) - 1];
        double seconds = Math.Max(typical.TotalSeconds * adaptive.Factor, adaptive.AtLeast.TotalSeconds);
        return TimeSpan.FromSeconds(Math.Min(seconds, options.Deadline.TotalSeconds));
    }
}
