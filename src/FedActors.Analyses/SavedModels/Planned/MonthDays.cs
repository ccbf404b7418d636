namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>The days by which tables name their months.</summary>
internal static class MonthDays
{
    /// <summary>Returns the rule that most of these dates follow. It moves a date within its month.</summary>
    public static Func<DateTime, DateTime> FindRule(DateTime[] dates)
    {
        int usual = dates.CountBy(date => date.Day).MaxBy(same => (same.Value, same.Key)).Key;
        Func<DateTime, DateTime>[] rules =
        [
            date => MoveTo(date, 31),
            date => MoveTo(date, usual),
            date => SkipWeekend(MoveTo(date, 31), direction: -1),
            date => SkipWeekend(MoveTo(date, 1), direction: 1),
        ];
        return rules.MaxBy(rule => dates.Count(date => rule(date) == date))!;
    }

    private static DateTime MoveTo(DateTime date, int day) =>
        date.AddDays(Math.Min(day, DateTime.DaysInMonth(date.Year, date.Month)) - date.Day);

    private static DateTime SkipWeekend(DateTime date, int direction) =>
        date.DayOfWeek is DayOfWeek.Saturday or DayOfWeek.Sunday ? SkipWeekend(date.AddDays(direction), direction) : date;
}
