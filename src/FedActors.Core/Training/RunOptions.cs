namespace FedActors.Core.Rounds;

/// <summary>
/// A training run: the kernel's options, and what training, privacy and regions add. Its overrides connect these to the kernel's
/// seams.
/// </summary>
public sealed record RunOptions : RoundOptions, IScheduleFactory
{
    /// <summary>Less work for slow centres.</summary>
    public TaskSizingOptions TaskSizing { get; init; } = new();

    /// <summary>
    /// What tasks need of a node's machine: nodes that say they lack it are not selected. Null where anybody can do them.
    /// </summary>
    public TaskDemand? Demand { get; init; }

    /// <summary>Stop once the evaluated accuracy reaches this share in (0, 1]; null for never.</summary>
    public double? TargetAccuracy { get; init; }

    /// <summary>
    /// Stop once the evaluated loss falls to this, or, where the aggregator has no test examples, the median of the losses that
    /// the centres found; null for never.
    /// </summary>
    public double? TargetLoss { get; init; }

    /// <summary>By what the best committed model is told and kept; null keeps the last ones only.</summary>
    public ModelMeasure? BestBy { get; init; }

    /// <summary>The name of the script's metric, if <see cref="BestBy"/> is <see cref="ModelMeasure.Named"/>.</summary>
    public string? BestMetric { get; init; }

    /// <summary>Which end of that metric is best; null only for a name whose direction is known.</summary>
    public MetricDirection? BestDirection { get; init; }

    /// <summary>Stop once the best model has this value or a better one; null for never.</summary>
    public double? Target { get; init; }

    /// <summary>What the best model is chosen by; null if none is kept, or the direction is unknown.</summary>
    internal MetricGoal? Goal => BestBy is not { } by ? null
        : by != ModelMeasure.Named ? MetricGoal.Of(by)
        : BestMetric is { } name && (BestDirection ?? MetricGoal.DirectionOf(name)) is { } direction
            ? new MetricGoal(name, direction == MetricDirection.Max) : null;

    /// <summary>Stop when the best model has not been surpassed for so many rounds; 0 for never.</summary>
    public int Patience { get; init; }

    /// <summary>
    /// How the step of each round is rounded, so that nodes which have the model before fetch only that; plain where models are
    /// fetched whole.
    /// </summary>
    public UpdateCompression Download { get; init; } = UpdateCompression.None;

    /// <summary>Client-level differential privacy; null where none is promised.</summary>
    public ClientPrivacy? Privacy { get; init; }

    /// <summary>Secure aggregation; null where updates are sent in the clear.</summary>
    public SecAggOptions? Encryption { get; init; }

    /// <summary>
    /// What makes one vector of a round's updates where their mean is not to be trusted; null takes the exact mean.
    /// </summary>
    public IRobustRule? Rule { get; init; }

    /// <summary>How the server's learning rate changes from round to round.</summary>
    public LearningRateSchedule ServerSchedule { get; init; } = LearningRateSchedule.Constant;

    /// <summary>
    /// Whether this run is a region of another: that asks for each round, makes the models, and says when it is over.
    /// </summary>
    public bool IsRegion { get; init; }

    /// <summary>The sites and masks of a computation; null for training. <see cref="ForQueries"/> sets it.</summary>
    internal QueryOptions? Queries { get; private init; }

    /// <summary>The names of the sites of a run of analyses on a cluster; empty if only their number is stated.</summary>
    internal IReadOnlyList<string> Sites { get; init; } = [];

    /// <summary>Whether the run only evaluates its first model.</summary>
    internal bool IsEvaluation => EvaluationOnly.IsAskedBy(Local);

    /// <summary>Whether the run promises that no loss leaves a centre.</summary>
    public bool WithholdsLosses => Privacy is not null || Encryption is not null || Local.ExamplePrivacy is not null;

    /// <summary>The bound on the norm of what leaves a centre: that of privacy, or of training; 0 for none.</summary>
    internal override double ClipNorm => Privacy?.ClipNorm ?? Local.ClipNorm ?? 0;

    /// <summary>
    /// What the first round asks of each centre of a full cohort where updates are hidden and private, noise included; null where
    /// they are not both.
    /// </summary>
    public MaskedTask? NoisyTask =>
        Privacy is null ? null : SecureSum.NoisyTask(SlotsMax, FixedPointScale.For(UpdateValueMax, 1, Math.Max(1, SlotsMax)));

