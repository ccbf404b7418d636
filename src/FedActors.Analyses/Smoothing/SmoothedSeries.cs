namespace FedActors.Analyses.Smoothing;

/// <summary>
/// Forecasts a series from any of its values, and reads none after that one. The level and the trend follow every value. The
/// season and the smoothers' weights are refitted at intervals and at the last value, so the work is linear in the length.
/// </summary>
/// <remarks>Model files rely on this namespace's results, so a change needs a new version of the file.</remarks>
internal sealed class SmoothedSeries
{
    // A fit reads this many seasons, and at least this many values. It serves until the series has grown by such a part.
    private const int Seasons = 12, ValuesMin = 120, Parts = 8;

    private readonly double[] _times, _values;
    private readonly SmoothingRules _rules;
    private readonly int _horizon, _window;

    // The number of values at each fit.
    private readonly List<int> _counts = [];
    private readonly Fit?[] _fits;

    /// <param name="times">Ascending and distinct, in steps.</param>
    public SmoothedSeries(double[] times, double[] values, SmoothingRules rules, int horizon)
    {
        (_times, _values, _rules, _horizon) = (times, values, rules, horizon);
        _window = Math.Max(ValuesMin, Seasons * rules.Period);
        for (int count = 1; count < times.Length; count += Math.Max(1, Math.Min(count, _window) / Parts))
        {
            _counts.Add(count);
        }

        _counts.Add(times.Length);
        _fits = new Fit?[_counts.Count];
    }

    /// <summary>Returns the forecast for a time and its expected RMSE. Each is NaN if there are too few values.</summary>
    /// <param name="known">How many values may be read.</param>
    public (double Value, double Error) Forecast(int known, double time)
    {
        if (known < 1)
        {
            return (double.NaN, double.NaN);
        }

        Fit fit = FindFit(known);
        int origin = known - fit.Count;
        (double level, double error) = fit.Bank.Forecast(origin, time - _times[known - 1]);
        double effect = SeasonProfile.FindEffect(fit.Effects, _rules.Cycle, time);
        if (!fit.IsAmount)
        {
            return (level + effect, error);
        }

        double factor = Math.Max(0, 1 + effect);
        return (Math.Max(0, level) * factor, error * fit.Units[origin] * Math.Sqrt(Math.Max(Adjusted.FactorMin, factor)));
    }

    /// <summary>Returns the outliers among the values that a forecast from the last one reads.</summary>
    public Outlier[] FindOutliers() => _times is [] ? [] : FindFit(_times.Length).Outliers;

    /// <summary>Whether a forecast from so many values cannot be negative.</summary>
    public bool IsAmount(int known) => known < 1 ? _rules.IsAmount : FindFit(known).IsAmount;

    private Fit FindFit(int known)
    {
        int found = _counts.BinarySearch(known), place = found >= 0 ? found : ~found - 1;
        return _fits[place] ??= CreateFit(place);
    }

    private Fit CreateFit(int place)
    {
        int first = Math.Max(0, _counts[place] - _window), fitted = _counts[place] - first;
        int end = place + 1 < _counts.Count ? _counts[place + 1] - 1 : _times.Length;
        SmoothingRules rules = _rules.AdaptTo(_values.Skip(first).Take(fitted));
        (double[] times, double[] values) = (_times[first..end], rules.Bound(_values[first..end]));
        Outlier[] outliers = OutlierSearch.Replace(times[..fitted], values.AsSpan(..fitted), rules);
        var season = new SeasonProfile(times[..fitted], values.AsSpan(..fitted), rules);
        double[] effects =
            [.. season.HeldOut, .. times[fitted..].Select(time => SeasonProfile.FindEffect(season.Effects, rules.Cycle, time))];
        Adjusted adjusted = rules.IsAmount
            ? Adjusted.Divide(times, values, effects, values[..fitted].Average())
            : Adjusted.Subtract(times, values, effects);
        var bank = new SmootherBank(adjusted, fitted, _horizon);
        return new Fit(_counts[place], rules.IsAmount, bank, season.Effects, adjusted.Units[(fitted - 1)..], outliers);
    }

    private sealed record Fit(int Count, bool IsAmount, SmootherBank Bank, double[] Effects, double[] Units, Outlier[] Outliers);
}
