namespace FedActors.Analyses.Smoothing;

/// <summary>
/// A series' usual deviation at each point of its season. It is built in layers: the season that the sites share, and then the
/// series' own seasons. Each layer counts as far as it predicts a cycle that it has not seen.
/// </summary>
internal sealed class SeasonProfile
{
    // The weight of a cycle over that of the next one.
    private const double Fading = 0.8;

    private readonly int[] _phases;
    private readonly double[] _rest = [], _weights = [];

    public SeasonProfile(double[] times, ReadOnlySpan<double> values, SmoothingRules rules)
    {
        (Effects, HeldOut) = (new double[rules.Period], new double[times.Length]);
        _phases = Array.ConvertAll(times, time => SmoothingRules.FindPhase(time, rules.Period));
        if (Detrended.Compute(times, values, rules) is { } detrended)
        {
            (_rest, _weights) = detrended;
            for (int at = 0; at < times.Length; at++)
            {
                _weights[at] *= Math.Pow(Fading, (times[^1] - times[at]) / rules.Period);
            }
        }

        if (rules.SharedSeason is { } shared)
        {
            AddShared(Array.ConvertAll(shared, each => (double)each), rules.IsAmount);
        }

        Array.ForEach(rules.Seasons, AddOwn);
    }

    /// <summary>One for each point of the main season.</summary>
    public double[] Effects { get; }

    /// <summary>The effect at each time of the series, as the other cycles predict it.</summary>
    public double[] HeldOut { get; }

    /// <summary>An amount without a whole season borrows the shared one in full. Other numbers would lack its unit.</summary>
    private void AddShared(double[] shared, bool isAmount)
    {
        double[] guesses = Array.ConvertAll(_phases, phase => shared[phase]);
        double borrowed = isAmount ? 1 : 0;
        Add(shared, guesses, Math.Max(0, Regress(guesses) ?? borrowed));
    }

    private void AddOwn(int season)
    {
        (double[] sums, double[] weights) = (new double[season], new double[season]);
        for (int at = 0; at < _rest.Length; at++)
        {
            sums[_phases[at] % season] += _weights[at] * _rest[at];
            weights[_phases[at] % season] += _weights[at];
        }

        var guesses = new double[_phases.Length];
        for (int at = 0; at < _rest.Length; at++)
        {
            int phase = _phases[at] % season;
            double others = weights[phase] - _weights[at];
            guesses[at] = others > 1e-6 * weights[phase] ? (sums[phase] - (_weights[at] * _rest[at])) / others : 0;
        }

        double[] means = [.. sums.Zip(weights, (sum, weight) => weight > 0 ? sum / weight : 0)];
        Add(means, guesses, Math.Clamp(Regress(guesses) ?? 0, 0, 1));
    }

    private void Add(double[] layer, double[] guesses, double factor)
    {
        for (int phase = 0; phase < Effects.Length; phase++)
        {
            Effects[phase] += factor * layer[phase % layer.Length];
        }

        for (int at = 0; at < HeldOut.Length; at++)
        {
            HeldOut[at] += factor * guesses[at];
        }

        for (int at = 0; at < _rest.Length; at++)
        {
            _rest[at] -= factor * layer[_phases[at] % layer.Length];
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
