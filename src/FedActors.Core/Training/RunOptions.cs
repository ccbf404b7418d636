namespace FedActors.Core.Rounds;

/// <summary>
/// The options of a training run: the kernel's options plus those for training, privacy and regions. The overridden members
/// connect these features to the kernel's extension points.
/// </summary>
internal sealed record RunOptions : RoundOptions, IScheduleFactory
{
    /// <summary>How long the run may wait for sites or people without progress; null for no limit.</summary>
    internal TimeSpan? WaitMax { get; init; }

    /// <summary>
    /// A longer limit for waits that need people: approvals, corrections, and the first round of a new federation. Null if
    /// <see cref="WaitMax"/> applies to those as well.
    /// </summary>
    internal TimeSpan? SetupWaitMax { get; init; }

    /// <summary>
    /// Returns these options with <c>run.wait-max = auto</c>. A day covers a night and a change of shifts, and two weeks cover
    /// a steward's holiday.
    /// </summary>
    internal RunOptions WithAutomaticWait() => this with { WaitMax = TimeSpan.FromDays(1), SetupWaitMax = TimeSpan.FromDays(14) };

    /// <summary>What the run chooses by itself; null if its settings are manual.</summary>
    internal AutomaticTraining? Automatic { get; init; }

    /// <summary>The options for giving slow sites less work.</summary>
    public TaskSizingOptions TaskSizing { get; init; } = new();

    /// <summary>
    /// The hardware that the run's tasks require; null for no requirements. Nodes that do not meet the requirements are not
    /// selected.
    /// </summary>
    public TaskDemand? Demand { get; init; }

    /// <summary>The run stops once the evaluated accuracy reaches this value, in (0, 1]; null for no target.</summary>
    public double? TargetAccuracy { get; init; }

    /// <summary>
    /// The run stops once the evaluated loss falls to this value; null for no target. If the aggregator has no test examples,
    /// the median of the sites' losses is used.
    /// </summary>
    public double? TargetLoss { get; init; }

    /// <summary>Whether test rows can decide which model the run exports.</summary>
    /// <param name="testsEachRound">Whether the aggregator has test rows. Otherwise a target loss is a training loss.</param>
    internal bool SelectsOnTestRows(bool testsEachRound) =>
        BestBy is not null || (testsEachRound && (TargetAccuracy ?? TargetLoss) is not null);

    /// <summary>
    /// The metric by which the best committed model is chosen and retained; null retains only the most recent models.
    /// </summary>
    public ModelMeasure? BestBy { get; init; }

    /// <summary>The name of the script's metric, if <see cref="BestBy"/> is <see cref="ModelMeasure.Named"/>.</summary>
    public string? BestMetric { get; init; }

    /// <summary>
    /// Whether higher or lower values of the best-model metric are better. May be null only if the direction is known from the
    /// metric's name.
    /// </summary>
    public MetricDirection? BestDirection { get; init; }

    /// <summary>The run stops once the best model's metric reaches this value; null for no target.</summary>
    public double? Target { get; init; }

    /// <summary>
    /// The metric and direction for choosing the best model; null if none is tracked or the direction is unknown.
    /// </summary>
    internal MetricGoal? Goal => BestBy is not { } by ? null
        : by != ModelMeasure.Named ? MetricGoal.Of(by)
        : BestMetric is { } name && (BestDirection ?? MetricGoal.DirectionOf(name)) is { } direction
            ? new MetricGoal(name, direction == MetricDirection.Max) : null;

    /// <summary>The run stops if the best model has not improved for this many rounds; 0 disables early stopping.</summary>
    public int Patience { get; init; }

    /// <summary>
    /// How the difference between consecutive models is quantised. Nodes that have the previous model download the difference
    /// instead of the whole model.
    /// </summary>
    public UpdateCompression Download { get; init; } = UpdateCompression.None;

    /// <summary>The value of <c>compression.automatic</c>.</summary>
    internal bool AutomaticCompression { get; init; }

    /// <summary>A stated encoding takes precedence. A private model must not depend on the sampled sites' links.</summary>
    internal bool AllowsAutomaticCompression => this is
    {
        Local.Compression.IsNone: true, Download.IsNone: true, Versions: null, Privacy: null, IsRegion: false,
        IsEvaluation: false,
    };

    /// <summary>Whether the run chooses the compression of both directions from the measured links.</summary>
    internal bool CompressesAutomatically => AutomaticCompression && AllowsAutomaticCompression;