    /// <summary>How the updates of a round are summed.</summary>
    internal override ISumProtocol Sum => Queries is { IsMasked: true } ? CohortMaskedSum.Instance
        : Privacy is null && Encryption is null ? PlainSum.Instance : SecureSum;

    private SecureSum SecureSum => new(RunId, CohortSize, UploadsMin, ClipNorm, Privacy, Encryption);

    /// <summary>How many hide each other's updates: a round's cohort, or those who make a version.</summary>
    public int MaskedMax => Versions?.BufferSize ?? SlotsMax;

    /// <summary>
    /// The weight of an update that counts in full, where versions take the place of rounds; the ring of masked ones is narrower.
    /// </summary>
    internal override long FullWeight => Encryption?.WeightMax ?? VersionOptions.FullWeight;

    internal override bool HidesUpdates => Encryption is not null || Queries is { IsMasked: true };

    /// <remarks>An evaluation has only one round.</remarks>
    internal override bool WaitsForPopulation => IsEvaluation;

    internal override string? RegionRefusal => IsRegion ? "a region has centres and no regions of its own" : null;

    internal override bool TakesRegionSums => Queries is null && RegionOptions.ValidateSums(this) is null;

    internal override RoundRules CreateRules() => Queries is null ? new TrainingRules(this) : new QueryRules(this, IsRegion);

    /// <remarks>
    /// All updates weigh the same with privacy, because the noise hides a site of weight 1, and with a robust rule, because
    /// attackers would announce the most examples.
    /// </remarks>
    internal override long WeightOf(IUpdateWeighting weighting, long examples) => Privacy is not null || Rule is not null ? 1
        : base.WeightOf(weighting, Math.Min(examples, Encryption?.WeightMax ?? examples));

    Schedule? IScheduleFactory.CreateSchedule(RunMachine run) =>
        Queries is { } queries ? IsRegion ? new RegionQuerySchedule(run, queries) : new QuerySchedule(run, queries)
        : IsRegion ? new RegionSchedule(run, masksUpdates: HidesUpdates)
        : HidesUpdates && Versions is { } versions ? new MaskedBufferSchedule(run, versions)
        : null;

    /// <summary>A computation with this run's name, timers and receipts, and nothing of its training.</summary>
    /// <exception cref="ArgumentException">The cohort is not valid, or too small for masks.</exception>
    internal RunOptions ForQueries(QueryOptions queries) => queries.Validate() is { } error ? throw new ArgumentException(error) : new()
    {
        RunId = RunId,
        StartedBy = StartedBy,
        Seed = Seed,
        Queries = queries,
        IsRegion = IsRegion,
        RoundsMax = int.MaxValue,
        CohortSize = queries.Cohort.Count,
        UploadsMin = queries.Cohort.Count,
        MembersMin = queries.Cohort.Count,
        Population = Population,
        Receipts = Receipts,
        TimeBudget = TimeBudget,
        Deadline = Deadline,
        AttemptsMax = AttemptsMax,
        RetryDelay = RetryDelay,
        ResendInterval = ResendInterval,
        SilenceMax = SilenceMax,
        HeartbeatInterval = HeartbeatInterval,
        Suspicion = Suspicion,
        ReconnectGrace = ReconnectGrace,
    };

    /// <summary>The same run, once its model is known.</summary>
    /// <param name="dimension">d.</param>
    /// <exception cref="MalformedInputException">
    /// The model is too large for how updates are compressed, hidden or summed.
    /// </exception>
    public RunOptions ForModel(int dimension)
    {
        ModelLimits.Require(this, dimension);
        if (Encryption is not { } any)
        {
            return this;
        }

        RunOptions sized = this with { Encryption = any with { Dimension = dimension } };
        return sized.Sum.ValidateCohort(MaskedMax, ClipNorm) is { } error
            ? throw new MalformedInputException("aggregation.encryption", error)
            : sized;
    }

