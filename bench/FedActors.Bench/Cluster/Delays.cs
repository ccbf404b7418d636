using System.Diagnostics;

namespace FedActors.Bench.Cluster;

internal sealed class Delays
{
    private readonly Lock _lock = new();
    private readonly List<double> _milliseconds = [];

    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _milliseconds.Count;
            }
        }
    }

    public void Add(long from, long to) => Add(Stopwatch.GetElapsedTime(from, to).TotalMilliseconds);

    public void Add(double milliseconds)
    {
        lock (_lock)
        {
            _milliseconds.Add(milliseconds);
        }
    }

    /// <summary>Returns a percentile of the delays, in milliseconds.</summary>
    public double Percentile(double share)
    {
        double[] sorted = Sorted();
        return sorted.Length == 0 ? double.NaN : sorted[Math.Clamp((int)Math.Ceiling(share * sorted.Length) - 1, 0, sorted.Length - 1)];
    }

    public int Beyond(double milliseconds) => Sorted().Count(delay => delay > milliseconds);

    private double[] Sorted()
    {
        lock (_lock)
        {
            return [.. _milliseconds.Order()];
        }
    }
}
