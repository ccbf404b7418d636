namespace FedActors.Core.Regions;

/// <summary>What a region's sum consists of; the same two numbers stand at the head of its body, whose digest is signed.</summary>
/// <param name="Centres">How many updates are in it.</param>
/// <param name="Weight">What they weigh together.</param>
public sealed record RegionShare(int Centres, long Weight)
{
    /// <summary>Why it cannot be admitted, as a sentence; null where it can.</summary>
    /// <param name="weightMax">The weight that the region announced.</param>
    public string? Validate(long weightMax) =>
        Weight < 1 || Weight > weightMax ? $"the region's sum has weight {Weight}; {weightMax} was announced, so 1 to {weightMax} are allowed"
        : Centres < 1 || Centres > Weight ? $"the region's sum has weight {Weight} and is said to be of {Centres} centres; 1 to {Weight} are possible"
        : null;
}
