using System.Diagnostics;

namespace FedActors.Bench.Harness;

/// <summary>Reports the running part on standard error, when it starts and at regular intervals until it is disposed.</summary>
internal sealed class BenchProgress : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(20);

    private readonly Timer _timer;

    public BenchProgress(string part)
    {
        long started = Stopwatch.GetTimestamp();
        Console.Error.WriteLine($"bench: {part} ...");
        _timer = new Timer(
            _ => Console.Error.WriteLine($"bench: {part}, running for {(int)Stopwatch.GetElapsedTime(started).TotalSeconds} s ..."),
            null, Interval, Interval);
    }

    public void Dispose() => _timer.Dispose();
}
