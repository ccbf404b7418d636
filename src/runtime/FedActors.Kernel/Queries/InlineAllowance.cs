namespace FedActors.Core.Queries;

/// <summary>
/// The size of the largest answer that a link has shown it can carry without delaying heartbeats, which wait behind a frame.
/// Larger answers are uploaded on another connection.
/// </summary>
internal readonly record struct InlineAllowance(long Bytes)
{
    /// <summary>The size that needs no proof.</summary>
    public const int AnyLinkBytes = 1 << 14;

    private const int GrowthMax = 16;

    private static readonly TimeSpan FrameTimeMax = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the allowance after an update has been acknowledged.</summary>
    /// <param name="elapsed">Includes a round trip, so it gives only a lower bound on the link's speed.</param>
    public InlineAllowance After(long bytes, TimeSpan elapsed)
    {
        var shown = (long)(bytes * Math.Min(FrameTimeMax / elapsed, GrowthMax));
        return new(elapsed > FrameTimeMax ? shown : Math.Max(Bytes, shown));
    }
}
