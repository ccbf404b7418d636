namespace FedActors.Core.Regions;

/// <summary>The additional task parameters for a region.</summary>
/// <param name="Scale">
/// The fixed-point scale for the region's updates. All regions use the same scale, so that their sums can be added.
/// </param>
/// <param name="ExamplesMax">
/// The number of examples that the region reported. The example count of the region's sum must not exceed this number.
/// </param>
/// <param name="WeightMax">
/// The total weight that the region reported. The weight of the region's sum must not exceed this value.
/// </param>
internal sealed record RegionOrder(FixedPointScale Scale, long ExamplesMax, long WeightMax);
