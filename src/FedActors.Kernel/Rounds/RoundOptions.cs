namespace FedActors.Core.Rounds;

/// <summary>
/// What the kernel needs to run rounds: how many, who takes part, and how long to wait. A derived record adds the settings of its
/// work, and chooses the implementations of the seams by overriding the virtual members at the end.
/// </summary>
public record RoundOptions
{
    // The timers of the platform end at 49 days.
    private static readonly TimeSpan WaitMax = TimeSpan.FromDays(40);

    /// <summary>Names the run in its journal.</summary>
    public required string RunId { get; init; }

    /// <summary>
    /// Which operator started the run by a command, to come after the one that the seeds' own files describe; null for that one.
    /// </summary>
    public string? StartedBy { get; init; }

    /// <summary>The run seed: with the configuration it determines the final model bit for bit.</summary>
    public required ulong Seed { get; init; }

    /// <summary>Stop after this many committed rounds; one or more.</summary>
    public required int RoundsMax { get; init; }

    /// <summary>m: how many updates a round wants; it closes as soon as it has folded so many.</summary>
    public required int CohortSize { get; init; }

    /// <summary>How many clients are asked per wanted update, 1 or more: slots = ceil(cohort x over-selection).</summary>
    public double OverSelection { get; init; } = 1;

    /// <summary>
    /// Quorum: with fewer folded updates a round is not committed but tried again. One or more, at most the cohort.
    /// </summary>
    public int UploadsMin { get; init; } = 1;

