namespace FedActors.Core.Rounds;

/// <summary>
/// The staleness discount: a factor in (0, 1] that is applied to the weight of an update trained from an older model version.
/// </summary>
/// <remarks>
/// C. Xie, S. Koyejo, I. Gupta, "Asynchronous federated optimization", 2019, section 5.2: constant, polynomial and hinge
/// functions. The polynomial with a = 1/2 is also used by J. Nguyen et al., "Federated learning with buffered asynchronous
/// aggregation" (FedBuff), AISTATS 2022.
/// </remarks>
internal sealed record StalenessDiscount
{
    /// <summary>The discount function.</summary>
    public StalenessFunction Function { get; init; } = StalenessFunction.Polynomial;

    /// <summary>The parameter a of the polynomial function; positive.</summary>
    public double Exponent { get; init; } = 0.5;

    /// <summary>
    /// The parameter a of the hinge function: how steeply weights fall once the staleness exceeds the hinge delay; positive.
    /// </summary>
    public double HingeSlope { get; init; } = 10;

    /// <summary>The parameter b of the hinge function: the staleness up to which there is no discount; zero or more.</summary>
    public int HingeDelay { get; init; } = 4;

    /// <summary>Returns the discount factor for a non-negative staleness.</summary>
    public double Of(int staleness) => Function switch
    {
        StalenessFunction.Constant => 1,
        StalenessFunction.Polynomial => Math.Pow(1 + staleness, -Exponent),
        _ => staleness <= HingeDelay ? 1 : 1 / ((HingeSlope * (staleness - HingeDelay)) + 1),
    };
}
