namespace FedActors.Reports.PrivacyPlans;

/// <summary>What client-level privacy costs a run and gives it, computed by what the run itself uses: its ledger's account and its centres' shares of the noise.</summary>
internal sealed record PrivacyPlan : NoisePlan
{
    /// <summary>Who adds the noise: <c>central</c> or <c>distributed</c>.</summary>
    public required string Mechanism { get; init; }

    /// <summary>What it is made of: <c>discrete-gaussian</c> or <c>skellam</c>.</summary>
    public required string Noise { get; init; }

    /// <summary>Rounds after which the run ends, because the next would exceed its budget: at most <see cref="NoisePlan.Rounds"/>.</summary>
    public required int RoundsWithinBudget { get; init; }

    /// <summary>Centres in a round: the expected number under Poisson sampling.</summary>
    public required int Cohort { get; init; }

    public required int Population { get; init; }

    /// <summary>The chance of each centre to be in a round, as far as the account gives credit for it.</summary>
    public required double SamplingRate { get; init; }

    /// <summary>The noise multiplier that the pld accountant would want; null where the noise was given, or is of a kind that it does not know.</summary>
    public double? NoiseMultiplierPld { get; init; }

    /// <summary>The noise multiplier that the rdp accountant would want; null where the noise was given.</summary>
    public double? NoiseMultiplierRdp { get; init; }

    /// <summary>What each centre adds; null where the aggregator adds all of it.</summary>
    public required NoiseShares? Shares { get; init; }

    /// <summary>Standard deviation of the noise on a full cohort's sum, over the clip bound.</summary>
    public required double SumMultiplier { get; init; }

    /// <summary>Epsilon after the same rounds where exactly <see cref="Cohort"/> centres were taken each time: no credit is given for sampling.</summary>
    public required double EpsilonWithoutSampling { get; init; }

    /// <summary>Standard deviation of the noise on each coordinate of the mean update.</summary>
    public double StddevOfMean => SumMultiplier * Clip / Cohort;

    public override double CoordinateSignal => Cohort / SumMultiplier;

    /// <summary>The cohort at which the noise vector is no longer than the clip bound, at the same sampling rate; null where no dimension was told.</summary>
    public double? CohortForEvenSignal => Dimension is { } d ? Math.Ceiling(SumMultiplier * Math.Sqrt(d)) : null;

    /// <summary>The plan for the epsilon that the run may spend: its noise is computed, whatever it says.</summary>
    /// <param name="run">With client-level privacy.</param>
    /// <param name="dimension">Of the model; null where not known, which only central noise allows.</param>
    /// <exception cref="ArgumentException">The run contradicts itself, or no noise is enough.</exception>
    public static PrivacyPlan For(RunOptions run, int? dimension)
    {
        ClientPrivacy privacy = RequirePrivacy(run);
        double Wanted(AccountantKind kind) => (privacy with { Accountant = kind }).Calibrated(run.CohortSize, run.RoundsMax).NoiseMultiplier;
        double rdp = Wanted(AccountantKind.Rdp);
        double? pld = privacy.Noise == NoiseKind.Skellam ? null : Wanted(AccountantKind.Pld);
        return Of(run with { Privacy = privacy with { NoiseMultiplier = privacy.Accountant == AccountantKind.Rdp ? rdp : pld!.Value } }, dimension) with
        {
            WantedEpsilon = privacy.EpsilonMax, NoiseMultiplierPld = pld, NoiseMultiplierRdp = rdp,
        };
    }

    /// <summary>What the run's own noise costs and gives.</summary>
    /// <exception cref="ArgumentException">The run contradicts itself.</exception>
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
            SumMultiplier = shares?.WholeMultiplier ?? privacy.SumMultiplier(cohort),
            Curve = [.. EpsilonPoint.Stops(rounds).Select(round => new EpsilonPoint(round, After(round)))],
            EpsilonWithoutSampling = accountant.Epsilon([new PrivacyEvent.SampledGaussian(privacy.NoiseMultiplier, 1, rounds)], privacy.Delta),
        };
    }

    private static ClientPrivacy RequirePrivacy(RunOptions run)
    {
        ClientPrivacy privacy = run.Privacy ?? throw new ArgumentException("The run has no client-level privacy to plan; set privacy.mechanism.", nameof(run));
        return (privacy.NoiseMultiplier > 0 ? privacy : privacy with { NoiseMultiplier = 1 }).Validate(run.CohortSize) is { } flaw ? throw new ArgumentException($"{flaw}.") : privacy;
    }

    /// <summary>The most rounds that cost no more than the budget, as the ledger lets them begin.</summary>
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

        return within > 0 ? within : throw new ArgumentException($"epsilon is {budget:0.####}, but one round costs {after(1):0.####}, so that none could begin; allowed: as much or more.");
    }
}
