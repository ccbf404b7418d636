namespace FedActors.Core.Regions;

/// <summary>
/// The number of sites in a region, and the maximum and total of their weights. The parent run derives its fixed-point scale
/// from these values as if each site were connected directly, so a two-level federation and a flat one give bit-identical
/// results.
/// </summary>
/// <param name="Centres">The number of sites in the region.</param>
/// <param name="WeightMax">The maximum weight of one site's update.</param>
/// <param name="WeightTotal">The total weight of all sites' updates.</param>
internal sealed record RegionSize(int Centres, long WeightMax, long WeightTotal)
{
    /// <summary>Returns the reason why these values are invalid, or null if they are valid.</summary>
    public string? Validate() =>
        Centres is < 1 or > Roster.PopulationMax ? $"a region announced {Centres} sites; 1 to {Roster.PopulationMax} are allowed"
        : WeightMax is < 1 or >= FixedPointScale.WeightEnd ? $"a region announced {WeightMax} as the maximum weight of one "
            + $"site; the value must be from 1 to {FixedPointScale.WeightEnd - 1}"
        : WeightTotal < Math.Max(Centres, WeightMax) || WeightTotal > Centres * WeightMax
            ? $"a region announced {Centres} sites of weight 1 to {WeightMax}, which is inconsistent with its total weight of "
                + $"{WeightTotal}"
        : null;
}
