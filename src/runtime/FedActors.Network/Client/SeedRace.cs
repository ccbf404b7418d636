namespace FedActors.Network.Client;

/// <summary>
/// Dials seed nodes in order of preference. If one is slow, it dials the next too, and keeps the first attempt open.
/// </summary>
/// <param name="headStart">How long an attempt runs before the next begins.</param>
/// <param name="usesIdle">Whether an idle connection of the bulk pool will do.</param>
internal sealed class SeedRace(Func<Uri, SeedPool> poolOf, TimeSpan headStart, bool usesIdle) : IDisposable
{
    private readonly List<(Uri Seed, SeedPool Pool, DialAttempt Attempt)> _running = [];

    /// <summary>What the preferred seed node's attempt waits for.</summary>
    public DialFault Late => _running[0].Attempt.Trace.Late;

    /// <summary>Returns the first attempt that succeeds or fails, or null if the time is up. A later call continues.</summary>
    public async Task<Reached?> RunAsync(IReadOnlyList<Uri> seeds, TimeSpan time, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        for (Task? end = null; ;)
        {
            if (_running.Find(each => each.Attempt.Connection.IsCompleted) is ({ } seed, _, var ended))
            {
                ended.IsReserved = true;
                return new Reached(seed, ended.Connection.Exception?.InnerException);
            }

            TimeSpan untilNext = _running is [] ? TimeSpan.Zero : headStart - _running[^1].Attempt.Trace.Elapsed;
            Uri? next = seeds.ElementAtOrDefault(_running.Count);
            if (next is not null && untilNext <= TimeSpan.Zero)
            {
                SeedPool pool = poolOf(next);
                if (usesIdle && pool.HasIdleConnection)
                {
                    return new Reached(next, null);
                }

                _running.Add((next, pool, pool.Attempts.Take(isForRequest: false)));
                continue;
            }

            end ??= Task.Delay(time, cancellation);
            Task due = next is null ? end : Task.Delay(untilNext, CancellationToken.None);
            if (await Task.WhenAny([.. _running.Select(each => each.Attempt.Connection), end, due]) == end)
            {
                cancellation.ThrowIfCancellationRequested();
                return null;
            }
        }
    }

    public void Dispose() => _running.ForEach(each => each.Pool.Attempts.Keep(each.Attempt));
}

/// <summary>A seed node with a connection that is ready for a request, or with the reason why there is none.</summary>
internal sealed record Reached(Uri Seed, Exception? Failure)
{
    public void ThrowIfFailed()
    {
        if (Failure is not null)
        {
            System.Runtime.ExceptionServices.ExceptionDispatchInfo.Throw(Failure);
        }
    }
}
