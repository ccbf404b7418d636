namespace FedActors.Data.Values;

/// <summary>What a column, or a code of a format, says about a time.</summary>
internal enum TimePart
{
    Year,
    ShortYear,
    Quarter,
    Month,
    IsoWeek,

    /// <summary>The CDC's week from Sunday to Saturday. The first has at least four days of its year.</summary>
    AmericanWeek,

    /// <summary>Week 1 begins on the year's first Sunday.</summary>
    SundayWeek,

    /// <summary>Week 1 begins on the year's first Monday.</summary>
    MondayWeek,
    DayOfYear,
    Day,

    /// <summary>A whole date in any spelling.</summary>
    Date,

    /// <summary>From 0 to 24, which is the end of its day.</summary>
    Hour,
    HalfDayHour,

    /// <summary>AM or PM.</summary>
    HalfDay,
    Minute,
    Second,

    /// <summary>A whole time of day, such as 13:45.</summary>
    Clock,
    Weekday,

    /// <summary>A fraction of a second, or a zone. The local clock counts, so it is skipped.</summary>
    Skipped,
}
