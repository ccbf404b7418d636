namespace FedActors.Core.Rounds;

/// <summary>The function by which an update's weight decreases with its staleness.</summary>
internal enum StalenessFunction
{
    /// <summary>No discount.</summary>
    Constant,

    /// <summary>The discount factor is (1 + staleness)^-a, where a is the configured exponent.</summary>
    Polynomial,

    /// <summary>
    /// No discount up to a staleness of b (the hinge delay). Beyond that, the factor is 1 / (a * (staleness - b) + 1), where a
    /// is the hinge slope.
    /// </summary>
    Hinge,
}