    /// <summary>The model's tensors, once <see cref="ForModel(ModelShape)"/> has been called.</summary>
    internal ModelShape? Shape { get; private init; }

    /// <summary>Whether the masks choose their ring from the last sums, which they do if no clipping norm fixes it.</summary>
    internal bool AdaptsRing => !IsRingFixed
        && this is { Encryption.Kind: not SecAggKind.Paillier, Privacy: null, Versions: null, IsRegion: false };

    /// <summary>A fixed ring caps the sites' weights, which the default masks must not do. Other sums weight sites alike.</summary>
    private bool IsRingFixed => Local.ClipNorm is not null && Encryption is not { FollowsQuorum: true, WeightMax: > 1 };

    /// <summary>The fewest sites in any masked sum of the run, including its sums of columns and scores.</summary>
    internal int MaskedSitesMin => Encryption?.SitesMin ?? SecAggSetting.CohortMin;

    /// <summary>The fewest sites whose test scores are summed. Sites that outlast a dropout still score the default run.</summary>
    internal int ScoringSitesMin => Encryption is { FollowsQuorum: true } ? MaskedSitesMin : UploadsMin;

    /// <summary>The client-level differential privacy settings; null for none.</summary>
    public ClientPrivacy? Privacy { get; init; }

    /// <summary>The secure aggregation settings; null if updates are sent unmasked.</summary>
    public SecAggOptions? Encryption { get; init; }

    /// <summary>The robust rule that combines a round's updates; null uses the exact mean.</summary>
    public IRobustRule? Rule { get; init; }

    /// <summary>How the server's learning rate changes from round to round.</summary>
    public LearningRateSchedule ServerSchedule { get; init; } = LearningRateSchedule.Constant;

    /// <summary>
    /// Whether this run is a region of a parent run, which requests each round, computes the models and ends the run.
    /// </summary>
    public bool IsRegion { get; init; }

    /// <summary>The cohort and masking options of a computation; null for training. Set by <see cref="ForQueries"/>.</summary>
    internal QueryOptions? Queries { get; private init; }

    /// <summary>
    /// The names of the sites in an analysis run on a cluster; empty if only the number of sites is configured.
    /// </summary>
    internal IReadOnlyList<string> Sites { get; init; } = [];

    /// <summary>Whether the run only evaluates its initial model, without training.</summary>
    internal bool IsEvaluation => EvaluationOnly.IsAskedBy(Local);

    /// <summary>Whether the run guarantees that sites disclose no losses.</summary>
    public bool WithholdsLosses => Privacy is not null || Encryption is not null || Local.ExamplePrivacy is not null;

    /// <summary>The bound on an update's norm, from the privacy settings or else the training settings; 0 for none.</summary>
    internal override double ClipNorm => Privacy?.ClipNorm ?? Local.ClipNorm ?? 0;

    /// <summary>
    /// The masking and noise parameters that the first round would have with a full cohort; null unless the run uses both
    /// secure aggregation and differential privacy.
    /// </summary>
    public MaskedTask? NoisyTask =>
        Privacy is null ? null : SecureSum.NoisyTask(SlotsMax, FixedPointScale.For(UpdateValueMax, 1, Math.Max(1, SlotsMax)));

    /// <summary>How the updates of a round are summed.</summary>
    internal override ISumProtocol Sum => Queries is { IsMasked: true } ? CohortMaskedSum.Instance
        : Privacy is null && Encryption is null ? PlainSum.Instance : SecureSum;

    /// <summary>Whether a region needs no clipping norm, because each task brings the ring of the parent's masks.</summary>
    internal bool TakesParentRing => this is { IsRegion: true, Encryption.FollowsQuorum: true };

    private SecureSum SecureSum => new(
        RunId, CohortSize, UploadsMin, AdaptsRing || TakesParentRing ? UpdateValueMax : ClipNorm, Privacy,
        TakesParentRing ? Encryption! with { WeightMax = 1 } : Encryption)
    {
        Adaptive = AdaptsRing ? Shape ?? ModelShape.Flat(Math.Max(1, Encryption!.Dimension)) : null,
    };

    /// <summary>
    /// The number of sites in one secure aggregation: a round's cohort size, or the buffer size in an asynchronous run.
    /// </summary>
    public int MaskedMax => Versions?.BufferSize ?? SlotsMax;

