using System.Text;

namespace FedActors.Seed.Page;

/// <summary>
/// Has all open pages ask at the same moments, by the seed's clock. They then share one look at the store and one answer, and wake the seed once.
/// </summary>
internal static class PageBeat
{
    // A page whose timer is a little early does not ask twice for one beat.
    private const int EveryMillis = 2000, WaitMillisMin = 500;

    /// <summary>A shared answer with <c>askInMillis</c>, the time from now to the next beat, as its first field.</summary>
    /// <param name="answer">A JSON object that is not empty.</param>
    public static byte[] AddTo(ReadOnlySpan<byte> answer, DateTimeOffset now)
    {
        long wait = WaitMillisMin + EveryMillis - ((now.ToUnixTimeMilliseconds() + WaitMillisMin) % EveryMillis);
        return [.. Encoding.ASCII.GetBytes($"{{\"askInMillis\":{wait},"), .. answer[1..]];
    }
}
