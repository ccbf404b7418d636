namespace FedActors.Core.Rounds;

/// <summary>How fast an update loses weight with its staleness.</summary>
public enum StalenessFunction
{
    /// <summary>Not at all.</summary>
    Constant,

    /// <summary>(1 + staleness)^-a.</summary>
    Polynomial,

    /// <summary>Not at all up to a staleness of b, from there on 1 / (a (staleness - b) + 1).</summary>
    Hinge,
}
