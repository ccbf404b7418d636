namespace FedActors.Core.Queries;

/// <summary>A site that is in a computation's sums.</summary>
/// <param name="Stride">A power of two. The site does one part in this many of the work of a sampled query.</param>
internal sealed record Attendee(string Site, int Stride = 1)
{
    /// <summary>A smaller sample would add more noise to the sums than it adds knowledge.</summary>
    public const int StrideMax = 16;
}
