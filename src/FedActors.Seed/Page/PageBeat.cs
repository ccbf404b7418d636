using System.Text;

namespace FedActors.Seed.Page;

/// <summary>
/// Has all open pages ask at the same moments, by the seed's clock. They then share one look at the store and one answer, and wake the seed once. Safe for many threads.
/// </summary>
internal sealed class PageBeat
{
    // A page whose timer is a little early does not ask twice for one beat.
    private const int EveryMillis = 2000, WaitMillisMin = 500;

    // A request costs the seed the same however little is new: so many pages ask on every second beat only.
    private const int CrowdMin = 50, CrowdEveryMillis = 2 * EveryMillis;

    private readonly Lock _gate = new();
    private long _span;
    private int _asked, _askedBefore;

    /// <summary>A shared answer with <c>askInMillis</c>, the time from now to the next beat, as its first field.</summary>
    /// <param name="answer">A JSON object that is not empty.</param>
    public byte[] AddTo(ReadOnlySpan<byte> answer, DateTimeOffset now)
    {
        long millis = now.ToUnixTimeMilliseconds() + WaitMillisMin, every = IsCrowded(millis / CrowdEveryMillis) ? CrowdEveryMillis : EveryMillis;
        return [.. Encoding.ASCII.GetBytes($"{{\"askInMillis\":{WaitMillisMin + every - (millis % every)},"), .. answer[1..]];
    }

    /// <summary>Counts a request, and says whether the span before this one had a crowd's.</summary>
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
