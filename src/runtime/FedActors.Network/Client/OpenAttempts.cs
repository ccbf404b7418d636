namespace FedActors.Network.Client;

/// <summary>
/// The connection attempts to one seed node that nobody waits for. An attempt outlives a caller that gives up, and the next
/// caller continues it, so no caller's time-out can exclude a slow network. Thread-safe.
/// </summary>
internal sealed class OpenAttempts(Func<DialAttempt> begin)
{
    // Longer than the pause between a node's tries, and shorter than the idle time-outs of most gateways.
    private static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(10);

    private readonly List<DialAttempt> _kept = [];

    /// <summary>
    /// Returns the most advanced attempt, or a new one. The caller uses its connection or calls <see cref="Keep"/>.
    /// </summary>
    /// <param name="isForRequest">Whether reserved connections may be taken too.</param>
    public DialAttempt Take(bool isForRequest)
    {
        lock (_kept)
        {
            DialAttempt? found = _kept.Find(each => each.Connection.IsCompletedSuccessfully && (isForRequest || !each.IsReserved))
                ?? _kept.Find(each => !each.Connection.IsCompleted);
            if (found is not null)
            {
                _kept.Remove(found);
                return found;
            }
        }

        return begin();
    }

    public void Keep(DialAttempt attempt)
    {
        lock (_kept)
        {
            _kept.Add(attempt);
        }

        _ = ExpireAsync(attempt);
    }

    private async Task ExpireAsync(DialAttempt attempt)
    {
        await ((Task)attempt.Connection).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Delay(attempt.Connection.IsCompletedSuccessfully ? KeptFor : TimeSpan.Zero);
        lock (_kept)
        {
            if (_kept.Remove(attempt) && attempt.Connection.IsCompletedSuccessfully)
            {
                attempt.Connection.Result.Dispose();
            }
        }
    }
}

internal sealed class DialAttempt(DialTrace trace, Task<SeedStream> connection)
{
    public DialTrace Trace => trace;

    public Task<SeedStream> Connection => connection;

    /// <summary>Whether a caller has waited for this connection, and is about to send its request.</summary>
    public bool IsReserved { get; set; }
}
