namespace FedActors.Reports.PrivacyPlans;

/// <summary>What example-level privacy costs a centre that takes part in every round, by the account that its node keeps.</summary>
internal sealed record ExamplePlan : NoisePlan
{
    /// <summary><c>dp-sgd</c> or <c>dp-ftrl</c>.</summary>
    public required string Mechanism { get; init; }

    /// <summary>Examples of the centre.</summary>
    public required long Examples { get; init; }

    /// <summary>Examples in a step's batch, on average.</summary>
    public required double Batch { get; init; }

    /// <summary>Steps in each round.</summary>
    public required int Steps { get; init; }

    /// <summary>Standard deviation of the noise on each coordinate of a batch's mean gradient.</summary>
    public double StddevOfMean => NoiseMultiplier * Clip / Batch;

    public override double CoordinateSignal => Batch / NoiseMultiplier;

    /// <summary>The plan for a wanted epsilon.</summary>
    /// <param name="local">With <see cref="LocalTraining.ExamplePrivacy"/>, whose noise is computed, whatever it says.</param>
    /// <param name="examples">Of the centre, 1 or more.</param>
    /// <param name="rounds">In which it trains, 1 or more.</param>
    /// <param name="dimension">Of the model; null where not known.</param>
    /// <param name="epsilon">Positive and finite.</param>
    public static ExamplePlan For(LocalTraining local, long examples, int rounds, int? dimension, double epsilon)
    {
        ExamplePrivacy privacy = Require(local, examples);
        LocalTraining With(double noise) => local with { ExamplePrivacy = privacy with { NoiseMultiplier = noise } };
        double multiplier = NoiseCalibration.NoiseMultiplier(
            new RdpAccountant(), noise => ExampleUse.Of(With(noise), examples, rounds), epsilon, privacy.Delta, precision: 1e-4);
        return Of(With(multiplier), examples, rounds, dimension) with { WantedEpsilon = epsilon };
    }

    /// <summary>What the task's own noise costs.</summary>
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

    /// <summary>The plan of the centre that spends most. That need not be the smallest: one example beyond a whole batch is one more step in each pass.</summary>
    /// <param name="examples">Of each centre.</param>
    public static ExamplePlan OfCostliest(LocalTraining local, IEnumerable<long> examples, int rounds, int? dimension)
    {
        // Among centres with as many steps, the smallest draws each example most often.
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
            $"delta is {privacy.Delta:0.######e+0} with {examples} examples in a centre; allowed: above 0 and below 1/{examples} = {1.0 / examples:0.###e+0}, because at "
            + "delta = 1/n a mechanism may publish one example in n outright and still be called private.");
    }
}
