namespace FedActors.Data.Values;

/// <summary>A way of numbering weeks: week n has its year's nth Thursday, or another such weekday.</summary>
/// <param name="Shift">The days from that weekday to the date that stands for the week: its Monday, or its last Saturday.</param>
internal sealed record WeekNumbering(DayOfWeek Counted, int Shift)
{
    /// <summary>Returns null unless the part is a week.</summary>
    public static WeekNumbering? Find(TimePart part) => part switch
    {
        TimePart.IsoWeek => new(DayOfWeek.Thursday, -3),
        TimePart.AmericanWeek => new(DayOfWeek.Wednesday, 3),
        TimePart.SundayWeek => new(DayOfWeek.Sunday, 6),
        TimePart.MondayWeek => new(DayOfWeek.Monday, 0),
        _ => null,
    };

    /// <summary>Returns null if the year has no such week.</summary>
    public DateTime? ToDate(int year, int week)
    {
        var newYear = new DateTime(year, 1, 1);
        DateTime counted = newYear.AddDays(((7 + (Counted - newYear.DayOfWeek)) % 7) + (7 * (week - 1)));
        bool isBeforeFirst = week == 0 && Counted is DayOfWeek.Sunday or DayOfWeek.Monday;
        return counted.Year == year || isBeforeFirst ? counted.AddDays(Shift) : null;
    }

    /// <summary>Reverses <see cref="ToDate"/>.</summary>
    public (int Year, int Week) Number(DateTime date)
    {
        DateTime counted = date.AddDays(-Shift);
        return (counted.Year, (counted.DayOfYear + 6) / 7);
    }
}
