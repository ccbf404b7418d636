namespace FedActors.Core.Rounds;

/// <summary>
/// The kernel's settings for a run: the number of rounds, the participants and the timeouts. A derived record adds the settings
/// for a specific kind of run, such as training, and customises the kernel by overriding the virtual members declared last.
/// </summary>
internal record RoundOptions
{
    // The upper limit for duration settings, because .NET timers cannot exceed 49 days.
    private static readonly TimeSpan WaitMax = TimeSpan.FromDays(40);

    /// <summary>The run's name in the journal.</summary>
    public required string RunId { get; init; }

    /// <summary>
    /// The operator who started the run from the command line; null for a run defined in the seed nodes' configuration files.
    /// </summary>
    public string? StartedBy { get; init; }

    /// <summary>The random seed. Together with the configuration, it determines the final model bit for bit.</summary>
    public required ulong Seed { get; init; }

    /// <summary>The number of committed rounds after which the run stops; at least 1.</summary>
    public required int RoundsMax { get; init; }

    /// <summary>
    /// The target number of updates per round, m. The round closes as soon as this many updates have been added.
    /// </summary>
    public required int CohortSize { get; init; }

    /// <summary>The over-selection factor; at least 1. A round selects ceil(cohort size x factor) clients.</summary>
    public double OverSelection { get; init; } = 1;

    /// <summary>The quorum, from 1 to the cohort size. A round with fewer updates is retried instead of committed.</summary>
    public int UploadsMin { get; init; } = 1;

