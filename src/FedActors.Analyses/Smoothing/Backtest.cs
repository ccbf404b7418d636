using System.Runtime.CompilerServices;

namespace FedActors.Analyses.Smoothing;

/// <summary>Forecasts the first values of a series, each from the value that is a fixed number of places earlier.</summary>
internal sealed class Backtest
{
    private readonly double[] _values, _weights;
    private readonly double _total;

    /// <param name="count">How many values are forecast or serve as origins.</param>
    public Backtest(Adjusted series, int count, int lag)
    {
        double[] times = series.Times;
        (_values, _weights, Lag) = (series.Values, new double[count], lag);
        Growth = Array.ConvertAll(Smoother.Dampings, _ => new double[times.Length]);
        for (int at = lag; at < times.Length; at++)
        {
            double steps = times[at] - times[at - lag];
            bool isAsBefore = at > lag && steps == times[at - 1] - times[at - 1 - lag];
            for (int damping = 0; damping < Growth.Length; damping++)
            {
                Growth[damping][at] = isAsBefore ? Growth[damping][at - 1] : Smoother.SumSlopes(damping, steps);
            }
        }

        for (int origin = 0; origin + lag < count; origin++)
        {
            // Later origins count more, because the smoothers have settled and the series may have changed.
            double recency = Math.Sqrt(origin), unit = series.Units[origin];
            _weights[origin + lag] = recency * series.Precisions[origin + lag] / (unit * unit);
            _total += recency;
        }

        double[] distances = [.. Enumerable.Range(0, count - lag).Select(origin => times[origin + lag] - times[origin])];
        Array.Sort(distances);
        Steps = distances is [] ? lag : distances[distances.Length / 2];
    }

    public int Lag { get; }

    /// <summary>The median distance in time, which gaps make greater than the lag.</summary>
    public double Steps { get; }

    /// <summary>For each damping and value, how many slopes lie between its origin and the value.</summary>
    public double[][] Growth { get; }

    /// <summary>Returns a smoother's mean squared error, or NaN if there are too few values.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public double Measure(Smoother smoother, double[] levels, double[] slopes)
    {
        double[] growth = Growth[smoother.Damping];
        double sum = 0;
        for (int at = Lag, origin = 0; at < _weights.Length; at++, origin++)
        {
            double error = _values[at] - levels[origin] - (growth[at] * slopes[origin]);
            sum += _weights[at] * error * error;
        }

        return sum / _total;
    }
}
