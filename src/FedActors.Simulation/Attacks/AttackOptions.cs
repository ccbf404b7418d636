namespace FedActors.Simulation.Attacks;

internal sealed record AttackOptions
{
    public AttackKind Kind { get; init; }

    public double Share { get; init; } = 0.2;

    public double? Strength { get; init; }
}

/// <summary>The forged update that malicious sites send instead of their real one.</summary>
internal enum AttackKind
{
    None,

    /// <summary>The negated update, scaled up.</summary>
    SignFlip,

    /// <summary>Gaussian noise with a multiple of the update's norm.</summary>
    Gaussian,

    /// <summary>"A little is enough": the honest mean, with each parameter shifted too little to be an outlier.</summary>
    Alie,

    /// <summary>Inner-product manipulation: the honest mean, scaled down and negated.</summary>
    Ipm,

    /// <summary>An update trained on wrong labels.</summary>
    LabelFlip,

    /// <summary>An update trained on wrong labels, scaled so that the overall mean becomes the attackers' model.</summary>
    ModelReplacement,

    /// <summary>A copy of one honest site's update, which then counts several times.</summary>
    Copycat,
}