    /// <summary>How long a round waits for stragglers, measured from its start.</summary>
    public TimeSpan Deadline { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Whether deadlines and task sizes follow the sites' measured speeds (<c>run.deadline = auto</c>).</summary>
    public bool IsAutoPaced { get; init; }

    /// <summary>With automatic pacing, the duration below which no task is shortened.</summary>
    public TimeSpan DeadlineMin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>With automatic pacing, the longest that any task can keep the run waiting.</summary>
    public TimeSpan DeadlineMax { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Whether each round selects every available site. <see cref="CohortSize"/> is then the expected number.</summary>
    public bool SelectsAll { get; init; }

    /// <summary>Whether <see cref="MembersMin"/> applies only to the first round.</summary>
    internal bool StartsWithMembersMin { get; init; }

    /// <summary>The fewest sites that may train as one shift; null if the run does not expect sites to take turns.</summary>
    internal int? ShiftMin { get; init; }

    /// <summary>Whether an earlier step of the run has seen the sites take turns.</summary>
    internal bool BeginsInShifts { get; init; }

    /// <summary>Who last changed the pacing or the quorum; null if nobody has.</summary>
    internal string? SteeredBy { get; init; }

    /// <summary>The longest that a round waits for an update.</summary>
    internal TimeSpan TaskTimeMax => IsAutoPaced ? DeadlineMax : Deadline;

    /// <summary>Adapts the deadline to the observed update durations. <see cref="Deadline"/> is then the maximum.</summary>
    public AdaptiveDeadlineOptions AdaptiveDeadline { get; init; } = new();

    /// <summary>How to handle updates that arrive after their round has closed.</summary>
    public LateUpdatePolicy Late { get; init; } = LateUpdatePolicy.Refuse;

    /// <summary>With <see cref="LateUpdatePolicy.Carry"/>, the maximum number of rounds by which an update may be late.</summary>
    public int StalenessMax { get; init; } = 5;

    /// <summary>
    /// The settings of an asynchronous run; null for synchronous rounds. If set, <see cref="CohortSize"/> is the number of
    /// sites that train concurrently.
    /// </summary>
    public VersionOptions? Versions { get; init; }

    /// <summary>
    /// The maximum age, in rounds or model versions, at which a late update is still counted; 0 if late updates are refused.
    /// </summary>
    public int LatenessMax => Versions is not null && !HidesUpdates ? Versions.StalenessMax
        : Late == LateUpdatePolicy.Carry ? StalenessMax : 0;

    /// <summary>
    /// The number of recent rounds that a new aggregator must load, so that late updates for those rounds count exactly once.
    /// </summary>
    public int RoundsRecalled => Versions?.StalenessMax ?? LatenessMax;

    /// <summary>The number of consecutive failed attempts at one round after which the run fails.</summary>
    public int AttemptsMax { get; init; } = 10;

    /// <summary>The delay before a failed round is retried. It doubles with each failure, up to <see cref="Deadline"/>.</summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The interval at which an unacknowledged task is resent.</summary>
    public TimeSpan ResendInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The time after which a silent member is considered lost; zero for no limit.</summary>
    public TimeSpan SilenceMax { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// The members' heartbeat interval. If the interval is zero, lost members are detected only through
    /// <see cref="SilenceMax"/>.
    /// </summary>
    public TimeSpan HeartbeatInterval { get; init; }

    /// <summary>
    /// The settings of the failure detector, which can declare a member lost before <see cref="SilenceMax"/> expires. The
    /// detector is disabled if the heartbeat interval or <see cref="SilenceMax"/> is zero.
    /// </summary>
    public SuspicionOptions Suspicion { get; init; } = new();

    /// <summary>
    /// How long a member whose session has ended may take to reconnect before it loses its slot; zero for no grace period.
    /// </summary>
    public TimeSpan ReconnectGrace { get; init; } = TimeSpan.FromSeconds(0.5);

    /// <summary>The timeouts that are extended while work is at stake. Options that a program constructs have none.</summary>
    internal AdaptiveTimeouts AdaptiveTimeouts { get; init; }

    /// <summary>Whether a site that restarts during an attempt gets its task again, if the kind of sum allows that.</summary>
    internal bool RepeatsLostTasks { get; init; } = true;

    /// <summary>Whether a silent member keeps its task for a while.</summary>
    internal bool ToleratesSilence => AdaptiveTimeouts.HasFlag(AdaptiveTimeouts.Silence) && SilenceMax > TimeSpan.Zero;

    /// <summary>
    /// How long a new leader waits for the last round's cohort to reconnect before starting a round. Zero disables the wait,
    /// which may waste work done for the interrupted round.
    /// </summary>
    public TimeSpan ReconveneMax { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The minimum number of members. With fewer members, the run waits instead of starting a round.</summary>
    public int MembersMin { get; init; } = 1;

    /// <summary>The number of sites that the first round waits for, until that wait expires; null for none.</summary>
    internal int? MembersExpected { get; init; }

    /// <summary>
    /// The run's time limit, or null for no limit. The time is measured from the start of the first committed round or, if
    /// there is none, from the start of this aggregator. When the limit expires, an open round is finished, but a failed round
    /// is not retried.
    /// </summary>
    public TimeSpan? TimeBudget { get; init; }

    /// <summary>The maximum magnitude of a value in an update, R. It determines the range of the fixed-point sum.</summary>
    public double UpdateValueMax { get; init; } = 1024;

    /// <summary>Whether <see cref="UpdateValueMax"/> is only the first <see cref="ValueLimit"/>.</summary>
    internal bool GrowsValueLimit { get; init; }

    /// <summary>The <see cref="ValueLimit.Usual"/> size, once the limit has grown.</summary>
    internal double? UsualValueMax { get; init; }

    /// <summary>Whether each round waits for a <see cref="RoundInstruction"/>.</summary>
    internal bool IsLedByApp { get; init; }

    /// <summary>The maximum example count used to compute a site's weight; below 2^29.</summary>
    public long ExamplesMax { get; init; } = 1L << 28;

    /// <summary>How the cohort is selected.</summary>
    public SelectionOptions Selection { get; init; } = new();

    /// <summary>The run's policy on signed receipts for updates.</summary>
    public ReceiptDemand Receipts { get; init; }

    /// <summary>The total number of sites, connected or not; 0 if unknown.</summary>
    public int Population { get; init; }

    /// <summary>The training settings that are sent in every task. The kernel does not interpret them.</summary>
    public LocalTraining Local { get; init; } = new();

    /// <summary>The number of clients selected for a full round.</summary>
    public int SlotsMax => (int)Math.Ceiling(CohortSize * OverSelection);

    /// <summary>The largest valid quorum: the target number of updates per round or model version.</summary>
    public int QuorumMax => Math.Min(CohortSize, Versions?.BufferSize ?? CohortSize);

    /// <summary>Whether the failure detector is enabled.</summary>
    internal bool Suspects => HeartbeatInterval > TimeSpan.Zero && SilenceMax > TimeSpan.Zero && Suspicion.PhiMax > 0;

    /// <summary>Whether the run's state machine must track which sites took part in earlier rounds.</summary>
    public bool KeepsBook => Selection.Learns || TellsLastCounted;

    // Extension points for derived records. The defaults give plain sums and the same task for every site.

    /// <summary>
    /// Whether each task includes the number of the last round in which the site's update was counted. Sites that keep state
    /// between rounds need this number.
    /// </summary>
    public virtual bool TellsLastCounted => false;

    /// <summary>The protocol that sums the updates of a round.</summary>
    internal virtual ISumProtocol Sum => PlainSum.Instance;

    /// <summary>Whether the sum protocol hides individual updates from the aggregator.</summary>
    internal virtual bool HidesUpdates => false;

    /// <summary>The maximum norm of an update in the first round; 0 for no limit.</summary>
    internal virtual double ClipNorm => 0;

    /// <summary>In an asynchronous run, the weight of an update before any staleness discount is applied.</summary>
    internal virtual long FullWeight => VersionOptions.FullWeight;

    /// <summary>
    /// Whether the first round waits briefly for all <see cref="Population"/> sites to join. Used by evaluation runs, which
    /// have only one round.
    /// </summary>
    internal virtual bool WaitsForPopulation => false;

    /// <summary>The reason why regions cannot take part in this run, or null if they can.</summary>
    internal virtual string? RegionRefusal => null;

    /// <summary>Whether a region sends the sum of its sites' updates. If false, a region acts as a single site.</summary>
    internal virtual bool TakesRegionSums => Versions is null && Late == LateUpdatePolicy.Refuse;

    /// <summary>The largest number of sites that a round selects.</summary>
    internal virtual int SelectedMax => SelectsAll ? Roster.PopulationMax : SlotsMax;

    /// <summary>The smallest shift that all settings allow; null if the run cannot train in shifts.</summary>
    internal virtual int? SmallestShift => null;

    /// <summary>What automatic pacing may do about a slow site.</summary>
    internal virtual PacingFreedom Freedom => PacingFreedom.CloseEarly;

    /// <summary>The number of members that the first round waits for.</summary>
    internal int FirstMembers => Math.Max(MembersMin, MembersExpected ?? 1);

    /// <summary>A run that selects all sites needs its minimum number of members only in order to begin.</summary>
    internal int MembersNeeded(bool hasRounds)
    {
        if (!hasRounds)
        {
            return FirstMembers;
        }

        return SelectsAll || StartsWithMembersMin ? 1 : MembersMin;
    }

    internal virtual RoundOptions With(PacingChange change) => this with
    {
        SteeredBy = change.By,
        IsAutoPaced = change.IsAuto ?? IsAutoPaced,
        Deadline = change.Deadline ?? Deadline,
        DeadlineMin = change.DeadlineMin ?? DeadlineMin,
        DeadlineMax = change.DeadlineMax ?? DeadlineMax,
        AdaptiveDeadline = AdaptiveDeadline with { Enabled = change.IsAdaptive ?? AdaptiveDeadline.Enabled },
    };

    /// <summary>Creates the round rules for this kind of run.</summary>
    internal virtual RoundRules CreateRules() => new(this);

    /// <summary>Returns the weight of an update that arrives on time.</summary>
    internal virtual long WeightOf(IUpdateWeighting weighting, long examples) =>
        weighting.WeightOf(Math.Min(examples, ExamplesMax));

    /// <summary>Validates all settings and returns this instance.</summary>
    /// <exception cref="ArgumentException">
    /// A setting is out of range, or settings conflict. The message gives the allowed range, or every conflict with its fix.
    /// </exception>
    public virtual RoundOptions Validated()
    {
        Require(RunId.Length is > 0 and <= 200, "run id", $"{RunId.Length} characters", "1 to 200 characters");
        Require(RoundsMax >= 1, "rounds", RoundsMax, "1 or more");
        Require(CohortSize >= 1, "cohort size", CohortSize, "1 or more");
        Require(OverSelection is >= 1 and <= 100, "over-selection", OverSelection,
            "1 to 100 (1.3 selects 13 sites to get 10 updates)");
        Require(UploadsMin >= 1 && UploadsMin <= CohortSize,
            "uploads-min (quorum)", UploadsMin, $"1 to the cohort size {CohortSize}");
        RequireWait("deadline", Deadline);
        RequireWait("deadline-min", DeadlineMin);
        RequireWait("deadline-max", DeadlineMax);
        Require(AdaptiveDeadline.Percentile is > 0 and <= 1, "adaptive-deadline.percentile", AdaptiveDeadline.Percentile,
            "above 0, at most 1");
        Require(AdaptiveDeadline.Factor is >= 1 and <= 1000, "adaptive-deadline.factor", AdaptiveDeadline.Factor, "1 to 1000");
        RequireWait("adaptive-deadline.at-least", AdaptiveDeadline.AtLeast);
        Require(AdaptiveDeadline.Window is >= 1 and <= 1_000_000, "adaptive-deadline.window", AdaptiveDeadline.Window,
            "1 to 1000000");
        Require(StalenessMax is >= 1 and <= 1000, "staleness-max", StalenessMax, "1 to 1000");
        Require(AttemptsMax >= 1, "attempts-max", AttemptsMax, "1 or more");
        RequireWait("retry delay", RetryDelay);
        RequireWait("resend interval", ResendInterval);
        RequireWait("silence-max", SilenceMax, zeroMeans: "never");
        RequireWait("heartbeat", HeartbeatInterval, zeroMeans: "none");
        Require(Suspicion.PhiMax is >= 0 and <= 1000, "suspicion.phi-max", Suspicion.PhiMax, "zero (never) to 1000");
        RequireWait("suspicion.pause-min", Suspicion.PauseMin);
        RequireWait("reconvene-max", ReconveneMax, zeroMeans: "none");
        RequireWait("reconnect-grace", ReconnectGrace, zeroMeans: "none");
        Require(MembersMin >= 1, "members-min", MembersMin, "1 or more");
        Require(TimeBudget is null || TimeBudget > TimeSpan.Zero, "time budget", TimeBudget ?? default, "more than zero");
        Require(UpdateValueMax is > 0 and <= 1e12, "update-value-max", UpdateValueMax, "above 0, at most 1e12");
        Require(ExamplesMax is >= 1 and < 1L << 29, "examples-max", ExamplesMax, "1 to 536870911");
        Require(Versions?.Validate() is null, "mode", Versions?.Validate(), "settings within their permitted ranges");
        return AddRules(new()).Report('\n') is { } conflicts ? throw new ArgumentException(conflicts) : this;
    }

    /// <summary>Adds the rules for combining these options.</summary>
    internal virtual SettingRules AddRules(SettingRules rules)
    {
        string mode = Versions is { Mixes: true } ? "fedasync" : "fedbuff";
        rules.With(SettingRules.AnyRun)
            .Refuse("run.deadline-max below run.deadline-min", DeadlineMin > DeadlineMax,
                "found less than run.deadline-min; raise it.");
        rules.With(SettingRules.Asynchronous, Versions is not null)
            .Refuse("run.deadline = auto", IsAutoPaced,
                "found auto, but an asynchronous run waits for no site; set a duration, or run.mode = rounds.")
            .Refuse("run.uploads-min above the updates of a version", UploadsMin > Versions?.BufferSize,
                $"found {UploadsMin}, but with run.mode = {mode} the number of updates per version is "
                + $"{Versions?.BufferSize}; expected at most that number.")
            .Refuse("run.over-selection", OverSelection != 1,
                $"found {OverSelection}, but with run.mode = {mode} there is no over-selection: run.cohort is the number of "
                + "sites that train at a time; set over-selection = 1.")
            .Refuse("run.late = carry", Late != LateUpdatePolicy.Refuse,
                $"found carry, but with run.mode = {mode} updates are never late: they are weighted by their staleness; set late "
                + "= refuse.")
            .Refuse("run.adaptive-deadline.enabled", AdaptiveDeadline.Enabled,
                $"found true, but with run.mode = {mode} sites have no deadline; set enabled = false.");
        return rules;
    }

    private protected static void Require<T>(bool holds, string setting, T found, string allowed)
    {
        if (!holds)
        {
            throw new ArgumentException($"{setting} is {found}; allowed: {allowed}.");
        }
    }

    private static void RequireWait(string setting, TimeSpan found, string? zeroMeans = null) => Require(
        (found > TimeSpan.Zero || (found == TimeSpan.Zero && zeroMeans is not null)) && found <= WaitMax, setting, found,
        zeroMeans is null ? "more than zero, at most 40 days" : $"zero ({zeroMeans}) to 40 days");
}

/// <summary>The measures that a run allows against slow sites. Each level includes the ones before it.</summary>
internal enum PacingFreedom
{
    /// <summary>Only wait. Under differential privacy, one site's timing must not affect what the others contribute.</summary>
    Wait,

    CloseEarly,

    /// <summary>Shorten a site's tasks once it has finished a full one. Only a script knows how many steps that takes.</summary>
    ShortenKnownTasks,

    ShortenTasks,
}
