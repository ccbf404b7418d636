namespace FedActors.Simulation.Attacks;

internal sealed record AttackOptions
{
    public AttackKind Kind { get; init; }

    public double Share { get; init; } = 0.2;

    public double? Strength { get; init; }

    public int FromRound { get; init; } = 1;
}

/// <summary>The kinds of forged update that malicious sites send instead of their real update.</summary>
internal enum AttackKind
{
    None,

    /// <summary>The negated update, scaled up.</summary>
    SignFlip,

    /// <summary>Gaussian noise whose norm is a multiple of the real update's norm.</summary>
    Gaussian,

    /// <summary>
    /// The "A little is enough" attack: the mean of the honest updates, with each parameter shifted by an amount too small to
    /// be detected as an outlier.
    /// </summary>
    Alie,

    /// <summary>Inner-product manipulation: the mean of the honest updates, scaled down and negated.</summary>
    Ipm,

    /// <summary>An update trained on wrong labels.</summary>
    LabelFlip,

    /// <summary>
    /// An update trained on wrong labels, scaled so that averaging replaces the global model with the attackers' model.
    /// </summary>
    ModelReplacement,

    /// <summary>A copy of one honest site's update, which then counts several times.</summary>
    Copycat,
}
