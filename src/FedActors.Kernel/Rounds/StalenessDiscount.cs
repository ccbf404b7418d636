namespace FedActors.Core.Rounds;

/// <summary>
/// s(staleness) in (0, 1]: what share of its weight an update keeps that started from an older version of the model.
/// </summary>
/// <remarks>
/// C. Xie, S. Koyejo, I. Gupta, "Asynchronous federated optimization", 2019, section 5.2: constant, polynomial and hinge. The
/// polynomial with a = 1/2 is the one of J. Nguyen et al., "Federated learning with buffered asynchronous aggregation" (FedBuff),
/// AISTATS 2022.
/// </remarks>
public sealed record StalenessDiscount
{
    /// <summary>Which function.</summary>
    public StalenessFunction Function { get; init; } = StalenessFunction.Polynomial;

    /// <summary>a of the polynomial, positive.</summary>
    public double Exponent { get; init; } = 0.5;

    /// <summary>a of the hinge, positive: how steeply weights fall behind the bend.</summary>
    public double HingeSlope { get; init; } = 10;

    /// <summary>b of the hinge, 0 or more: up to this staleness nothing is lost.</summary>
    public int HingeDelay { get; init; } = 4;

    /// <summary>s of a staleness, 0 or more.</summary>
    public double Of(int staleness) => Function switch
    {
        StalenessFunction.Constant => 1,
        StalenessFunction.Polynomial => Math.Pow(1 + staleness, -Exponent),
        _ => staleness <= HingeDelay ? 1 : 1 / ((HingeSlope * (staleness - HingeDelay)) + 1),
    };
}
