namespace FedActors.Core.Regions;

/// <summary>The additional task parameters for a region.</summary>
/// <param name="Scale">
/// The fixed-point scale for the region's updates. All regions use the same scale, so that their sums can be added.
/// </param>
/// <param name="ExamplesMax">The number of examples that the region announced. Its sum must not claim more.</param>
/// <param name="WeightMax">The weight that the region announced. Its sum must not exceed it.</param>
public sealed record RegionOrder(FixedPointScale Scale, long ExamplesMax, long WeightMax);
