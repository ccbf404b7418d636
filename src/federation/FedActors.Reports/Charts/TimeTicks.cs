namespace FedActors.Reports.Charts;

/// <summary>Chooses round times for an axis, such as the beginnings of years or Mondays.</summary>
internal static class TimeTicks
{
    // More labels would touch on a phone.
    private const int TicksMax = 5;
    private const int Minute = 60, Hour = 3600, Day = 86_400;

    private static readonly int[] Seconds =
    [
        1, 2, 5, 10, 15, 30, Minute, 2 * Minute, 5 * Minute, 10 * Minute, 15 * Minute, 30 * Minute,
        Hour, 2 * Hour, 3 * Hour, 6 * Hour, 12 * Hour, Day, 2 * Day, 3 * Day, 7 * Day, 14 * Day,
    ];

    private static readonly int[] Months = [1, 2, 3, 6, 12, 24, 60, 120, 240, 600, 1200, 6000, 24_000];

    /// <param name="stepSeconds">The distance between rows. Monthly rows get no ticks for days.</param>
    public static IEnumerable<(DateTime Time, string Label)> List(DateTime first, DateTime last, double stepSeconds)
    {
        double leastSeconds = Math.Max(stepSeconds, (last - first).TotalSeconds / TicksMax);
        if (Array.Find(Seconds, length => length >= leastSeconds) is > 0 and var seconds)
        {
            // DateTime counts from a Monday.
            return ListMultiples(first.Ticks, last.Ticks, seconds * TimeSpan.TicksPerSecond)
                .Select(ticks => new DateTime(ticks)).Select(time => (time, FormatTime(time, seconds)));
        }

        int months = Months.First(length => length * 31.0 * Day >= leastSeconds || length == Months[^1]);
        return ListMultiples(CountMonths(first), CountMonths(last), months)
            .Select(month => new DateTime((int)(month / 12), (int)(month % 12) + 1, 1)).Where(time => time >= first)
            .Select(time => (time, months < 12 ? $"{time:MMM yyyy}" : $"{time:yyyy}"));
    }

    private static int CountMonths(DateTime time) => (12 * time.Year) + time.Month - 1;

    private static IEnumerable<long> ListMultiples(long first, long last, long step)
    {
        for (long value = (first + step - 1) / step * step; value <= last; value += step)
        {
            yield return value;
        }
    }

    private static string FormatTime(DateTime time, int tickSeconds)
    {
        if (time.TimeOfDay == TimeSpan.Zero)
        {
            return $"{time:d MMM}";
        }

        return tickSeconds < Minute ? $"{time:HH:mm:ss}" : $"{time:HH:mm}";
    }
}
