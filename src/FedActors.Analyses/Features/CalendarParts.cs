namespace FedActors.Analyses.Features;

/// <summary>The parts of dates and times.</summary>
internal static class CalendarParts
{
    /// <summary>Returns the parts that can be learnt from dates with this spread.</summary>
    /// <param name="days">The length of the period that the dates cover.</param>
    public static IEnumerable<PlannedFeature> Plan(string column, double days, bool hasTimes)
    {
        const int Week = 7, Hours = 24;

        // Dates that span decades are dates of birth or the like, whose weekdays mean nothing.
        bool hasWeeks = days is >= 2 * Week - 1 and < 20 * 365;
        (bool Applies, FeatureKind Kind, int Levels)[] parts =
        [
            (hasTimes && days > 1, FeatureKind.TimeOfDay, 0),
            (hasWeeks, FeatureKind.Weekday, Week),
            (hasWeeks && days >= 180, FeatureKind.DayOfMonth, 0),
            (days >= 400, FeatureKind.DayOfYear, 0),
            (hasWeeks && hasTimes, FeatureKind.HourAndWeekend, 2 * Hours),
            (hasWeeks && hasTimes, FeatureKind.HourOfWeek, Week * Hours),
        ];
        return parts.Where(part => part.Applies).Select(part => new PlannedFeature(part.Kind, column) { Levels = part.Levels });
    }

    public static double[] Compute(PlannedFeature feature, double[] cells, SeriesPlan? series)
    {
        double[] days = feature.Column == series?.Time ? Array.ConvertAll(cells, series.FindStart) : cells;
        bool keepsDates = feature.Kind == FeatureKind.DayOfYear && feature.Column == series?.Time && series.HasLeapYears;
        return Array.ConvertAll(days, day => keepsDates ? FindDayOfLeapYear(day) : Compute(feature.Kind, day));
    }

    public static double Compute(FeatureKind kind, double days)
    {
        if (SeriesPlan.ToDate(days) is not { } date)
        {
            return double.NaN;
        }

        int sinceMonday = ((int)date.DayOfWeek + 6) % 7;
        return kind switch
        {
            FeatureKind.TimeOfDay => date.TimeOfDay.TotalHours,
            FeatureKind.Weekday => sinceMonday,
            FeatureKind.DayOfMonth => date.Day,
            FeatureKind.DayOfYear => date.DayOfYear,
            FeatureKind.HourAndWeekend => date.Hour + (sinceMonday >= 5 ? 24 : 0),
            _ => date.Hour + (24 * sinceMonday),
        };
    }

    /// <summary>Gives a date the same number in every year, so that Christmas does not move after 29 February.</summary>
    private static double FindDayOfLeapYear(double days) =>
        SeriesPlan.ToDate(days) is { } date ? new DateOnly(2000, date.Month, date.Day).DayOfYear : double.NaN;
}
