namespace FedActors.Reports.PrivacyPlans;

/// <summary>The values common to client-level and example-level privacy plans.</summary>
internal abstract record NoisePlan
{
    public required int Rounds { get; init; }

    /// <summary>The accepted probability that the privacy guarantee fails.</summary>
    public required double Delta { get; init; }

    /// <summary>The clipping bound: the maximum norm of an update, or of one example's gradient.</summary>
    public required double Clip { get; init; }

    /// <summary>The number of model parameters, or null if unknown.</summary>
    public required int? Dimension { get; init; }

    /// <summary>The accountant that computes epsilon: <c>pld</c> or <c>rdp</c>.</summary>
    public required string Accountant { get; init; }

    /// <summary>The target epsilon, or null if the noise multiplier was given instead.</summary>
    public double? WantedEpsilon { get; init; }

    /// <summary>
    /// The noise multiplier that the privacy accountant assumes: the standard deviation of the noise on the sum over a cohort
    /// or batch, divided by the clip bound.
    /// </summary>
    public required double NoiseMultiplier { get; init; }

    /// <summary>Epsilon at selected rounds, including the last.</summary>
    public required IReadOnlyList<EpsilonPoint> Curve { get; init; }

    public double Epsilon => Curve[^1].Epsilon;

    /// <summary>
    /// The signal-to-noise ratio per coordinate: the clip bound divided by the standard deviation of the noise on one
    /// coordinate of the mean.
    /// </summary>
    public abstract double CoordinateSignal { get; }

    /// <summary>The clip bound divided by the norm of the noise vector, or null if the dimension is unknown.</summary>
    public double? VectorSignal => Dimension is { } d ? CoordinateSignal / Math.Sqrt(d) : null;
}
