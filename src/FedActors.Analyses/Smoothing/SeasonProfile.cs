using MathNet.Numerics.Statistics;

namespace FedActors.Analyses.Smoothing;

/// <summary>
/// A series' usual deviation at each point of its season. It is built in layers: the season that the sites share, and then the
/// series' own: for hours the day, then the kind of day, then the week. An own layer counts as far as it predicts unseen cycles.
/// </summary>
internal sealed class SeasonProfile
{
    // The weight of a cycle over that of the next one.
    private const double Fading = 0.9;

    // A series with this many cycles of its shortest season borrows nothing.
    private const int CyclesEnough = 8;

    // A value that a first fit misses by more than this many mean errors, such as a holiday's, counts less.
    private const double OutlierErrors = 1.5;

    // Phase 0 is a Thursday, as 1 January 1970 was.
    private const int DaysPerWeek = 7, Saturday = 2, Sunday = 3;

    private readonly int[] _phases;
    private readonly double[] _rest = [], _weights = [];

    public SeasonProfile(double[] times, ReadOnlySpan<double> values, SmoothingRules rules)
    {
        (Effects, HeldOut) = (new double[rules.Period], new double[times.Length]);
        _phases = Array.ConvertAll(times, rules.Cycle.FindPhase);
        int[] leapWeeks = [.. Enumerable.Range(0, times.Length).Where(at => rules.Cycle.IsLeapWeek(times[at]))];
        if (Detrended.Compute(times, values, rules) is { } detrended)
        {
            (_rest, _weights) = detrended;
            for (int at = 0; at < times.Length; at++)
            {
                _weights[at] *= Math.Pow(Fading, (times[^1] - times[at]) / rules.Period);
            }

            Array.ForEach(leapWeeks, at => _weights[at] = 0);
            DiscountOutliers(rules);
        }

        if (rules.SharedSeason is { } shared && times[^1] - times[0] < CyclesEnough * rules.Seasons[0])
        {
            AddShared(Array.ConvertAll(shared, each => (double)each), rules.IsAmount);
        }

        AddOwnLayers(rules);
        Array.ForEach(leapWeeks, at => HeldOut[at] = FindEffect(Effects, rules.Cycle, times[at]));
    }

    /// <summary>One for each point of the main season.</summary>
    public double[] Effects { get; }

    /// <summary>The effect at each time of the series, as the other cycles predict it.</summary>
    public double[] HeldOut { get; }

    /// <summary>
    /// Returns one of the <see cref="Effects"/>. Week 53 is too rare for an effect of its own. It gets the median of the four
    /// weeks around it, which follows a smooth season but does not repeat a single peak.
    /// </summary>
    public static double FindEffect(double[] effects, Cycle cycle, double time) => cycle.IsLeapWeek(time)
        ? new[] { effects[^2], effects[^1], effects[0], effects[1] }.Median()
        : effects[cycle.FindPhase(time)];

    private void DiscountOutliers(SmoothingRules rules)
    {
        double[] deviations = [.. _rest];
        AddOwnLayers(rules);
        double FindUnit(int phase) => rules.IsAmount ? Math.Sqrt(Math.Max(Adjusted.FactorMin, 1 + Effects[phase])) : 1;
        double[] errors = [.. _rest.Zip(_phases, (rest, phase) => Math.Abs(rest) / FindUnit(phase))];
        double limit = OutlierErrors * errors.Average();
        for (int at = 0; at < errors.Length; at++)
        {
            _weights[at] *= errors[at] > limit ? limit / errors[at] : 1;
        }

        deviations.CopyTo(_rest, 0);
        Array.Clear(Effects);
        Array.Clear(HeldOut);
    }

    private void AddOwnLayers(SmoothingRules rules)
    {
        if (rules.Seasons is [var day, var week] && week == DaysPerWeek * day)
        {
            AddOwn(phase => phase % day);
            AddOwn(phase => (phase % day) + ((phase / day) is Saturday or Sunday ? day : 0));
        }

        if (rules.Period > 1)
        {
            AddOwn(phase => phase);
        }
    }

    /// <summary>An amount without a whole season borrows the shared one in full. Other numbers would lack its unit.</summary>
    private void AddShared(double[] shared, bool isAmount)
    {
        double[] guesses = Array.ConvertAll(_phases, phase => shared[phase]);
        double borrowed = isAmount ? 1 : 0;
        Add(shared, guesses, Math.Max(0, Regress(guesses) ?? borrowed));
    }

    /// <param name="group">Gives the same number to the phases that share an effect.</param>
    private void AddOwn(Func<int, int> group)
    {
        int[] groups = [.. Enumerable.Range(0, Effects.Length).Select(group)];
        (double[] sums, double[] weights) = (new double[groups.Length], new double[groups.Length]);
        for (int at = 0; at < _rest.Length; at++)
        {
            sums[groups[_phases[at]]] += _weights[at] * _rest[at];
            weights[groups[_phases[at]]] += _weights[at];
        }

        var guesses = new double[_phases.Length];
        for (int at = 0; at < _rest.Length; at++)
        {
            int own = groups[_phases[at]];
            double others = weights[own] - _weights[at];
            guesses[at] = others > 1e-6 * weights[own] ? (sums[own] - (_weights[at] * _rest[at])) / others : 0;
        }

        double[] means = Array.ConvertAll(groups, own => weights[own] > 0 ? sums[own] / weights[own] : 0);
        Add(means, guesses, Math.Clamp(Regress(guesses) ?? 0, 0, 1));
    }

    private void Add(double[] layer, double[] guesses, double factor)
    {
        for (int phase = 0; phase < Effects.Length; phase++)
        {
            Effects[phase] += factor * layer[phase];
        }

        for (int at = 0; at < HeldOut.Length; at++)
        {
            HeldOut[at] += factor * guesses[at];
        }

        for (int at = 0; at < _rest.Length; at++)
        {
            _rest[at] -= factor * layer[_phases[at]];
        }
    }

    /// <summary>Returns the slope of the unexplained deviations on some guesses, or null if there are none.</summary>
    private double? Regress(double[] guesses)
    {
        (double product, double square) = (0, 0);
        for (int at = 0; at < _rest.Length; at++)
        {
            product += _weights[at] * guesses[at] * _rest[at];
            square += _weights[at] * guesses[at] * guesses[at];
        }

        return square > 0 ? product / square : null;
    }
}
