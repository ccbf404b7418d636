namespace FedActors.Analyses.Smoothing;

/// <summary>
/// Averages all smoothers by their errors on a series, which is steadier than fitting the parameters of one. Near and far steps
/// have their own averages.
/// </summary>
internal sealed class SmootherBank
{
    // Backtests are this factor apart, and the series is at least this many times as long as the farthest.
    private const int Spacing = 4, ReachesMin = 4;

    // A weight is a tempered likelihood: the error to the power of minus the factor times the values to the exponent.
    private const double EvidenceFactor = 0.7, EvidenceExponent = 0.75;

    // The backtests give the first values no weight, so they are no evidence.
    private const int Unscored = 2;

    // A far average also heeds the first step, whose errors are less correlated.
    private const double FirstShare = 0.25;

    // Beyond the farthest backtest, the error grows at most with this power of the steps.
    private const double GrowthMax = 1.5;

    private readonly Average[] _averages;

    // A trend is continued for no more steps than it has been observed.
    private readonly double _span;

    /// <param name="fitted">How many values decide the weights. The last of them is origin 0.</param>
    public SmootherBank(Adjusted series, int fitted, int horizon)
    {
        _span = series.Times[fitted - 1] - series.Times[0];
        Backtest[] tests = [.. ListLags(fitted, horizon).Select(lag => new Backtest(series, fitted, lag))];
        (double[] levels, double[] slopes) = (new double[series.Times.Length], new double[series.Times.Length]);
        Trial[] trials = Array.ConvertAll(Smoother.All, smoother =>
        {
            smoother.Run(series, tests[0].Growth[smoother.Damping], levels, slopes);
            double[] errors = Array.ConvertAll(tests, test => test.Measure(smoother, levels, slopes));
            return new Trial(smoother, errors, levels[(fitted - 1)..], slopes[(fitted - 1)..]);
        });
        _averages = [.. tests.Select((test, at) => Mix(trials, Weigh(trials, at, test.Lag, fitted), at, test.Steps))];
    }

    /// <summary>Returns a forecast and its RMSE in the series' units, which is NaN if the series is too short.</summary>
    public (double Value, double Error) Forecast(int origin, double steps)
    {
        int far = 0;
        while (far < _averages.Length - 1 && _averages[far].Steps < steps)
        {
            far++;
        }

        Average after = _averages[far];
        double reach = Math.Min(steps, _span);
        if (far == 0)
        {
            return (after.Extend(origin, reach), after.Error * Math.Sqrt(Math.Max(1, steps / after.Steps)));
        }

        Average before = _averages[far - 1];
        double distance = Math.Log(after.Steps / before.Steps), share = Math.Log(steps / before.Steps) / distance;
        double growth = after.Error > before.Error ? Math.Log(after.Error / before.Error) : 0;
        double error = Math.Max(before.Error, after.Error) * Math.Exp(Math.Min(growth, GrowthMax * distance) * (share - 1));
        return (double.Lerp(before.Extend(origin, reach), after.Extend(origin, reach), Math.Min(1, share)), error);
    }

    private static IEnumerable<int> ListLags(int values, int horizon)
    {
        int last = Math.Clamp(values / ReachesMin, 1, horizon);
        for (int lag = 1; 2 * lag <= last; lag *= Spacing)
        {
            yield return lag;
        }

        yield return last;
    }

    private static double[] Weigh(Trial[] trials, int test, int lag, int values)
    {
        static double Log(double error) => Math.Log(error > 0 ? error : double.Epsilon);
        double evidence = EvidenceFactor * Math.Pow(Math.Max(0, values - Unscored), EvidenceExponent);
        double[] costs = Array.ConvertAll(
            trials, each => evidence * double.Lerp(Log(each.Errors[test]) / Math.Sqrt(lag), Log(each.Errors[0]), FirstShare));
        double least = costs.Min();
        return [.. trials.Zip(costs, (trial, cost) => trial.Smoother.Prior * Math.Exp(least - cost))];
    }

    private static Average Mix(Trial[] trials, double[] weights, int test, double steps)
    {
        var levels = new double[trials[0].Levels.Length];
        double[][] slopes = Array.ConvertAll(Smoother.Dampings, _ => new double[levels.Length]);
        double total = weights.Sum(), square = 0;
        for (int at = 0; at < trials.Length; at++)
        {
            (Trial trial, double share) = (trials[at], weights[at] / total);
            square += share * trial.Errors[test];
            for (int origin = 0; origin < levels.Length; origin++)
            {
                levels[origin] += share * trial.Levels[origin];
                slopes[trial.Smoother.Damping][origin] += share * trial.Slopes[origin];
            }
        }

        return new Average(steps, Math.Sqrt(square), levels, slopes);
    }

    /// <summary>A smoother's error in each backtest, and its state at each origin.</summary>
    private sealed record Trial(Smoother Smoother, double[] Errors, double[] Levels, double[] Slopes);

    /// <param name="Slopes">For each damping and origin.</param>
    private sealed record Average(double Steps, double Error, double[] Levels, double[][] Slopes)
    {
        public double Extend(int origin, double steps)
        {
            double value = Levels[origin];
            for (int damping = 0; damping < Slopes.Length; damping++)
            {
                value += Slopes[damping][origin] * Smoother.SumSlopes(damping, steps);
            }

            return value;
        }
    }
}