    /// <summary>Checks every bound.</summary>
    /// <exception cref="ArgumentException">
    /// A setting is out of range; the message names it, what was found and what is allowed.
    /// </exception>
    public override RunOptions Validated()
    {
        base.Validated();
        Require(TaskSizing.Target is > 0 and <= 1, "task-sizing.target", TaskSizing.Target, "above 0, at most 1");
        Require(TaskSizing.StepsMin >= 1, "task-sizing.steps-min", TaskSizing.StepsMin, "1 or more");
        Require(TargetAccuracy is null or (> 0 and <= 1), "target accuracy", TargetAccuracy ?? 0, "above 0, at most 1");
        Require(TargetLoss is null || double.IsFinite(TargetLoss.Value), "target loss", TargetLoss ?? 0, "any finite number");
        Require(BestBy is null || Goal is not null, "best-direction", "not set", "max or min, for the metric that best-by names");
        Require(Target is null || (BestBy is not null && double.IsFinite(Target.Value)), "target", Target,
            "a finite number, with best-by");
        Require(Patience >= 0, "patience", Patience, "0 (never) or more");
        Require(Patience == 0 || BestBy is not null, "patience", Patience, "0 without best-by, which says what is to improve");
        Require(Privacy?.Validate(CohortSize) is null, "privacy", Privacy?.Validate(CohortSize) ?? "", "settings that agree");
        Require(Privacy is null || OverSelection == 1, "over-selection", OverSelection,
            "1 where privacy is on: who comes first must not decide who counts");
        Require(Privacy is null || Late == LateUpdatePolicy.Refuse, "late", Late,
            "refuse where privacy is on: a centre counts once in a sum");
        Require(Encryption is null || ClipNorm > 0, "clip-norm", "none",
            "a bound where updates are masked: masked values cannot be checked, so that the ring has room only for clipped ones");
        Require(Encryption is null || Late == LateUpdatePolicy.Refuse, "late", Late,
            "refuse where updates are masked: their masks are those of one round");
        Require(Encryption is null || Privacy?.Mechanism != PrivacyMechanism.Central, "privacy.mechanism", "central",
            "distributed where updates are masked");
        Require(Encryption is not null || Privacy?.Mechanism != PrivacyMechanism.Distributed, "privacy.mechanism",
            "distributed", "central where updates are not masked: a share of the noise hides no single update");
        string? hiding = Sum.ValidateCohort(MaskedMax, ClipNorm);
        Require(hiding is null, "aggregation.encryption", hiding ?? "", "a cohort that can hide its members");
        if (Selection.ValidateFor(this) is { } refused)
        {
            throw new ArgumentException($"{refused.Setting}: {refused.Flaw}");
        }

        Require(Rule is null || (Encryption is null && Privacy is null), "aggregation.rule", Rule?.Name ?? "",
            "mean where updates are masked, or their sum is private: a rule looks at each of them");
        Require(Rule is null || Late == LateUpdatePolicy.Refuse, "late", Late,
            "refuse with a robust rule: a centre has one vote in a round");
        Require(Rule is null || UploadsMin >= Rule.UpdatesMin,
            "uploads-min (quorum)", UploadsMin, $"{Rule?.UpdatesMin} or more with {Rule?.Name}: {Rule?.UpdatesMinReason}");
        if (IsRegion && RegionOptions.ValidateSums(this) is { } flaw)
        {
            throw new ArgumentException($"This run cannot be a region of another: {flaw}.");
        }

        if (Versions is { } versions)
        {
            RequireVersions(versions);
        }

        return this;
    }

    /// <summary>
    /// Whether each task says which update of its centre was the last to count: what a centre keeps for itself, a control variate
    /// or what compression left over, is that of this update, whatever became of the answers to later ones. Where updates may
    /// count in later rounds, the answers say it.
    /// </summary>
    public override bool TellsLastCounted => Versions is null && Late == LateUpdatePolicy.Refuse
        && (Local.Strategy is not null || Local.Compression.ErrorFeedback || SitesKeepState);

    /// <summary>Whether the sites' trainers may keep state from round to round, as scripts do.</summary>
    internal bool SitesKeepState { get; init; }

    /// <summary>What the strategy's step may depend on beside the updates of a round.</summary>
    /// <param name="count">How many updates are in its sum.</param>
    public ServerRound ServerRoundOf(RoundNumber round, int count) => new(count, Math.Max(Population, count), ServerSchedule.At(round.Value));

    private void RequireVersions(VersionOptions versions)
    {
        Require(!TaskSizing.Enabled, "task-sizing", "enabled", "none without rounds: no centre has a deadline to be fitted into");
        Require(Privacy is null, "privacy.mechanism", Privacy?.Mechanism,
            "none without rounds: who comes first decides who counts, and a centre may count twice in a sum");
        Require(Rule is null || !versions.Mixes, "aggregation.rule", Rule?.Name,
            "mean where every model makes a version: there are no others that it could be held against");
        Require(Encryption is null || !versions.Mixes, "aggregation.encryption", Encryption?.Kind,
            "none where every model makes a version: one alone cannot be hidden");
        Require(!versions.Mixes || (!Local.GradientOnly && Local.Compression == UpdateCompression.None), "mode", "fedasync",
            "centres that send whole models in float32");
    }
}
