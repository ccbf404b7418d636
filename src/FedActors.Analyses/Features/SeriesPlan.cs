using FedActors.Analyses.Smoothing;

namespace FedActors.Analyses.Features;

/// <summary>The clock of a table whose rows follow each other in time. Lengths are in steps of that clock.</summary>
/// <param name="Time">The time column.</param>
/// <param name="Step">The usual distance between rows: seconds for dates, and otherwise the column's own unit.</param>
/// <param name="Horizon">How far a row's time is ahead of its origin, the last time that its features may read.</param>
internal sealed record SeriesPlan(string Time, SeriesClock Clock, double Step, int Horizon)
{
    public const double SecondsPerDay = 86_400, SecondsPerMonth = 365.25 * SecondsPerDay / 12;

    // DateTime's range, in days since 1970.
    private const double DayMin = -719_162, DayMax = 2_932_896;

    /// <summary>The column that tells the series of one table apart; null if a table is one series.</summary>
    public string? Key { get; init; }

    /// <summary>The table's columns behind <see cref="Key"/>, which can be a <see cref="JoinedName"/>.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> KeyColumns => JoinedName.ListColumns(Key);

    /// <summary>How the training tables wrote their times; null for plain numbers, and in plans of earlier releases.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TimeKind? Calendar { get; init; }

    /// <summary>Whether the forecast was trained with <see cref="Study.UsesLocalCalendar"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasLocalCalendar { get; init; }

    /// <summary>The main season; 0 if there is none.</summary>
    public int Season { get; init; }

    /// <summary>The window whose mean is the level of a series.</summary>
    public int Window { get; init; }

    [JsonIgnore]
    public bool IsValid => Step > 0 && double.IsFinite(Step) && Horizon >= 0 && Season >= 0 && Window > 0;

    /// <summary>Whether a point of the year is a date or a week's number, although years differ in length.</summary>
    [JsonIgnore]
    public bool HasLeapYears => HasLocalCalendar && Clock == SeriesClock.Seconds;

    /// <summary>The main season, or else a single step.</summary>
    [JsonIgnore]
    public Cycle MainCycle => CreateCycle(Math.Max(1, Season));

    /// <summary>Returns the date of a cell, or null if it has none.</summary>
    public static DateTime? ToDate(double days) =>
        days is >= DayMin and <= DayMax ? DateTime.UnixEpoch.AddSeconds(Math.Round(days * SecondsPerDay)) : null;

    public static double ToCell(DateTime date) => (date - DateTime.UnixEpoch).TotalDays;

    /// <param name="length">A season's length in steps.</param>
    public Cycle CreateCycle(int length)
    {
        double weeks = Step / (7 * SecondsPerDay);
        bool isYear = HasLeapYears && length > 1 && double.IsInteger(weeks) && length * weeks == Cycle.WeeksPerYear;
        return new Cycle(length, isYear ? (int)weeks : 0);
    }

    /// <summary>Converts a cell of the time column to steps.</summary>
    public double ToSteps(double cell) => Clock switch
    {
        SeriesClock.Seconds => Math.Round(cell * SecondsPerDay) / Step,
        SeriesClock.Months => ToDate(cell) is { } date ? CountMonthSteps(date) : double.NaN,
        _ => cell / Step,
    };

    /// <summary>Returns the start of a cell's week, month, quarter or year, which sites may name by any of its days.</summary>
    public double FindStart(double cell)
    {
        if (Calendar is null || ToDate(cell) is not { Year: > 1 } date)
        {
            return cell;
        }

        DateTime start = ForecastSpan.FindUnit(Step) switch
        {
            TimeKind.Week => date.Date.AddDays(-CalendarParts.Compute(FeatureKind.Weekday, cell)),
            _ when Clock == SeriesClock.Months => new DateTime(date.Year, date.Month - ((date.Month - 1) % MonthsPerStep), 1),
            _ => date,
        };
        return ToCell(start);
    }

    /// <summary>Returns the cell of the time column that is some steps later; NaN for a month outside the calendar.</summary>
    public double Advance(double cell, int steps)
    {
        if (Clock != SeriesClock.Months)
        {
            return cell + (steps * Step / (Clock == SeriesClock.Seconds ? SecondsPerDay : 1));
        }

        DateTime date = ToDate(cell) ?? DateTime.UnixEpoch;
        int months = steps * MonthsPerStep;
        if (date.Year == DateTime.MaxValue.Year || date.Year + (months / 12.0) is < 2 or > 9997)
        {
            return double.NaN;
        }

        bool endsMonth = date.AddDays(1).Day == 1;
        DateTime later = endsMonth ? date.AddDays(1).AddMonths(months).AddDays(-1) : date.AddMonths(months);
        return ToCell(later);
    }

    /// <param name="format">A result of <see cref="FindFormat"/>; null for ISO 8601 with a space.</param>
    public string FormatTime(double cell, string? format = null)
    {
        if (Clock == SeriesClock.Plain || ToDate(cell) is not { } date)
        {
            return $"{cell:G15}";
        }

        bool hasWholeDays = Step >= SecondsPerDay && date.TimeOfDay == TimeSpan.Zero;
        return date.ToString(format ?? (hasWholeDays ? "yyyy-MM-dd" : "yyyy-MM-dd HH:mm:ss"), CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the form of ISO 8601 in which a table has written a time, or null if it has used none.</summary>
    public string? FindFormat(double cell, string written)
    {
        string[] formats = ["yyyy-MM-dd HH:mm", "yyyy-MM-ddTHH:mm", "yyyy-MM-ddTHH:mm:ss", "yyyy-MM-ddTHH:mm:ss'Z'"];
        return Array.Find(formats, format => FormatTime(cell, format) == written && (Step % 60 == 0 || format.Contains('s')));
    }

    /// <summary>Returns a length in words, such as "7 days".</summary>
    public string Describe(double steps) => Clock switch
    {
        _ when Calendar is not null && ForecastSpan.FindUnit(Step) is >= TimeKind.Week and var unit && steps >= 1 =>
            ForecastSpan.Count(steps * Step / ForecastSpan.MeasurePeriod(unit)!.Value, PeriodFinder.Name(unit)),
        SeriesClock.Seconds => ForecastSpan.Describe(steps * Step),
        SeriesClock.Months => ForecastSpan.Count(steps * MonthsPerStep, "month"),
        _ => $"{steps * Step:G6} in {Time}",
    };

    private int MonthsPerStep => Math.Max(1, (int)Math.Round(Step / SecondsPerMonth));

    private double CountMonthSteps(DateTime date)
    {
        double months = (12.0 * date.Year) + date.Month;
        return Calendar is null ? months / MonthsPerStep : Math.Floor((months - 1) / MonthsPerStep);
    }
}

[JsonConverter(typeof(JsonStringEnumConverter<SeriesClock>))]
internal enum SeriesClock
{
    /// <summary>The time is a number.</summary>
    Plain,
    Seconds,

    /// <summary>A step is one or more calendar months, whose lengths differ.</summary>
    Months,
}
