namespace FedActors.Core.Regions;

/// <summary>What a task says to a region beside what it says to any centre.</summary>
/// <param name="Scale">How its centres' updates become integers: the same in all regions, so that their sums can be added up.</param>
/// <param name="ExamplesMax">The examples that it announced; its sum may not claim more.</param>
/// <param name="WeightMax">The weight that it announced; its sum may not have more.</param>
public sealed record RegionOrder(FixedPointScale Scale, long ExamplesMax, long WeightMax);
