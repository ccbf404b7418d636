namespace FedActors.Core.Runs;

/// <summary>An attempt that has ended, as far as its late updates are judged by it.</summary>
/// <param name="IsRecalled">
/// Whether it was read from the journal, after another aggregator had led it: which life of a client was asked, and what it had
/// announced, is not known then.
/// </param>
internal sealed record PastAttempt(RoundNumber Round, int Attempt, IReadOnlyList<PlannedSlot> Slots, bool IsRecalled = false)
{
    /// <summary>Whose work for the round counts.</summary>
    public Dictionary<ClientId, TakenUpdate> Taken { get; } = [];

    /// <summary>Slots whose refusal was reported.</summary>
    public HashSet<int> Reported { get; } = [];

    /// <summary>What a committed round was, as its record says it.</summary>
    public static PastAttempt Of(RoundRecord record) =>
        new(record.Round, record.Attempt, [.. record.Cohort.Select(client => new PlannedSlot(client, default, ExamplesMax: 0))],
            IsRecalled: true);

    public bool Asked(TaskKey key, ClientId client, Incarnation incarnation) =>
        key.Round == Round && key.Attempt == Attempt && (uint)key.Slot < (uint)Slots.Count
        && Slots[key.Slot].Client == client && (IsRecalled || Slots[key.Slot].Incarnation == incarnation);
}
