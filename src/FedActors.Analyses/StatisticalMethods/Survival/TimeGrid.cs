namespace FedActors.Analyses.StatisticalMethods.Survival;

/// <summary>
/// Time intervals of equal width. A time is rounded up to the end of its interval, so interval 0 contains only the time 0.
/// </summary>
internal sealed record TimeGrid(double Width)
{
    // A site reports its longest follow-up time only approximately, by setting a flag for the next higher power of two.
    private const int Magnitudes = 128, Bias = 64;
    private const long CountsMax = 1 << 21;

    /// <summary>Reads the <c>grid</c> setting, or returns null if it is not set.</summary>
    public static TimeGrid? Read(AnalysisSettings settings) => !settings.Has("grid") ? null
        : settings.Number("grid") is var width && width > 0 ? new TimeGrid(width)
        : throw new AnalysisException(
            $"expected a positive width, in the units of the time column, found {width}.") { Setting = "grid" };

    /// <summary>
    /// Adds the field from which <see cref="ReadBound"/> derives the grid's length without disclosing any exact time.
    /// </summary>
    public static SumLayout WithBound(SumLayout layout) => layout.Fixed(SumTopic.Events, "magnitude", Magnitudes);

    public static void AnswerBound(double[] times, SumWriter sum)
    {
        if (times.Length > 0 && times.Max() is > 0 and var longest)
        {
            sum.Integers("magnitude")[Math.Clamp(Math.ILogB(longest) + 1 + Bias, 0, Magnitudes - 1)] = 1;
        }
    }

    /// <summary>Returns the smallest power of two above all follow-up times, or 0 if all times are 0.</summary>
    public static double ReadBound(SumReader total) =>
        Array.FindLastIndex(total.Integers("magnitude"), sites => sites > 0) is >= 0 and var at ? Math.ScaleB(1, at - Bias) : 0;

    // The tolerance keeps a time such as 1.1 in interval 11 of a grid of width 0.1, although the computed quotient is slightly
    // above 11.
    public double IntervalOf(double time) => Math.Ceiling(time / Width * (1 - 1e-13));

    public bool Contains(double time) => Math.Abs((IntervalOf(time) * Width) - time) <= 1e-12 * time;

    public double TimeOf(long interval) => double.Parse($"{interval * Width:G15}", CultureInfo.InvariantCulture);

    /// <summary>Returns the number of grid intervals needed to cover all times up to the given bound.</summary>
    /// <param name="countsEach">The number of counts per interval in an answer.</param>
    public int Intervals(double bound, int countsEach) =>
        IntervalOf(bound) + 1 is var intervals && intervals * countsEach <= CountsMax
        ? (int)intervals : throw new AnalysisException(
            $"a grid of width {Width} up to time {bound} would require each site to send {intervals * countsEach:F0} counts; "
            + $"the limit is {CountsMax}. Use a wider grid, or fewer groups or strata.") { Setting = "grid" };
}