    /// <summary>
    /// In an asynchronous run, the weight of an update with no staleness discount. The weight is smaller with secure
    /// aggregation, because the masked sum has fewer bits.
    /// </summary>
    internal override long FullWeight => Encryption?.WeightMax ?? VersionOptions.FullWeight;

    internal override bool HidesUpdates => Encryption is not null || Queries is { IsMasked: true };

    /// <remarks>An evaluation-only run has a single round, so it waits briefly for all sites to join.</remarks>
    internal override bool WaitsForPopulation => IsEvaluation;

    internal override string? RegionRefusal => IsRegion ? "a region can contain only sites, not other regions" : null;

    internal override bool TakesRegionSums => Queries is null && !RunRules.AddRegions(new(), this, true).Conflicts.Any();

    /// <summary>A site's secret shares must fit in one message, which limits the growth of a masked cohort.</summary>
    internal override int SelectedMax => SelectsAll && Encryption is not null ? Math.Max(SlotsMax, 400) : base.SelectedMax;

    /// <remarks>With masks of a stated strength or a robust rule, the quorum is part of a guarantee.</remarks>
    internal override int? SmallestShift => this switch
    {
        not { ShiftMin: not null, SelectsAll: true, IsRegion: false, IsEvaluation: false } => null,
        { Encryption: null, Rule: null } => ShiftMin,
        { Encryption.FollowsQuorum: true } => Math.Max(ShiftMin ?? 1, MaskedSitesMin),
        _ => Math.Max(ShiftMin ?? 1, UploadsMin),
    };

    internal override PacingFreedom Freedom =>
        Privacy is not null || Local.ExamplePrivacy is not null ? PacingFreedom.Wait
            : Local.GradientOnly || IsEvaluation ? PacingFreedom.CloseEarly
            : SitesKeepState ? PacingFreedom.ShortenKnownTasks : PacingFreedom.ShortenTasks;

    internal static string DeadlineMinCondition => "run.rounds above 3, without differential privacy";

    /// <summary>Short runs and private runs give every task its full time.</summary>
    internal bool UsesDeadlineMin => PacingPolicy.WorkMin(RoundsMax) < 1 && Freedom != PacingFreedom.Wait;

    /// <summary>The change that gives another run this run's pacing.</summary>
    internal PacingChange Pacing =>
        new(SteeredBy, IsAutoPaced, Deadline, DeadlineMin, DeadlineMax, AdaptiveDeadline.Enabled, TaskSizing.Enabled);

    internal override RunOptions With(PacingChange change) =>
        (RunOptions)base.With(change) with { TaskSizing = TaskSizing with { Enabled = change.SizesTasks ?? TaskSizing.Enabled } };

    /// <summary>Estimates a task's transfer times at a node, given the last round's encoding; 0 where unknown.</summary>
    internal (double Download, double Upload) TransferSeconds(Capabilities? node, RoundEncoding? last) => (
        Demand?.DownloadSeconds(node) * (last?.DownloadBits ?? 32) / 32 ?? 0,
        Demand?.UploadSeconds(node, Local.Compression) * (last?.ExpectedUploadBits ?? 32) / 32 ?? 0);

    internal override RoundRules CreateRules() => Queries is null ? new TrainingRules(this) : new QueryRules(this, IsRegion);

    /// <remarks>
    /// With differential privacy, all updates have weight 1, because the noise is calibrated to that weight. The same holds
    /// with a robust rule, because attackers could otherwise gain weight by overstating their example counts.
    /// </remarks>
    internal bool HasEqualWeights => Privacy is not null || Rule is not null;

    internal override long WeightOf(IUpdateWeighting weighting, long examples) => HasEqualWeights ? 1
        : base.WeightOf(weighting, Math.Min(examples, Encryption?.WeightMax ?? examples));

    Schedule? IScheduleFactory.CreateSchedule(RunMachine run) => this switch
    {
        { Queries: { } queries, IsRegion: true } => new RegionQuerySchedule(run, queries),
        { Queries: { Core: not null } queries } => new ElasticQuerySchedule(run, queries),
        { Queries: { } queries } => new QuerySchedule(run, queries),
        { IsRegion: true } => new RegionSchedule(run, masksUpdates: HidesUpdates),
        { HidesUpdates: true, Versions: { } versions } => new MaskedBufferSchedule(run, versions),
        { HidesUpdates: true } => new RepeatingSchedule(run, SecureSum.Adaptive),
        _ => null,
    };

