namespace FedActors.Reports.PrivacyPlans;

/// <summary>What every plan says, whether centres or their examples are protected.</summary>
internal abstract record NoisePlan
{
    public required int Rounds { get; init; }

    /// <summary>The chance of a privacy failure that is put up with.</summary>
    public required double Delta { get; init; }

    /// <summary>The clip bound on the norm of an update, or of one example's gradient.</summary>
    public required double Clip { get; init; }

    /// <summary>Parameters of the model; null where not told.</summary>
    public required int? Dimension { get; init; }

    /// <summary>Whose epsilon the plan keeps: <c>pld</c> or <c>rdp</c>.</summary>
    public required string Accountant { get; init; }

    /// <summary>The wanted epsilon; null where the noise was given instead.</summary>
    public double? WantedEpsilon { get; init; }

    /// <summary>Standard deviation of the noise that is accounted, on the sum of a cohort or a batch, over the clip bound.</summary>
    public required double NoiseMultiplier { get; init; }

    /// <summary>Epsilon after some rounds, the last one included.</summary>
    public required IReadOnlyList<EpsilonPoint> Curve { get; init; }

    public double Epsilon => Curve[^1].Epsilon;

    /// <summary>Clip bound over noise of one coordinate of the mean.</summary>
    public abstract double CoordinateSignal { get; }

    /// <summary>Clip bound over the norm of the whole noise vector; null where no dimension was told.</summary>
    public double? VectorSignal => Dimension is { } d ? CoordinateSignal / Math.Sqrt(d) : null;
}
