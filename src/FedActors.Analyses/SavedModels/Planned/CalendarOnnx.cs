using FedActors.Analyses.Features;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>Computes <see cref="CalendarParts"/> in an ONNX graph, which has no operators for dates.</summary>
internal sealed class CalendarOnnx(OnnxGraph graph)
{
    private const int SecondsPerHour = 3600, DaysFromMarch = 306;

    private static readonly int Epoch = DateOnly.FromDateTime(DateTime.UnixEpoch).DayNumber;

    /// <param name="dates">Days since 1970.</param>
    public string Add(FeatureKind kind, string dates)
    {
        string isDate = graph.Apply("Equal", dates, graph.Clamp(dates, -Epoch, DateOnly.MaxValue.DayNumber - Epoch));
        string seconds = graph.Apply("Round", graph.Apply("Mul", dates, SeriesPlan.SecondsPerDay));

        // Day 0 is Monday, 1 January of the year 1.
        string CountDays() => graph.Apply("Add", Divide(seconds, SeriesPlan.SecondsPerDay), Epoch);
        string CountHours() => graph.Apply("Div", Wrap(seconds, SeriesPlan.SecondsPerDay), SecondsPerHour);
        string AddHour(string days) => graph.Apply("Add", graph.Apply("Mul", days, 24), graph.Apply("Floor", CountHours()));
        return graph.Mask(graph.Apply("Not", isDate), kind switch
        {
            FeatureKind.TimeOfDay => CountHours(),
            FeatureKind.Weekday => Wrap(CountDays(), 7),
            FeatureKind.DayOfMonth => FindDayOfMonth(CountDays()),
            FeatureKind.DayOfYear => graph.Apply("Add", DropYears(CountDays()), 1),
            FeatureKind.HourAndWeekend => AddHour(Divide(Wrap(CountDays(), 7), 5)),
            FeatureKind.HourOfWeek => AddHour(Wrap(CountDays(), 7)),
            _ => throw new ArgumentOutOfRangeException(nameof(kind)),
        });
    }

    /// <summary>A year that begins in March has its leap day last, so one table serves all years.</summary>
    private string FindDayOfMonth(string days)
    {
        var march = new DateOnly(2003, 3, 1);
        double[] table = [.. Enumerable.Range(0, 366).Select(day => march.AddDays(day).Day)];
        return graph.LookUp(table, graph.Clamp(DropYears(graph.Apply("Add", days, DaysFromMarch)), 0, 365));
    }

    /// <summary>Removes whole periods of 400, 100, 4 and 1 years. The last of four centuries or years has one more day.</summary>
    private string DropYears(string days)
    {
        string DropThree(string values, int period) =>
            graph.Apply("Sub", values, graph.Apply("Mul", graph.Clamp(Divide(values, period), 0, 3), period));
        return DropThree(Wrap(DropThree(Wrap(days, 146_097), 36_524), 1461), 365);
    }

    private string Divide(string values, double divisor) => graph.Apply("Floor", graph.Apply("Div", values, divisor));

    private string Wrap(string values, double period) =>
        graph.Apply("Sub", values, graph.Apply("Mul", Divide(values, period), period));
}
