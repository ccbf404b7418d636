namespace FedActors.Core.Rounds;

/// <summary>The plan of one attempt at a round. After the round starts, the plan changes only if a client restarts.</summary>
internal sealed record RoundPlan
{
    /// <summary>The round number, starting at 1.</summary>
    public required RoundNumber Round { get; init; }

    /// <summary>The attempt number within the round, starting at 1.</summary>
    public required int Attempt { get; init; }

    /// <summary>Digest of the global model that clients start from.</summary>
    public required Sha256Digest Model { get; init; }

    /// <summary>
    /// The selected clients, by slot. A client that restarts while its slot is open appears with its newest incarnation. In an
    /// asynchronous run, the list grows as clients become free.
    /// </summary>
    public required IReadOnlyList<PlannedSlot> Slots { get; init; }

    /// <summary>Whether a slot stands for a region, whose update is a sum of its sites' updates.</summary>
    internal bool HasRegion => Slots.Any(slot => slot.Region is not null);

    /// <summary>
    /// The round closes as soon as this many updates have been added. In an asynchronous run, stale updates count too.
    /// </summary>
    public required int UploadsWanted { get; init; }

    /// <summary>The quorum: the minimum number of updates required to commit the round.</summary>
    public required int UploadsMin { get; init; }

    /// <summary>When the round started.</summary>
    public required Instant StartedAt { get; init; }

    /// <summary>The time at which the round stops waiting for stragglers.</summary>
    public required Instant Deadline { get; init; }

    /// <summary>The fixed-point scale that converts update values to integers in this round.</summary>
    public required FixedPointScale Scale { get; init; }

    /// <summary>
    /// A fixed divisor for the sum, independent of which updates arrive; null if the strategy chooses the divisor.
    /// </summary>
    public double? Denominator { get; init; }

    /// <summary>The differential privacy parameters; null if the run has no client-level privacy.</summary>
    public RoundPrivacy? Privacy { get; init; }

    /// <summary>The secure aggregation parameters; null if updates are sent unmasked.</summary>
    public MaskedTask? Masked { get; init; }

    /// <summary>The query of this round in a federated computation; null for training.</summary>
    public QueryTask? Query { get; init; }

    /// <summary>The digest of the keys that mask the answers to a query; null until key agreement has finished.</summary>
    internal Sha256Digest? Keys { get; init; }

    /// <summary>
    /// The schedule's custom logic for ending this round; null if the aggregator computes the next model from the sum.
    /// </summary>
    internal IRoundEnding? Ending { get; init; }

    /// <summary>The duration that automatic pacing aims at; null with a fixed deadline, and until speeds are known.</summary>
    internal TimeSpan? Pace { get; init; }

    /// <summary>The decisions of automatic training for this round; null with manual settings.</summary>
    internal TrainingControl? Control { get; init; }

    /// <summary>Whether the sites send class sums. Those cannot be shortened, and do not mix with late updates.</summary>
    internal bool AsksForSums => Local.Automatic is { Sums: not null };

    /// <summary>The record whose sum predicts this round's; null if the masks must be wide.</summary>
    internal RoundRecord? Guide { get; init; }

    /// <summary>Whether the limit on values has grown above the run's first one.</summary>
    internal bool HasRaisedLimit { get; init; }

    /// <summary>Null unless an app's server leads the run.</summary>
    internal RoundInstruction? Instruction { get; init; }

    /// <summary>Whether this attempt repeats one whose sum wrapped.</summary>
    internal bool IsRepetition { get; init; }

    /// <summary>Whether the attempt keeps its sum and waits for the sites that have dropped out.</summary>
    internal bool AwaitsDropouts { get; init; }

    /// <inheritdoc cref="RoundRecord.Attendance"/>
    internal RoundAttendance? Attendance { get; init; }

    /// <inheritdoc cref="RoundRecord.IsRegrouping"/>
    internal bool IsRegrouping => Attendance is not null && Slots.Count == 0;

    /// <summary>The sites that a regrouping or the masks remove from the cohort, and why.</summary>
    internal IReadOnlyList<(ClientId Client, SlotOutcome Cause)> Leavers { get; init; } = [];

    /// <summary>How automatic compression rounds the model's change. It is chosen when the round closes.</summary>
    internal UpdateCompression? Download { get; init; }

    /// <summary>The metadata of the updates in the sum. It is set when a round of automatic training closes.</summary>
    internal IReadOnlyList<UpdateNote> Notes { get; init; } = [];

    /// <summary>The sites whose updates of this round are in the sum. It is set with <see cref="Notes"/>.</summary>
    internal IReadOnlyList<ClientId> Counted { get; init; } = [];

    /// <summary>Whether a further site would have been selected too.</summary>
    internal bool HasRoom { get; init; }

    /// <summary>The random seed of the tasks; null to use the run's random seed.</summary>
    internal ulong? Seed { get; init; }

    /// <summary>
    /// The number of updates in the sum that were within the clip bound. Set when the round closes, and only with adaptive
    /// clipping.
    /// </summary>
    public int? UnclippedCount { get; init; }

    /// <summary>The default training settings, used by every client whose amount of work has not been reduced.</summary>
    public required LocalTraining Local { get; init; }

    /// <summary>Returns the training settings of the given slot.</summary>
    public LocalTraining LocalOf(int slot)
    {
        LocalTraining local = Slots[slot].Local ?? Local;
        return Slots[slot].IsExcluded && local.Automatic is { Bound: { } bound } asked
            ? local with { Automatic = asked with { Bound = bound with { IsExcluded = true } } } : local;
    }

    /// <summary>Returns the share of its rows that a site uses for this round's query.</summary>
    internal double MeasureWork(ClientId client) =>
        Query is { IsSampled: true } && Attendance?.Cohort.FirstOrDefault(seat => seat.Client == client) is { } own
            ? 1.0 / own.Stride : 1;

    /// <summary>A new leader may give the key of a task for class sums to a training task, or the other way round.</summary>
    internal string? ValidateKind(UpdateNote note) => Masked is null && note.HoldsSums != AsksForSums
        ? "the update answers another kind of task than this attempt has"
        : null;

    /// <summary>Returns the task key of the given slot.</summary>
    public TaskKey KeyOf(int slot) => new(Round, Attempt, slot);

    /// <summary>Returns a copy of the plan with the given slot replaced.</summary>
    internal RoundPlan With(int slot, PlannedSlot planned)
    {
        PlannedSlot[] slots = [.. Slots];
        slots[slot] = planned;
        return this with { Slots = slots };
    }

    /// <summary>Returns a copy of the plan with a change to the training settings of all slots.</summary>
    internal RoundPlan With(Func<LocalTraining, LocalTraining> change) => this with
    {
        Local = change(Local),
        Slots = Slots.Select(slot => slot.Local is { } sized ? slot with { Local = change(sized) } : slot).ToArray(),
    };

    /// <summary>Whether the task belongs to this attempt.</summary>
    public bool Has(TaskKey key) => key.Round == Round && key.Attempt == Attempt && (uint)key.Slot < (uint)Slots.Count;

    /// <summary>Whether the task belongs to this attempt and was assigned to the given client and incarnation.</summary>
    public bool Has(TaskKey key, ClientId client, Incarnation incarnation) =>
        Has(key) && Slots[key.Slot].Client == client && Slots[key.Slot].Incarnation == incarnation;
}
