namespace FedActors.Analyses.Smoothing;

/// <summary>Says where in a season a time lies. Times are in steps since 1970.</summary>
/// <param name="Length">The season's usual length in steps.</param>
/// <param name="WeeksPerStep">Positive if the season is a calendar year of 52 or 53 weeks; 0 if its length never changes.</param>
internal readonly record struct Cycle(int Length, int WeeksPerStep)
{
    public const int WeeksPerYear = 52;

    // Dates and weekdays repeat after 400 years, so DateOnly's range is no limit.
    private const int DaysPerWeek = 7, YearsPerEra = 400, DaysPerEra = 146_097;

    private static readonly DateOnly Epoch = new(1970, 1, 1);

    /// <summary>Returns the point of the season at which a time lies. Week 53 has the point of the week after it.</summary>
    public int FindPhase(double time) => (int)Wrap(CountSteps(time), Length);

    /// <summary>Returns a phase that is greater by <see cref="Length"/> in every other cycle.</summary>
    public int FindPhaseOfPair(double time) => (int)Wrap(CountSteps(time), 2 * Length);

    /// <summary>Whether a time lies in week 53, which most years lack.</summary>
    public bool IsLeapWeek(double time) => WeeksPerStep > 0 && CountWeeks(FindMiddle(time)) == WeeksPerYear;

    /// <summary>Returns the time at the same point, some cycles later.</summary>
    public double Shift(double time, int cycles)
    {
        if (WeeksPerStep == 0)
        {
            return time + ((double)cycles * Length);
        }

        DateOnly middle = FindMiddle(time), newYear = new(middle.Year + (cycles % YearsPerEra), 1, 1);
        int first = newYear.DayNumber + (int)Wrap(middle.DayOfWeek - newYear.DayOfWeek, DaysPerWeek);
        long days = first + (DaysPerWeek * CountWeeks(middle)) - middle.DayNumber + ((long)(cycles / YearsPerEra) * DaysPerEra);
        return time + ((double)days / (DaysPerWeek * WeeksPerStep));
    }

    /// <summary>Goes back from a time by whole cycles, until it is not after the end.</summary>
    public double StepBack(double time, double end)
    {
        int cycles = (int)Math.Ceiling(((time - end) / Length) - 1e-9);
        if (WeeksPerStep == 0)
        {
            return Shift(time, -cycles);
        }

        // A year of 53 weeks can make one cycle fewer enough.
        double nearer = Shift(time, 1 - cycles);
        return nearer <= end + 1e-9 ? nearer : Shift(time, -cycles);
    }

    private static long Wrap(long number, long length) => ((number % length) + length) % length;

    private static int CountWeeks(DateOnly middle) => (middle.DayOfYear - 1) / DaysPerWeek;

    /// <summary>Counts as if every cycle had the usual length.</summary>
    private long CountSteps(double time)
    {
        if (WeeksPerStep == 0)
        {
            return (long)Math.Floor(time + 1e-6);
        }

        DateOnly middle = FindMiddle(time);
        return ((long)middle.Year * Length) + (CountWeeks(middle) / WeeksPerStep);
    }

    /// <summary>
    /// Returns the fourth day of a time's week, which decides its year and number. A Saturday ends an American week, and any
    /// other day stands for its week of ISO 8601.
    /// </summary>
    private DateOnly FindMiddle(double time)
    {
        DateOnly day = Epoch.AddDays((int)Wrap((long)Math.Floor((time * DaysPerWeek * WeeksPerStep) + 1e-6), DaysPerEra));
        return day.AddDays(day.DayOfWeek is DayOfWeek.Saturday or DayOfWeek.Sunday ? -3 : DayOfWeek.Thursday - day.DayOfWeek);
    }
}
