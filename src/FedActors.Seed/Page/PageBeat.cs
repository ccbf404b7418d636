namespace FedActors.Seed.Page;

/// <summary>
/// Synchronises the polling of all open dashboards to the seed node's clock, so that they share one store read and one
/// response. Thread-safe.
/// </summary>
internal sealed class PageBeat
{
    // The minimum wait prevents a dashboard from polling twice in one interval if its timer fires early.
    private const int EveryMillis = 2000, WaitMillisMin = 500;

    // Every request has a fixed cost, so the polling interval doubles when at least this many dashboards are open.
    private const int CrowdMin = 50, CrowdEveryMillis = 2 * EveryMillis;

    private readonly Lock _gate = new();
    private long _span;
    private int _asked, _askedBefore;

    /// <summary>Prepends the field <c>askInMillis</c>, the time until the next poll, to a shared response.</summary>
    /// <param name="answer">A non-empty JSON object.</param>
    public byte[] AddTo(ReadOnlySpan<byte> answer, DateTimeOffset now)
    {
        long millis = now.ToUnixTimeMilliseconds() + WaitMillisMin, every = IsCrowded(millis / CrowdEveryMillis) ? CrowdEveryMillis : EveryMillis;
        return [.. Encoding.ASCII.GetBytes($"{{\"askInMillis\":{WaitMillisMin + every - (millis % every)},"), .. answer[1..]];
    }

    /// <summary>
    /// Counts a request and returns whether the previous interval had at least <see cref="CrowdMin"/> requests.
    /// </summary>
    private bool IsCrowded(long span)
    {
        lock (_gate)
        {
            if (span != _span)
            {
                (_span, _askedBefore, _asked) = (span, span == _span + 1 ? _asked : 0, 0);
            }

            _asked++;
            return _askedBefore >= CrowdMin;
        }
    }
}
