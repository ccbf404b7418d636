namespace FedActors.Core.Runs;

/// <summary>The data needed to validate late updates for an attempt that has ended.</summary>
/// <param name="IsRecalled">
/// Whether the attempt was conducted by another aggregator and reconstructed from the journal. The clients' incarnations and
/// reported example counts are then unknown.
/// </param>
internal sealed record PastAttempt(RoundNumber Round, int Attempt, IReadOnlyList<PlannedSlot> Slots, bool IsRecalled = false)
{
    /// <summary>The counted updates for this round, by client.</summary>
    public Dictionary<ClientId, TakenUpdate> Taken { get; } = [];

    /// <summary>The slots whose refused update has already been reported.</summary>
    public HashSet<int> Reported { get; } = [];

    /// <summary>Reconstructs the attempt from a committed record.</summary>
    public static PastAttempt Of(RoundRecord record) =>
        new(record.Round, record.Attempt, [.. record.Cohort.Select(client => new PlannedSlot(client, default, ExamplesMax: 0))],
            IsRecalled: true);

    public bool Asked(TaskKey key, ClientId client, Incarnation incarnation) =>
        key.Round == Round && key.Attempt == Attempt && (uint)key.Slot < (uint)Slots.Count
        && Slots[key.Slot].Client == client && (IsRecalled || Slots[key.Slot].Incarnation == incarnation);
}
