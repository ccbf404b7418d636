using System.Diagnostics;
using FedActors.Core.Clients;
using FedActors.Core.Protocol;

namespace FedActors.Bench.Cluster;

/// <summary>Records when rounds end, based on the replies to a fleet's updates. Thread-safe.</summary>
internal sealed class RoundLog
{
    private readonly Dictionary<int, long> _ends = [];
    private long _counted;
    private long _others;

    public int Latest { get; private set; }

    public long Counted => Interlocked.Read(ref _counted);

    public long Others => Interlocked.Read(ref _others);

    public string? LastOther { get; private set; }

    public void Note(ClientEffect.TaskEnded ended)
    {
        if (ended.Answer is not (UpdateAnswer.Counted or UpdateAnswer.CountedLate))
        {
            Interlocked.Increment(ref _others);
            LastOther = $"{ended.Key}: {ended.Answer} {ended.Detail}";
            return;
        }

        long now = Stopwatch.GetTimestamp();
        int round = ended.Key.Round.Value;
        lock (_ends)
        {
            _counted++;
            _ends[round] = now;
            if (round > Latest)
            {
                Latest = round;
                Monitor.PulseAll(_ends);
            }
        }
    }

    public long EndOf(int round)
    {
        lock (_ends)
        {
            return _ends[round];
        }
    }

    /// <summary>Waits until an update of a later round is counted. Returns false on timeout.</summary>
    public bool AwaitPast(int round, TimeSpan patience)
    {
        long began = Stopwatch.GetTimestamp();
        lock (_ends)
        {
            while (Latest <= round)
            {
                TimeSpan left = patience - Stopwatch.GetElapsedTime(began);
                if (left <= TimeSpan.Zero || !Monitor.Wait(_ends, left))
                {
                    return Latest > round;
                }
            }
        }

        return true;
    }
}
