namespace FedActors.Core.Metrics;

/// <summary>The disclosure threshold, <c>node.policy.cell-min</c>.</summary>
internal static class Threshold
{
    /// <summary>Whether a figure that rests on this many rows must be protected. Zero and unknown counts are not few.</summary>
    public static bool IsFew(long? count, int cellMin) => count > 0 && count < cellMin;
}
