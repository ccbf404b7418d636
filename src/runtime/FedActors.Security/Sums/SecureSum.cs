namespace FedActors.Security.Sums;

/// <summary>
/// The sum protocols that protect updates: masks or Paillier encryption (<see cref="MaskedSteps"/>), noise from the aggregator
/// (<see cref="CentralNoiseSteps"/>), or masks with noise from the sites.
/// </summary>
/// <param name="CohortSize">The target number of updates per round.</param>
/// <param name="ClipNorm">
/// The run's bound on an update's norm. With differential privacy, each round's own bound replaces it.
/// </param>
internal sealed record SecureSum(
    string RunId, int CohortSize, int UploadsMin, double ClipNorm, ClientPrivacy? Privacy,
    SecAggOptions? Encryption) : ISumProtocol
{
    // Paillier vectors are short, so they hold fewer named metrics than masked vectors.
    private const int PaillierMetricSlots = 8;

    // The total weight at which a 32-bit ring still has its minimum number of levels.
    private const long WeightTotalMax = 1 << 26;

    /// <summary>The model, if the ring adapts to the sums. <see cref="ClipNorm"/> then bounds single values.</summary>
    public ModelShape? Adaptive { get; init; }

    public string? ValidateCohort(int cohort, double clipNorm) =>
        Encryption is null ? null
        : MaskPlanning.ValidateFor(
            Adaptive is null ? Encryption : Encryption with { WeightMax = 1 }, cohort, Math.Min(UploadsMin, cohort), ClipNorm,
            PrivacyOf(clipNorm));

    /// <summary>
    /// Returns the smallest cohort whose sum this many sites can unmask while its other members decline; null if there is none.
    /// </summary>
    public int? FindCohort(int sites, double clipNorm)
    {
        for (int cohort = sites; sites >= Math.Max(UploadsMin, Encryption!.SitesMin) && cohort < 2 * sites; cohort++)
        {
            if (ValidateCohort(cohort, clipNorm) is null)
            {
                SecAggOptions options = Encryption with { WeightMax = 1, Dimension = Math.Max(1, Encryption.Dimension) };
                MaskedTask task = MaskPlanning.TaskFor(
                    options, RunId, new RoundNumber(1), 1, default, cohort, UploadsMin, ClipNorm, PrivacyOf(clipNorm));
                return sites >= task.Setting.ParticipantsMin ? cohort : null;
            }
        }

        return null;
    }

    public RoundPlan Plan(RoundPlan plain, double clipNorm, bool carriesMetrics)
    {
        if (Adaptive is { } shape)
        {
            return PlanAdaptive(plain, shape, carriesMetrics);
        }

        RoundPlan plan = PrivacyOf(clipNorm) is { } noise ? WithPrivacy(plain, noise) : plain;
        int sites = plan.Slots.Sum(slot => slot.Region?.Centres ?? 1);
        if (TaskFor(plan.Round, plan.Attempt, plan.Model, plan.Slots.Count, plan.Privacy, plan.Scale, sites) is not { } masked)
        {
            return plan;
        }

        bool wantsMetrics =
            plan.Local is { WantsMetrics: true } or { Automatic.Validates: true } or { Automatic.Bound: not null };
        return plan with { Masked = wantsMetrics && carriesMetrics && !plan.HasRegion ? WithMetrics(masked) : masked };
    }

    public ISumSteps CreateSteps(RoundMachine round) =>
        round.Plan.Masked is not null ? new MaskedSteps(round, Encryption!.StageTimeout, BudgetOf(round))
        : BudgetOf(round) is { } budget ? new CentralNoiseSteps(round, budget, CohortSize, UploadsMin)
        : PlainSum.Instance.CreateSteps(round);

    public SumLimits CreateLimits() => new SecureSumLimits(Privacy);

    public ISumWork CreateWork(SumPorts ports) => new SecureSumWork(this, ports);

    /// <summary>
    /// Returns the first round's task for a full cohort, or null unless the run uses both secure aggregation and differential
    /// privacy.
    /// </summary>
    /// <param name="finest">The scale that the round would have without masking.</param>
    public MaskedTask? NoisyTask(int cohort, FixedPointScale finest) =>
        PrivacyOf(ClipNorm) is not { } privacy ? null
        : TaskFor(new RoundNumber(1), 1, default, cohort, privacy, SumNoise.ScaleFor(privacy, finest), cohort);

    /// <summary>Gives sites their true weights, and the ring a layout unless a region takes part.</summary>
    private RoundPlan PlanAdaptive(RoundPlan plain, ModelShape shape, bool carriesMetrics)
    {
        if (!plain.HasRegion
            && PlanFixed(plain, plain.Scale.WeightMax) is { Masked: { Setting: var setting } masked } plan
            && RingPlanner.Plan(shape, plan, setting.Encoding) is { } layout)
        {
            return plan with { Masked = masked with { Setting = setting with { Layout = layout } } };
        }

        // The loose bound of a site that counts its rows later would leave the values too few bits.
        long known = plain.Slots.Select(slot => slot.ExamplesMax).Where(rows => rows != UpdateNote.ExamplesOpen)
            .Concat(plain.Guide?.Accepted.Select(update => update.Examples) ?? []).Append(new SecAggOptions().WeightMax).Max();
        RoundPlan clipped = plain.With(local => local with { ClipNorm = Math.Min(ClipNorm, local.ClipNorm ?? ClipNorm) });
        return PlanFixed(clipped, Math.Min(plain.Scale.WeightMax, known));

        RoundPlan PlanFixed(RoundPlan round, long weightMax)
        {
            long fitting = Math.Min(weightMax, WeightTotalMax / round.Slots.Sum(slot => slot.Region?.Centres ?? 1));
            return (this with { Adaptive = null, Encryption = Encryption! with { WeightMax = fitting } })
                .Plan(round, ClipNorm, carriesMetrics);
        }
    }

    private RoundPrivacy? PrivacyOf(double clipNorm) =>
        Privacy is null ? null : PrivacyPlanning.ForRound(Privacy, clipNorm, CohortSize);

    private BudgetSteps? BudgetOf(RoundMachine round) => round.Plan.Privacy is null ? null : new BudgetSteps(round, Privacy!);

    private MaskedTask? TaskFor(
        RoundNumber round, int attempt, Sha256Digest model, int cohort, RoundPrivacy? privacy, FixedPointScale scale,
        int sites) =>
        Encryption is null ? null : MaskPlanning.TaskFor(
            Encryption, RunId, round, attempt, model, cohort, Math.Min(UploadsMin, cohort), privacy?.ClipNorm ?? ClipNorm,
            privacy, scale.Exponent, sites);

    private static RoundPlan WithPrivacy(RoundPlan plan, RoundPrivacy privacy)
    {
        LocalTraining Clipped(LocalTraining local) =>
            local with { ClipNorm = privacy.ClipNorm, TellWithinClip = privacy.CountNoise is not null };

        return plan.With(Clipped) with
        {
            // Wait for every selected site. Closing the round after the first updates arrive would change the sampling that the
            // privacy accountant assumes.
            UploadsWanted = plan.Slots.Count,
            UploadsMin = Math.Min(plan.UploadsMin, plan.Slots.Count),
            Scale = SumNoise.ScaleFor(privacy, plan.Scale),
            Denominator = privacy.Denominator,
            Privacy = privacy,
        };
    }

    /// <summary>Adds slots for named metrics to the vector, if it has room for them.</summary>
    private static MaskedTask WithMetrics(MaskedTask masked)
    {
        SecAggSetting setting =
            masked.Setting with { MetricSlots = masked.Setting.IsMasked ? MetricDigits.SlotsMax : PaillierMetricSlots };
        return setting.Validate() is null ? masked with { Setting = setting } : masked;
    }
}
