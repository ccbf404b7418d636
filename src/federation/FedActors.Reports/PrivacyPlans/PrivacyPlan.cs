namespace FedActors.Reports.PrivacyPlans;

/// <summary>
/// The cost and effect of client-level privacy for a run, computed with the run's own accountant and noise shares.
/// </summary>
internal sealed record PrivacyPlan : NoisePlan
{
    /// <summary>Where the noise is added: <c>central</c> (by the aggregator) or <c>distributed</c> (by the sites).</summary>
    public required string Mechanism { get; init; }

    /// <summary>The noise distribution: <c>discrete-gaussian</c> or <c>skellam</c>.</summary>
    public required string Noise { get; init; }

    /// <summary>The number of rounds that fit in the privacy budget; at most <see cref="NoisePlan.Rounds"/>.</summary>
    public required int RoundsWithinBudget { get; init; }

    /// <summary>The number of sites in each round. Under Poisson sampling, this is the expected number.</summary>
    public required int Cohort { get; init; }

    public required int Population { get; init; }

    /// <summary>The sampling rate that the accountant uses for privacy amplification by sampling.</summary>
    public required double SamplingRate { get; init; }

    /// <summary>
    /// The noise multiplier that the PLD accountant requires. Null if the noise multiplier was specified, or if that accountant
    /// does not support the noise distribution.
    /// </summary>
    public double? NoiseMultiplierPld { get; init; }

    /// <summary>The noise multiplier that the RDP accountant requires, or null if the noise multiplier was specified.</summary>
    public double? NoiseMultiplierRdp { get; init; }

    /// <summary>The noise that each site adds, or null if the aggregator adds all of it.</summary>
    public required NoiseShares? Shares { get; init; }

    /// <summary>The standard deviation of the noise on a full cohort's sum, divided by the clip bound.</summary>
    public required double SumMultiplier { get; init; }

    /// <summary>
    /// Epsilon without amplification by sampling, which applies if exactly <see cref="Cohort"/> sites are selected in each
    /// round.
    /// </summary>
    public required double EpsilonWithoutSampling { get; init; }

    /// <summary>Standard deviation of the noise on each coordinate of the mean update.</summary>
    public double StddevOfMean => SumMultiplier * Clip / Cohort;

    public override double CoordinateSignal => Cohort / SumMultiplier;

    /// <summary>
    /// The cohort size at which the norm of the noise on the mean update equals the clip bound, at the same sampling rate; null
    /// if the dimension is unknown.
    /// </summary>
    public double? CohortForEvenSignal => Dimension is { } d ? Math.Ceiling(SumMultiplier * Math.Sqrt(d)) : null;

    /// <summary>
    /// Returns the plan that meets the run's epsilon budget. The configured noise multiplier is replaced by the calibrated one.
    /// </summary>
    /// <param name="run">A run with client-level privacy.</param>
    /// <param name="dimension">The number of model parameters. May be null only with central noise.</param>
    /// <exception cref="ArgumentException">The options are inconsistent, or no amount of noise meets the budget.</exception>
    public static PrivacyPlan For(RunOptions run, int? dimension)
    {
        ClientPrivacy privacy = RequirePrivacy(run);
        double Wanted(AccountantKind kind) =>
            PrivacyPlanning.Calibrated(privacy with { Accountant = kind }, run.CohortSize, run.RoundsMax).NoiseMultiplier;
        double rdp = Wanted(AccountantKind.Rdp);
        double? pld = privacy.Noise == NoiseKind.Skellam ? null : Wanted(AccountantKind.Pld);
        return Of(run with { Privacy = privacy with { NoiseMultiplier = privacy.Accountant == AccountantKind.Rdp ? rdp : pld!.Value } }, dimension) with
        {
            WantedEpsilon = privacy.EpsilonMax, NoiseMultiplierPld = pld, NoiseMultiplierRdp = rdp,
        };
    }

    /// <summary>Returns the plan for the configured noise multiplier.</summary>
    /// <exception cref="ArgumentException">The options are inconsistent.</exception>
    public static PrivacyPlan Of(RunOptions run, int? dimension)
    {
        ClientPrivacy privacy = RequirePrivacy(run);
        run = run.Validated().ForModel(dimension ?? 1);
        int cohort = run.CohortSize;
        IPrivacyAccountant accountant = privacy.CreateAccountant();
        double After(int round) => accountant.Epsilon([privacy.Releases(cohort, round)], privacy.Delta);
        int rounds = RoundsWithin(privacy.EpsilonMax, run.RoundsMax, After);
        NoiseShares? shares = NoiseShares.Of(run);
        return new PrivacyPlan
        {
            Mechanism = SettingType.Kebab(privacy.Mechanism),
            Noise = SettingType.Kebab(privacy.Noise),
            Rounds = run.RoundsMax,
            RoundsWithinBudget = rounds,
            Cohort = cohort,
            Population = privacy.PopulationSize,
            SamplingRate = privacy.AccountedRate(cohort),
            Delta = privacy.Delta,
            Clip = privacy.ClipNorm,
            Dimension = dimension,
            Accountant = accountant.Name,
            NoiseMultiplier = privacy.NoiseMultiplier,
            Shares = shares,
            SumMultiplier = shares?.WholeMultiplier ?? PrivacyPlanning.SumMultiplier(privacy, cohort),
            Curve = [.. EpsilonPoint.Stops(rounds).Select(round => new EpsilonPoint(round, After(round)))],
            EpsilonWithoutSampling = accountant.Epsilon([new PrivacyEvent.SampledGaussian(privacy.NoiseMultiplier, 1, rounds)], privacy.Delta),
        };
    }

    private static ClientPrivacy RequirePrivacy(RunOptions run)
    {
        ClientPrivacy privacy = run.Privacy ?? throw new ArgumentException("The run has no client-level privacy to plan; set privacy.mechanism.", nameof(run));
        return (privacy.NoiseMultiplier > 0 ? privacy : privacy with { NoiseMultiplier = 1 }).Validate(run.CohortSize) is { } flaw ? throw new ArgumentException($"{flaw}.") : privacy;
    }

    /// <summary>Returns the largest number of rounds within the budget, by the same rule as the privacy ledger.</summary>
    private static int RoundsWithin(double budget, int wanted, Func<int, double> after)
    {
        if (after(wanted) <= budget)
        {
            return wanted;
        }

        (int within, int beyond) = (0, wanted);
        while (beyond - within > 1)
        {
            int middle = within + ((beyond - within) / 2);
            (within, beyond) = after(middle) <= budget ? (middle, beyond) : (within, middle);
        }

        return within > 0 ? within : throw new ArgumentException($"epsilon is {budget:0.####}, but one round costs "
            + $"{after(1):0.####}, so no round could start. Set the epsilon budget to at least the cost of one round.");
    }
}
