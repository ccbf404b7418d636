namespace FedActors.Reports.PrivacyPlans;

/// <summary>
/// The example-level privacy cost for a site that takes part in every round, computed with the same privacy accountant that the
/// site's node uses.
/// </summary>
internal sealed record ExamplePlan : NoisePlan
{
    /// <summary>The privacy mechanism: <c>dp-sgd</c> or <c>dp-ftrl</c>.</summary>
    public required string Mechanism { get; init; }

    /// <summary>The number of examples at the site.</summary>
    public required long Examples { get; init; }

    /// <summary>The expected batch size.</summary>
    public required double Batch { get; init; }

    /// <summary>The number of steps per round.</summary>
    public required int Steps { get; init; }

    /// <summary>Standard deviation of the noise on each coordinate of a batch's mean gradient.</summary>
    public double StddevOfMean => NoiseMultiplier * Clip / Batch;

    public override double CoordinateSignal => Batch / NoiseMultiplier;

    /// <summary>Returns the plan that meets a target epsilon.</summary>
    /// <param name="local">
    /// Training settings with <see cref="LocalTraining.ExamplePrivacy"/>. The configured noise multiplier is replaced by the
    /// calibrated one.
    /// </param>
    /// <param name="examples">The number of examples at the site, at least 1.</param>
    /// <param name="rounds">The number of rounds in which the site trains, at least 1.</param>
    /// <param name="dimension">The number of model parameters, or null if unknown.</param>
    /// <param name="epsilon">The target epsilon; must be positive and finite.</param>
    public static ExamplePlan For(LocalTraining local, long examples, int rounds, int? dimension, double epsilon)
    {
        ExamplePrivacy privacy = Require(local, examples);
        LocalTraining With(double noise) => local with { ExamplePrivacy = privacy with { NoiseMultiplier = noise } };
        double multiplier = NoiseCalibration.NoiseMultiplier(
            new RdpAccountant(), noise => ExampleUse.Of(With(noise), examples, rounds), epsilon, privacy.Delta, precision: 1e-4);
        return Of(With(multiplier), examples, rounds, dimension) with { WantedEpsilon = epsilon };
    }

    /// <summary>Returns the plan for the configured noise multiplier.</summary>
    public static ExamplePlan Of(LocalTraining local, long examples, int rounds, int? dimension)
    {
        ExamplePrivacy privacy = Require(local, examples);
        var accountant = new RdpAccountant();
        return new ExamplePlan
        {
            Mechanism = $"dp-{SettingType.Kebab(privacy.Mechanism)}",
            Rounds = rounds,
            Examples = examples,
            Batch = local.SamplingRateOn(examples) * examples,
            Steps = local.GradientOnly ? 1 : local.StepsOn(examples),
            Delta = privacy.Delta,
            Clip = privacy.ClipNorm,
            Dimension = dimension,
            Accountant = accountant.Name,
            NoiseMultiplier = privacy.NoiseMultiplier,
            Curve = [.. EpsilonPoint.Stops(rounds).Select(round => new EpsilonPoint(round, accountant.Epsilon(ExampleUse.Of(local, examples, round), privacy.Delta)))],
        };
    }

    /// <summary>
    /// Returns the plan of the site that spends the most privacy budget. This is not always the smallest site, because
    /// exceeding a multiple of the batch size by even one example adds a step to every epoch.
    /// </summary>
    /// <param name="examples">The number of examples at each site.</param>
    public static ExamplePlan OfCostliest(LocalTraining local, IEnumerable<long> examples, int rounds, int? dimension)
    {
        // Among sites with the same number of steps, the smallest has the highest sampling rate.
        long[] candidates = [.. examples.GroupBy(local.StepsOn, (_, alike) => alike.Min()).Order()];
        double delta = Require(local, candidates[0]).Delta;
        var accountant = new RdpAccountant();
        return Of(local, candidates.MaxBy(count => accountant.Epsilon(ExampleUse.Of(local, count, rounds), delta)), rounds, dimension);
    }

    private static ExamplePrivacy Require(LocalTraining local, long examples)
    {
        ExamplePrivacy privacy = local.ExamplePrivacy ?? throw new ArgumentException("The run has no example-level privacy to plan; set training.example-privacy.noise-multiplier.", nameof(local));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(examples);
        return privacy.Delta < 1.0 / examples ? privacy : throw new ArgumentException(
            $"delta is {privacy.Delta:0.######e+0} with {examples} examples at a site; allowed: above 0 and below 1/{examples} "
            + $"= {1.0 / examples:0.###e+0}. With a larger delta, the privacy guarantee would hold even if one example were "
            + "published unchanged.");
    }
}
