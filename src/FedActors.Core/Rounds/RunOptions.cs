namespace FedActors.Core.Rounds;

/// <summary>The aggregator's half of a run: how many rounds, who takes part, how long to wait, when to stop.</summary>
public sealed record RunOptions
{
    // The timers of the platform end at 49 days.
    private static readonly TimeSpan WaitMax = TimeSpan.FromDays(40);

    /// <summary>Names the run in its journal.</summary>
    public required string RunId { get; init; }

    /// <summary>Which operator started the run by a command, to come after the one that the seeds' own files describe; null for that one.</summary>
    public string? StartedBy { get; init; }

    /// <summary>The run seed: with the configuration it determines the final model bit for bit.</summary>
    public required ulong Seed { get; init; }

    /// <summary>Stop after this many committed rounds; one or more.</summary>
    public required int RoundsMax { get; init; }

    /// <summary>m: how many updates a round wants; it closes as soon as it has folded so many.</summary>
    public required int CohortSize { get; init; }

    /// <summary>How many clients are asked per wanted update, 1 or more: slots = ceil(cohort x over-selection).</summary>
    public double OverSelection { get; init; } = 1;

    /// <summary>Quorum: with fewer folded updates a round is not committed but tried again. One or more, at most the cohort.</summary>
    public int UploadsMin { get; init; } = 1;

