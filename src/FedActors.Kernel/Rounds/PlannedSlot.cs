namespace FedActors.Core.Rounds;

/// <summary>One asked client.</summary>
/// <param name="ExamplesMax">The examples it announced; its update may not claim more.</param>
/// <param name="Local">How this one trains where it is asked for less than the others; null if it is asked what all are.</param>
/// <param name="Budget">How long this one trains at most; null if it does all that is asked, however long that takes.</param>
/// <param name="Deferred">What it has trained before and is asked for with masks; null if it is to train.</param>
/// <param name="LastCounted">The last committed round with an update of this one; null if it need not know.</param>
/// <param name="Region">What its sites are, where it is a region; null for a site.</param>
public readonly record struct PlannedSlot(
    ClientId Client, Incarnation Incarnation, long ExamplesMax, LocalTraining? Local = null, SlotBudget? Budget = null,
    DeferredUpdate? Deferred = null,
    RoundNumber? LastCounted = null, RegionSize? Region = null)
{
    /// <summary>Why an update with that note does not fit this slot, as a sentence; null if it does.</summary>
    internal string? Validate(UpdateNote note) => note.Validate(ExamplesMax) ?? (Region, note.Region) switch
    {
        (null, null) => null,
        (null, _) => "a centre was asked, and the update is that of a region",
        (_, null) => "a region was asked, and the update is that of a centre",
        var (announced, brought) => brought.Validate(announced.WeightTotal),
    };

    /// <summary>
    /// The slot after its client has restarted. A region keeps its room: its new leader may not know all its sites yet.
    /// </summary>
    internal PlannedSlot Restarted(Incarnation incarnation, long examples) => this with
    {
        Incarnation = incarnation, ExamplesMax = Region is null ? Math.Min(ExamplesMax, Math.Max(examples, 1)) : ExamplesMax,
    };
}
