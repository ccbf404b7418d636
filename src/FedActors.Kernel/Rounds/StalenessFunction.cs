namespace FedActors.Core.Rounds;

/// <summary>The function by which an update's weight decreases with its staleness.</summary>
public enum StalenessFunction
{
    /// <summary>No discount.</summary>
    Constant,

    /// <summary>(1 + staleness)^-a.</summary>
    Polynomial,

    /// <summary>No discount up to a staleness of b, then 1 / (a (staleness - b) + 1).</summary>
    Hinge,
}
