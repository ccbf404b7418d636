namespace FedActors.Core.Regions;

/// <summary>
/// What a region says of its centres beside their examples in all. The run above chooses the scale of its sum by it as if it asked each centre itself, so that
/// both levels have the same bits as one.
/// </summary>
/// <param name="Centres">How many centres it has.</param>
/// <param name="WeightMax">The greatest weight of the update of one centre.</param>
/// <param name="WeightTotal">The weight of the updates of all.</param>
public sealed record RegionSize(int Centres, long WeightMax, long WeightTotal)
{
    /// <summary>Why nothing can be planned with these claims, as a sentence; null where it can.</summary>
    public string? Validate() =>
        Centres is < 1 or > Roster.PopulationMax ? $"a region of {Centres} centres is announced; 1 to {Roster.PopulationMax} are allowed"
        : WeightMax is < 1 or >= FixedPointScale.WeightEnd ? $"a region announces {WeightMax} as the greatest weight of one centre; 1 to {FixedPointScale.WeightEnd - 1} are allowed"
        : WeightTotal < Math.Max(Centres, WeightMax) || WeightTotal > Centres * WeightMax
            ? $"a region announces {Centres} centres of weight 1 to {WeightMax}, and {WeightTotal} for all, which does not agree"
        : null;
}