    /// <summary>
    /// Returns the options for a computation with this run's name, timers and receipts, but none of its training settings.
    /// </summary>
    /// <exception cref="ArgumentException">The cohort is invalid, or too small for secure aggregation.</exception>
    internal RunOptions ForQueries(QueryOptions queries)
    {
        if (queries.Validate() is { } error)
        {
            throw new ArgumentException(error);
        }

        if (queries.Core is null)
        {
            return ForFixedSites(queries);
        }

        return ForFixedSites(queries).With(Pacing with { SizesTasks = false }) with
        {
            SelectsAll = true,
            CohortSize = Math.Max(Math.Max(queries.Cohort.Count, Population), UploadsMin),
            UploadsMin = UploadsMin,
            MembersMin = MembersMin,
            MembersExpected = MembersExpected,
            ShiftMin = ShiftMin,
            BeginsInShifts = BeginsInShifts,
            AdaptiveDeadline = AdaptiveDeadline,
            ReconveneMax = ReconveneMax,
        };
    }

    private RunOptions ForFixedSites(QueryOptions queries) => new()
    {
        RunId = RunId,
        StartedBy = StartedBy,
        Seed = Seed,
        Queries = queries,
        WaitMax = WaitMax,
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
        AdaptiveTimeouts = AdaptiveTimeouts,
    };

    /// <summary>Returns these options adapted to the model's size.</summary>
    /// <param name="dimension">The number of values in the model.</param>
    /// <exception cref="MalformedInputException">
    /// The model is too large for the run's compression, secure aggregation or regions.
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

    /// <summary>Returns these options adapted to the model's size and tensors.</summary>
    internal RunOptions ForModel(ModelShape shape) => ForModel(shape.Dimension) with { Shape = shape };

    /// <summary>Validates all settings and returns this instance.</summary>
    /// <exception cref="ArgumentException">
    /// A setting is out of range, or settings conflict. The message gives the allowed range, or every conflict with its fix.
    /// </exception>
    public override RunOptions Validated()
    {
        Require(TaskSizing.Target is > 0 and <= 1, "task-sizing.target", TaskSizing.Target, "above 0, at most 1");
        Require(TaskSizing.StepsMin >= 1, "task-sizing.steps-min", TaskSizing.StepsMin, "1 or more");
        Require(TargetAccuracy is null or (> 0 and <= 1), "target accuracy", TargetAccuracy ?? 0, "above 0, at most 1");
        Require(TargetLoss is null || double.IsFinite(TargetLoss.Value), "target loss", TargetLoss ?? 0, "any finite number");
        Require(Target is null || double.IsFinite(Target.Value), "target", Target, "a finite number");
        Require(Patience >= 0, "patience", Patience, "0 (never) or more");
        Require(Privacy?.Validate(CohortSize) is null, "privacy", Privacy?.Validate(CohortSize) ?? "", "consistent settings");
        return (RunOptions)base.Validated();
    }

    internal override SettingRules AddRules(SettingRules rules) => RunRules.Add(base.AddRules(rules), this);

    /// <summary>
    /// Whether each task states the last round in which the site's update was counted. The site then uses the state saved with
    /// that update, such as a control variate or compression residual, even if later replies from the aggregator were lost. If
    /// late updates can count, the site relies on the aggregator's replies instead.
    /// </summary>
    public override bool TellsLastCounted => Versions is null && Late == LateUpdatePolicy.Refuse
        && (Local.Strategy is not null || Local.Compression.ErrorFeedback || CodeNeedsMemory);

    /// <summary>Whether the sites' trainers may keep state from round to round, as scripts do.</summary>
    internal bool SitesKeepState { get; init; }

    /// <summary>Whether the sites train a user's assembly. It may use <c>task.State</c>, but is paced as usual.</summary>
    internal bool TrainsAssembly { get; init; }

    /// <summary>Whether the user's code can ask a site to store something between rounds.</summary>
    internal bool CodeNeedsMemory => SitesKeepState || TrainsAssembly;

    /// <summary>Returns the context of a round for the strategy's server step.</summary>
    /// <param name="count">The number of updates in the round's sum.</param>
    public ServerRound ServerRoundOf(RoundNumber round, int count) => new(count, Math.Max(Population, count), ServerSchedule.At(round.Value));
}
