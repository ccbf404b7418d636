using System.Collections.Concurrent;

namespace FedActors.Seed.State;

/// <summary>Tracks which sites have fetched a final model, so that a seed node does not exit before them. Thread-safe.</summary>
internal sealed class ModelHandovers(TimeProvider time)
{
    // Nodes of earlier releases never ask.
    private static readonly TimeSpan RequestMax = TimeSpan.FromSeconds(3), Interval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan TransferMax = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, (string Run, int Answers)> _latest = [];
    private int _open;

    public async Task<Problem?> TrackAsync(string site, string run, Func<Task<Problem?>> answer)
    {
        Interlocked.Increment(ref _open);
        try
        {
            Problem? problem = await answer();
            if (problem is null or { Retryable: false, Reason: not Reasons.NoResult })
            {
                _latest.AddOrUpdate(site, (run, 1), (_, known) => (run, known.Run == run ? known.Answers + 1 : 1));
            }

            return problem;
        }
        finally
        {
            Interlocked.Decrement(ref _open);
        }
    }

    /// <summary>Waits until the sites have the run's models, or until none has been asking for a while.</summary>
    public async Task WaitAsync(string run, int models, IEnumerable<string> sites, CancellationToken cancellation)
    {
        bool HasAll(string site) => _latest.GetValueOrDefault(site) is var known && known.Run == run && known.Answers >= models;

        long began = time.GetTimestamp(), lastBusy = began;
        while (time.GetElapsedTime(began) < TransferMax)
        {
            if (Volatile.Read(ref _open) > 0)
            {
                lastBusy = time.GetTimestamp();
            }
            else if (models == 0 || sites.All(HasAll) || time.GetElapsedTime(lastBusy) > RequestMax)
            {
                return;
            }

            await Task.Delay(Interval, time, cancellation);
        }
    }
}
