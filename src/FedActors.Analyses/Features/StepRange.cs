namespace FedActors.Analyses.Features;

/// <summary>Some steps ahead of a forecast's origin, including both ends.</summary>
internal readonly record struct StepRange(int First, int Last)
{
    private const int RangesMax = 12;

    // Its multiples spread evenly, and keep in step with no season.
    private const double GoldenRatio = 0.6180339887498949;

    /// <summary>Divides a horizon into a few ranges. They begin with single steps and widen.</summary>
    public static IEnumerable<StepRange> Divide(int horizon)
    {
        for (int first = 1, range = 0; first <= horizon; range++)
        {
            int last = Math.Max(first, (int)Math.Round(Math.Pow(horizon, range / (RangesMax - 1.0))));
            yield return new StepRange(first, last);
            first = last + 1;
        }
    }

    /// <summary>Draws the step from which a time is forecast. If the series is too young, it is below the range.</summary>
    /// <param name="offset">Differs between series.</param>
    /// <param name="stepsMax">The farthest step for which the series has enough history.</param>
    public double Draw(double time, double offset, double stepsMax)
    {
        double last = Math.Clamp(Math.Floor(stepsMax), 1, Last), first = Math.Min(First, last);
        double turn = (time * GoldenRatio) + offset;
        return first + Math.Floor((turn - Math.Floor(turn)) * (last - first + 1));
    }
}