    /// <summary>How long after the start of a round its stragglers are waited for.</summary>
    public TimeSpan Deadline { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>A deadline that follows how long updates take; <see cref="Deadline"/> is then the longest.</summary>
    public AdaptiveDeadlineOptions AdaptiveDeadline { get; init; } = new();

    /// <summary>What happens to updates that arrive after their round closed.</summary>
    public LateUpdatePolicy Late { get; init; } = LateUpdatePolicy.Refuse;

    /// <summary>With <see cref="LateUpdatePolicy.Carry"/>: updates more rounds late than this are refused.</summary>
    public int StalenessMax { get; init; } = 5;

    /// <summary>
    /// Versions in the place of rounds; null for rounds. <see cref="CohortSize"/> is then how many centres train at a time.
    /// </summary>
    public VersionOptions? Versions { get; init; }

    /// <summary>How many rounds late, or versions old, an update may be and still count; 0 where late ones are refused.</summary>
    public int LatenessMax => Versions is not null && !HidesUpdates ? Versions.StalenessMax
        : Late == LateUpdatePolicy.Carry ? StalenessMax : 0;

    /// <summary>How many of the last rounds a new aggregator must know, so that work for them counts, and counts once.</summary>
    public int RoundsRecalled => Versions?.StalenessMax ?? LatenessMax;

    /// <summary>How many consecutive failed attempts at one round end the run.</summary>
    public int AttemptsMax { get; init; } = 10;

    /// <summary>
    /// The wait before a failed round is tried again; doubled with each failure, at most <see cref="Deadline"/>.
    /// </summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long an unacknowledged task waits before it is sent again.</summary>
    public TimeSpan ResendInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Members silent for this long are taken for lost; zero keeps silent members for ever.</summary>
    public TimeSpan SilenceMax { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How often members greet; zero where they do not, and only <see cref="SilenceMax"/> tells who is lost.</summary>
    public TimeSpan HeartbeatInterval { get; init; }

    /// <summary>
    /// Who is taken for lost before <see cref="SilenceMax"/> is over; nobody where members do not greet or silent ones are kept
    /// for ever.
    /// </summary>
    public SuspicionOptions Suspicion { get; init; } = new();

    /// <summary>
    /// How long a member whose session has ended may take to come back before its slot is given up; zero gives it up at once.
    /// </summary>
    public TimeSpan ReconnectGrace { get; init; } = TimeSpan.FromSeconds(0.5);

    /// <summary>
    /// How long an aggregator that goes on with a run waits for the cohort of its last round to come back before it asks anybody;
    /// zero does not wait, and what was trained for the interrupted round may be asked of nobody.
    /// </summary>
    public TimeSpan ReconveneMax { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Fewer members than this and no round starts: the run waits for more to join.</summary>
    public int MembersMin { get; init; } = 1;

    /// <summary>
    /// Stop once this much time has passed since the first committed round began, or, before there is one, since this aggregator
    /// started; an open round is finished first, a failed one is not tried again. Null for never.
    /// </summary>
    public TimeSpan? TimeBudget { get; init; }

    /// <summary>R: a parameter of an update beyond this magnitude is refused; it fixes the range of the exact sum.</summary>
    public double UpdateValueMax { get; init; } = 1024;

    /// <summary>A centre with more examples than this counts as if it had this many; below 2^29.</summary>
    public long ExamplesMax { get; init; } = 1L << 28;

    /// <summary>Who is asked.</summary>
    public SelectionOptions Selection { get; init; } = new();

    /// <summary>Whether updates come with receipts.</summary>
    public ReceiptDemand Receipts { get; init; }

    /// <summary>N: how many centres there are in all, members now or not; 0 where nobody says.</summary>
    public int Population { get; init; }

    /// <summary>What every task tells the sites to do. The kernel only passes it on.</summary>
    public LocalTraining Local { get; init; } = new();

    /// <summary>How many clients a full round asks.</summary>
    public int SlotsMax => (int)Math.Ceiling(CohortSize * OverSelection);

    /// <summary>The most updates that a quorum can ask for: those that are wanted.</summary>
    public int QuorumMax => Math.Min(CohortSize, Versions?.BufferSize ?? CohortSize);

    /// <summary>Whether irregular silence is watched for.</summary>
    internal bool Suspects => HeartbeatInterval > TimeSpan.Zero && SilenceMax > TimeSpan.Zero && Suspicion.PhiMax > 0;

    /// <summary>Whether the run's machine must know who took part in earlier rounds.</summary>
    public bool KeepsBook => Selection.Learns || TellsLastCounted;

    // What a derived record may change. The defaults give plain sums and the same task for everybody.

    /// <summary>
    /// Whether each task names the last round in which its site counted, for sites that keep state between rounds.
    /// </summary>
    public virtual bool TellsLastCounted => false;

    /// <summary>The sum-protocol seam: how the updates of a round are summed.</summary>
    internal virtual ISumProtocol Sum => PlainSum.Instance;

    /// <summary>Whether the sum protocol hides single updates from the aggregator.</summary>
    internal virtual bool HidesUpdates => false;

    /// <summary>The bound on the norm of an update in the first round; 0 for none.</summary>
    internal virtual double ClipNorm => 0;

    /// <summary>The weight of an update that counts in full, if the run has versions instead of rounds.</summary>
    internal virtual long FullWeight => VersionOptions.FullWeight;

    /// <summary>
    /// Whether the first round waits a while for all of <see cref="Population"/>, because there is no second one.
    /// </summary>
    internal virtual bool WaitsForPopulation => false;

    /// <summary>Why a member that is a region cannot take part, as a sentence; null if it can.</summary>
    internal virtual string? RegionRefusal => null;

    /// <summary>
    /// Whether a member that is a region sends the sum of its sites' updates; otherwise it answers as one site.
    /// </summary>
    internal virtual bool TakesRegionSums => Versions is null && Late == LateUpdatePolicy.Refuse;

    /// <summary>The round-work seam: what the machines ask about the work.</summary>
    internal virtual RoundRules CreateRules() => new(this);

    /// <summary>The weight of an update that is on time.</summary>
    internal virtual long WeightOf(IUpdateWeighting weighting, long examples) =>
        weighting.WeightOf(Math.Min(examples, ExamplesMax));

    /// <summary>Checks every bound.</summary>
    /// <exception cref="ArgumentException">The message names the setting, what was found and what is allowed.</exception>
    public virtual RoundOptions Validated()
    {
        Require(RunId.Length is > 0 and <= 200, "run id", $"{RunId.Length} characters", "1 to 200 characters");
        Require(RoundsMax >= 1, "rounds", RoundsMax, "1 or more");
        Require(CohortSize >= 1, "cohort size", CohortSize, "1 or more");
        Require(OverSelection is >= 1 and <= 100, "over-selection", OverSelection,
            "1 to 100 (1.3 asks 13 clients where 10 updates are wanted)");
        Require(UploadsMin >= 1 && UploadsMin <= CohortSize,
            "uploads-min (quorum)", UploadsMin, $"1 to the cohort size {CohortSize}");
        RequireWait("deadline", Deadline);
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
        if (Versions is { } versions)
        {
            Require(versions.Validate() is null, "mode", versions.Validate() ?? "", "settings within their range");
            Require(UploadsMin <= versions.BufferSize, "uploads-min", UploadsMin, $"1 to the buffer of {versions.BufferSize}");
            Require(OverSelection == 1, "over-selection", OverSelection, "1 without rounds: nobody is asked in vain");
            Require(Late == LateUpdatePolicy.Refuse, "late", Late,
                "refuse without rounds: no update is late, and its staleness says what it weighs");
            Require(!AdaptiveDeadline.Enabled, "adaptive-deadline", "enabled", "none without rounds: no centre has a deadline");
        }

        return this;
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
