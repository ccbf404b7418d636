namespace FedActors.Core.Clients;

internal static class LinkSpeed
{
    /// <summary>
    /// The minimum transfer size for a speed measurement. Smaller transfers measure request latency instead of bandwidth.
    /// </summary>
    public const long BytesMin = 1 << 16;

    // A small transfer that takes this long matters for pacing, whatever the cause.
    private static readonly TimeSpan SlowMin = TimeSpan.FromSeconds(0.5);

    /// <summary>Returns the speed in bytes per second, or null if the transfer was too small to measure.</summary>
    public static double? Of(long bytes, TimeSpan took) =>
        (bytes >= BytesMin && took > TimeSpan.Zero) || (bytes > 0 && took >= SlowMin) ? bytes / took.TotalSeconds : null;
}
