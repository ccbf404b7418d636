using System.Runtime.CompilerServices;

namespace FedActors.Analyses.Smoothing;

/// <summary>Exponential smoothing with a damped trend and fixed parameters.</summary>
/// <param name="Gain">The share of an error that moves the level.</param>
/// <param name="SlopeGain">The share of that move that is added to the slope. If it is negative, the move fades again.</param>
/// <param name="Damping">An index into <see cref="Dampings"/>.</param>
internal readonly record struct Smoother(double Gain, double SlopeGain, int Damping)
{
    private const int Brief = 0, Usual = 1, Lasting = 2;

    // The first slope is drawn towards zero as if this many flat values had come before.
    private const double FlatValues = 10;

    // A steady drift begins as a least-squares line, whose level has a quarter of a mean's memory, and whose slope moves faster.
    private const double SteadyGain = 0.02, LineMemory = 0.25, LineSlope = 1.5;

    // Even the quickest smoother keeps this much memory against a value without precision.
    private const double MemoryMin = 0.2;

    /// <summary>The shares of a slope that can remain after a step.</summary>
    public static double[] Dampings { get; } = [0.6, 0.9, 0.999];

    public static Smoother[] All { get; } =
    [
        // A level alone, and with a steady drift.
        .. from gain in (double[])[0.02, 0.06, 0.15, 0.3, 0.5, 0.75, 1]
           from slopeGain in (double[])[0, SteadyGain]
           select new Smoother(gain, slopeGain, Lasting),

        // Trends that change.
        .. from gain in (double[])[0.3, 0.5, 0.75, 1] select new Smoother(gain, 0.15, Usual),
        new(1, 0.5, Brief), new(1, 0.6, Lasting), new(1, 1.4, Lasting),

        // Shocks of which a share fades.
        .. from gain in (double[])[0.3, 0.6, 1]
           from damping in (int[])[Brief, Usual]
           from share in (double[])[0.6, 0.9, 1]
           select new Smoother(gain, share * (1 - (1 / Dampings[damping])), damping),
    ];

    /// <summary>Its weight before any error is known. A level is simplest, and a quick trend needs most evidence.</summary>
    public double Prior => SlopeGain switch
    {
        0 => 3,
        SteadyGain => 2,
        >= 0.5 => 0.1,
        _ => 1,
    };

    /// <summary>Returns how many slopes a damped trend adds in some steps.</summary>
    public static double SumSlopes(int damping, double steps) =>
        Dampings[damping] * (1 - Math.Pow(Dampings[damping], steps)) / (1 - Dampings[damping]);

    /// <summary>Writes the level and the slope after each value.</summary>
    /// <param name="growth"><see cref="SumSlopes"/> for the distance before each value.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Run(Adjusted series, double[] growth, double[] levels, double[] slopes)
    {
        (double[] values, double[] precisions) = (series.Values, series.Precisions);
        (double level, double slope, double seen) = (0, 0, 0);
        double fading = (1 / Dampings[Damping]) - 1, memory = (1 / Gain) - 1;
        for (int at = 0; at < values.Length; at++)
        {
            level += growth[at] * slope;
            slope *= 1 - (growth[at] * fading);

            // The first values are averaged, until the smoother's own memory is shorter. So are the first slopes, and the
            // values to which a shock fades.
            double start = SlopeGain == SteadyGain ? seen * (seen + FlatValues) / ((seen / LineMemory) + FlatValues) : seen;
            double kept = Math.Min(start, Math.Max(memory, MemoryMin * (1 - precisions[at])));
            double move = (values[at] - level) * (precisions[at] / (precisions[at] + kept));
            double pace = SlopeGain == SteadyGain && kept < memory ? LineSlope : 1;
            double averaging = SlopeGain > 0 ? pace / (at + FlatValues) : (fading / (1 + (at * fading))) - fading;
            level += move;
            slope += at > 0 ? Math.Max(SlopeGain, averaging) * move : 0;
            (levels[at], slopes[at], seen) = (level, slope, seen + precisions[at]);
        }
    }
}