    /// <summary>How long after the start of a round its stragglers are waited for.</summary>
    public TimeSpan Deadline { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>A deadline that follows how long updates take; <see cref="Deadline"/> is then the longest.</summary>
    public AdaptiveDeadlineOptions AdaptiveDeadline { get; init; } = new();

    /// <summary>Less work for slow centres.</summary>
    public TaskSizingOptions TaskSizing { get; init; } = new();

    /// <summary>What tasks need of a node's machine: nodes that say they lack it are not selected. Null where anybody can do them.</summary>
    public TaskDemand? Demand { get; init; }

    /// <summary>What happens to updates that arrive after their round closed.</summary>
    public LateUpdatePolicy Late { get; init; } = LateUpdatePolicy.Refuse;

    /// <summary>With <see cref="LateUpdatePolicy.Carry"/>: updates more rounds late than this are refused.</summary>
    public int StalenessMax { get; init; } = 5;

    /// <summary>Versions in the place of rounds; null for rounds. <see cref="CohortSize"/> is then how many centres train at a time.</summary>
    public VersionOptions? Versions { get; init; }

    /// <summary>How many rounds late, or versions old, an update may be and still count; 0 where late ones are refused.</summary>
    public int LatenessMax => Versions is not null && Encryption is null ? Versions.StalenessMax : Late == LateUpdatePolicy.Carry ? StalenessMax : 0;

    /// <summary>How many of the last rounds a new aggregator must know, so that work for them counts, and counts once.</summary>
    public int RoundsRecalled => Versions?.StalenessMax ?? LatenessMax;

    /// <summary>How many consecutive failed attempts at one round end the run.</summary>
    public int AttemptsMax { get; init; } = 10;

    /// <summary>The wait before a failed round is tried again; doubled with each failure, at most <see cref="Deadline"/>.</summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long an unacknowledged task waits before it is sent again.</summary>
    public TimeSpan ResendInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Members silent for this long are taken for lost; zero keeps silent members for ever.</summary>
    public TimeSpan SilenceMax { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How often members greet; zero where they do not, and only <see cref="SilenceMax"/> tells who is lost.</summary>
    public TimeSpan HeartbeatInterval { get; init; }

    /// <summary>Who is taken for lost before <see cref="SilenceMax"/> is over; nobody where members do not greet or silent ones are kept for ever.</summary>
    public SuspicionOptions Suspicion { get; init; } = new();

    /// <summary>How long a member whose session has ended may take to come back before its slot is given up; zero gives it up at once.</summary>
    public TimeSpan ReconnectGrace { get; init; } = TimeSpan.FromSeconds(0.5);

    /// <summary>
    /// How long an aggregator that goes on with a run waits for the cohort of its last round to come back before it asks anybody; zero does
    /// not wait, and what was trained for the interrupted round may be asked of nobody.
    /// </summary>
    public TimeSpan ReconveneMax { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Fewer members than this and no round starts: the run waits for more to join.</summary>
    public int MembersMin { get; init; } = 1;

    /// <summary>Stop once the evaluated accuracy reaches this share in (0, 1]; null for never.</summary>
    public double? TargetAccuracy { get; init; }

    /// <summary>
    /// Stop once the evaluated loss falls to this, or, where the aggregator has no test examples, the median of the losses that the centres
    /// found; null for never.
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
    /// Stop once this much time has passed since the first committed round began, or, before there is one, since this aggregator started;
    /// an open round is finished first, a failed one is not tried again. Null for never.
    /// </summary>
    public TimeSpan? TimeBudget { get; init; }

    /// <summary>How the step of each round is rounded, so that nodes which have the model before fetch only that; plain where models are fetched whole.</summary>
    public UpdateCompression Download { get; init; } = UpdateCompression.None;

    /// <summary>R: a parameter of an update beyond this magnitude is refused; it fixes the range of the exact sum.</summary>
    public double UpdateValueMax { get; init; } = 1024;

    /// <summary>A centre with more examples than this counts as if it had this many; below 2^29.</summary>
    public long ExamplesMax { get; init; } = 1L << 28;

    /// <summary>Who is asked.</summary>
    public SelectionOptions Selection { get; init; } = new();

    /// <summary>Client-level differential privacy; null where none is promised.</summary>
    public ClientPrivacy? Privacy { get; init; }

    /// <summary>Secure aggregation; null where updates are sent in the clear.</summary>
    public SecAggOptions? Encryption { get; init; }

    /// <summary>What makes one vector of a round's updates where their mean is not to be trusted; null takes the exact mean.</summary>
    public IRobustRule? Rule { get; init; }

    /// <summary>Whether updates come with receipts.</summary>
    public ReceiptDemand Receipts { get; init; }

    /// <summary>N: how many centres there are in all, members now or not; 0 where nobody says.</summary>
    public int Population { get; init; }

    /// <summary>How the server's learning rate changes from round to round.</summary>
    public LearningRateSchedule ServerSchedule { get; init; } = LearningRateSchedule.Constant;

    /// <summary>How centres train.</summary>
    public LocalTraining Local { get; init; } = new();

    /// <summary>Whether this run is a region of another: that asks for each round, makes the models, and says when it is over.</summary>
    public bool IsRegion { get; init; }

    /// <summary>Whether the run only evaluates its first model.</summary>
    internal bool IsEvaluation => EvaluationOnly.IsAskedBy(Local);

    /// <summary>Whether the run promises that no loss leaves a centre.</summary>
    public bool WithholdsLosses => Privacy is not null || Encryption is not null || Local.ExamplePrivacy is not null;

    /// <summary>The bound on the norm of what leaves a centre: that of privacy, or of training; 0 for none.</summary>
    internal double ClipNorm => Privacy?.ClipNorm ?? Local.ClipNorm ?? 0;

    /// <summary>What the first round asks of each centre of a full cohort where updates are hidden and private, noise included; null where they are not both.</summary>
    public MaskedTask? NoisyTask =>
        Privacy is null ? null : SecureSum.NoisyTask(SlotsMax, FixedPointScale.For(UpdateValueMax, 1, Math.Max(1, SlotsMax)));

    /// <summary>How the updates of a round are summed.</summary>
    internal ISumProtocol Sum => Privacy is null && Encryption is null ? PlainSum.Instance : SecureSum;

    private SecureSum SecureSum => new(RunId, CohortSize, UploadsMin, ClipNorm, Privacy, Encryption);

    /// <summary>How many clients a full round asks.</summary>
    public int SlotsMax => (int)Math.Ceiling(CohortSize * OverSelection);

    /// <summary>The most updates that a quorum can ask for: those that are wanted.</summary>
    public int QuorumMax => Math.Min(CohortSize, Versions?.BufferSize ?? CohortSize);

    /// <summary>How many hide each other's updates: a round's cohort, or those who make a version.</summary>
    public int MaskedMax => Versions?.BufferSize ?? SlotsMax;

    /// <summary>The weight of an update that counts in full, where versions take the place of rounds; the ring of masked ones is narrower.</summary>
    internal long FullWeight => Encryption?.WeightMax ?? VersionOptions.FullWeight;

    /// <summary>Whether irregular silence is watched for.</summary>
    internal bool Suspects => HeartbeatInterval > TimeSpan.Zero && SilenceMax > TimeSpan.Zero && Suspicion.PhiMax > 0;

    /// <summary>The same run, once its model is known.</summary>
    /// <param name="dimension">d.</param>
    /// <exception cref="MalformedInputException">The model is too large for how updates are compressed, hidden or summed.</exception>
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
    /// <exception cref="ArgumentException">A setting is out of range; the message names it, what was found and what is allowed.</exception>
    public RunOptions Validated()
    {
        Require(RunId.Length is > 0 and <= 200, "run id", $"{RunId.Length} characters", "1 to 200 characters");
        Require(RoundsMax >= 1, "rounds", RoundsMax, "1 or more");
        Require(CohortSize >= 1, "cohort size", CohortSize, "1 or more");
        Require(OverSelection is >= 1 and <= 100, "over-selection", OverSelection, "1 to 100 (1.3 asks 13 clients where 10 updates are wanted)");
        Require(UploadsMin >= 1 && UploadsMin <= CohortSize, "uploads-min (quorum)", UploadsMin, $"1 to the cohort size {CohortSize}");
        Require(Deadline > TimeSpan.Zero && Deadline <= WaitMax, "deadline", Deadline, "more than zero, at most 40 days");
        Require(AdaptiveDeadline.Percentile is > 0 and <= 1, "adaptive-deadline.percentile", AdaptiveDeadline.Percentile, "above 0, at most 1");
        Require(AdaptiveDeadline.Factor is >= 1 and <= 1000, "adaptive-deadline.factor", AdaptiveDeadline.Factor, "1 to 1000");
        Require(AdaptiveDeadline.AtLeast > TimeSpan.Zero && AdaptiveDeadline.AtLeast <= WaitMax, "adaptive-deadline.at-least", AdaptiveDeadline.AtLeast, "more than zero, at most 40 days");
        Require(AdaptiveDeadline.Window is >= 1 and <= 1_000_000, "adaptive-deadline.window", AdaptiveDeadline.Window, "1 to 1000000");
        Require(TaskSizing.Target is > 0 and <= 1, "task-sizing.target", TaskSizing.Target, "above 0, at most 1");
        Require(TaskSizing.StepsMin >= 1, "task-sizing.steps-min", TaskSizing.StepsMin, "1 or more");
        Require(StalenessMax is >= 1 and <= 1000, "staleness-max", StalenessMax, "1 to 1000");
        Require(AttemptsMax >= 1, "attempts-max", AttemptsMax, "1 or more");
        Require(RetryDelay > TimeSpan.Zero && RetryDelay <= WaitMax, "retry delay", RetryDelay, "more than zero, at most 40 days");
        Require(ResendInterval > TimeSpan.Zero && ResendInterval <= WaitMax, "resend interval", ResendInterval, "more than zero, at most 40 days");
        Require(SilenceMax >= TimeSpan.Zero && SilenceMax <= WaitMax, "silence-max", SilenceMax, "zero (never) to 40 days");
        Require(HeartbeatInterval >= TimeSpan.Zero && HeartbeatInterval <= WaitMax, "heartbeat", HeartbeatInterval, "zero (none) to 40 days");
        Require(Suspicion.PhiMax is >= 0 and <= 1000, "suspicion.phi-max", Suspicion.PhiMax, "zero (never) to 1000");
        Require(Suspicion.PauseMin > TimeSpan.Zero && Suspicion.PauseMin <= WaitMax, "suspicion.pause-min", Suspicion.PauseMin, "more than zero, at most 40 days");
        Require(ReconveneMax >= TimeSpan.Zero && ReconveneMax <= WaitMax, "reconvene-max", ReconveneMax, "zero (none) to 40 days");
        Require(ReconnectGrace >= TimeSpan.Zero && ReconnectGrace <= WaitMax, "reconnect-grace", ReconnectGrace, "zero (none) to 40 days");
        Require(MembersMin >= 1, "members-min", MembersMin, "1 or more");
        Require(TargetAccuracy is null or (> 0 and <= 1), "target accuracy", TargetAccuracy ?? 0, "above 0, at most 1");
        Require(TargetLoss is null || double.IsFinite(TargetLoss.Value), "target loss", TargetLoss ?? 0, "any finite number");
        Require(BestBy is null || Goal is not null, "best-direction", "not set", "max or min, for the metric that best-by names");
        Require(Target is null || (BestBy is not null && double.IsFinite(Target.Value)), "target", Target, "a finite number, with best-by");
        Require(Patience >= 0, "patience", Patience, "0 (never) or more");
        Require(Patience == 0 || BestBy is not null, "patience", Patience, "0 without best-by, which says what is to improve");
        Require(TimeBudget is null || TimeBudget > TimeSpan.Zero, "time budget", TimeBudget ?? default, "more than zero");
        Require(UpdateValueMax is > 0 and <= 1e12, "update-value-max", UpdateValueMax, "above 0, at most 1e12");
        Require(Privacy?.Validate(CohortSize) is null, "privacy", Privacy?.Validate(CohortSize) ?? "", "settings that agree");
        Require(Privacy is null || OverSelection == 1, "over-selection", OverSelection, "1 where privacy is on: who comes first must not decide who counts");
        Require(Privacy is null || Late == LateUpdatePolicy.Refuse, "late", Late, "refuse where privacy is on: a centre counts once in a sum");
        Require(Encryption is null || ClipNorm > 0, "clip-norm", "none", "a bound where updates are masked: masked values cannot be checked, so that the ring has room only for clipped ones");
        Require(Encryption is null || Late == LateUpdatePolicy.Refuse, "late", Late, "refuse where updates are masked: their masks are those of one round");
        Require(Encryption is null || Privacy?.Mechanism != PrivacyMechanism.Central, "privacy.mechanism", "central", "distributed where updates are masked");
        Require(Encryption is not null || Privacy?.Mechanism != PrivacyMechanism.Distributed, "privacy.mechanism", "distributed", "central where updates are not masked: a share of the noise hides no single update");
        string? hiding = Sum.ValidateCohort(MaskedMax, ClipNorm);
        Require(hiding is null, "aggregation.encryption", hiding ?? "", "a cohort that can hide its members");
        if (Selection.ValidateFor(this) is { } refused)
        {
            throw new ArgumentException($"{refused.Setting}: {refused.Flaw}");
        }

        Require(Rule is null || (Encryption is null && Privacy is null), "aggregation.rule", Rule?.Name ?? "", "mean where updates are masked, or their sum is private: a rule looks at each of them");
        Require(Rule is null || Late == LateUpdatePolicy.Refuse, "late", Late, "refuse with a robust rule: a centre has one vote in a round");
        Require(Rule is null || UploadsMin >= Rule.UpdatesMin, "uploads-min (quorum)", UploadsMin, $"{Rule?.UpdatesMin} or more with {Rule?.Name}: {Rule?.UpdatesMinReason}");
        Require(ExamplesMax is >= 1 and < 1L << 29, "examples-max", ExamplesMax, "1 to 536870911");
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
    /// Whether each task says which update of its centre was the last to count: what a centre keeps for itself, a control variate or what compression left
    /// over, is that of this update, whatever became of the answers to later ones. Where updates may count in later rounds, the answers say it.
    /// </summary>
    public bool TellsLastCounted => Versions is null && Late == LateUpdatePolicy.Refuse && (Local.Strategy is not null || Local.Compression.ErrorFeedback || SitesKeepState);

    /// <summary>Whether the sites' trainers may keep state from round to round, as scripts do.</summary>
    internal bool SitesKeepState { get; init; }

    /// <summary>Whether the run's machine must know who took part in earlier rounds.</summary>
    public bool KeepsBook => Selection.Learns || TellsLastCounted;

    /// <summary>What the strategy's step may depend on beside the updates of a round.</summary>
    /// <param name="count">How many updates are in its sum.</param>
    public ServerRound ServerRoundOf(RoundNumber round, int count) => new(count, Math.Max(Population, count), ServerSchedule.At(round.Value));

    private void RequireVersions(VersionOptions versions)
    {
        Require(versions.Validate() is null, "mode", versions.Validate() ?? "", "settings within their range");
        Require(UploadsMin <= versions.BufferSize, "uploads-min", UploadsMin, $"1 to the buffer of {versions.BufferSize}");
        Require(OverSelection == 1, "over-selection", OverSelection, "1 without rounds: nobody is asked in vain");
        Require(Late == LateUpdatePolicy.Refuse, "late", Late, "refuse without rounds: no update is late, and its staleness says what it weighs");
        Require(!AdaptiveDeadline.Enabled, "adaptive-deadline", "enabled", "none without rounds: no centre has a deadline");
        Require(!TaskSizing.Enabled, "task-sizing", "enabled", "none without rounds: no centre has a deadline to be fitted into");
        Require(Privacy is null, "privacy.mechanism", Privacy?.Mechanism, "none without rounds: who comes first decides who counts, and a centre may count twice in a sum");
        Require(Rule is null || !versions.Mixes, "aggregation.rule", Rule?.Name, "mean where every model makes a version: there are no others that it could be held against");
        Require(Encryption is null || !versions.Mixes, "aggregation.encryption", Encryption?.Kind, "none where every model makes a version: one alone cannot be hidden");
        Require(!versions.Mixes || (!Local.GradientOnly && Local.Compression == UpdateCompression.None), "mode", "fedasync", "centres that send whole models in float32");
    }

    private static void Require<T>(bool holds, string setting, T found, string allowed)
    {
        if (!holds)
        {
            throw new ArgumentException($"{setting} is {found}; allowed: {allowed}.");
        }
    }
}
