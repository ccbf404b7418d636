namespace FedActors.Core.Regions;

/// <summary>
/// The number of updates and the total weight in a region's sum. Both values also appear in the header of the uploaded sum, so
/// the signed digest covers them.
/// </summary>
/// <param name="Centres">The number of updates in the sum.</param>
/// <param name="Weight">The total weight of those updates.</param>
internal sealed record RegionShare(int Centres, long Weight)
{
    /// <summary>Returns the reason why these values are invalid, or null if they are valid.</summary>
    /// <param name="weightMax">The weight that the region announced.</param>
    public string? Validate(long weightMax) =>
        Weight < 1 || Weight > weightMax ? $"the region's sum has weight {Weight}; expected 1 to {weightMax}, the weight that "
            + "the region announced"
        : Centres < 1 || Centres > Weight ? $"the region's sum has weight {Weight} but claims {Centres} sites; 1 to {Weight} "
            + "are possible"
        : null;
}
