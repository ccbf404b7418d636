namespace FedActors.Core.Rounds;

/// <summary>One selected client in a round's plan.</summary>
/// <param name="ExamplesMax">
/// The number of examples that the client reported. The example count in the client's update must not exceed this number.
/// </param>
/// <param name="Local">
/// This client's training settings if it is given less work than the rest of the cohort; otherwise null.
/// </param>
/// <param name="Budget">This client's time limit for training; null for no limit.</param>
/// <param name="Deferred">The deferred update that the client must now mask and send; null if the client must train.</param>
/// <param name="LastCounted">
/// The last committed round that includes an update from this client; null if the client does not need this information.
/// </param>
/// <param name="Region">The number of sites in the region and their weights; null for a single site.</param>
internal readonly record struct PlannedSlot(
    ClientId Client, Incarnation Incarnation, long ExamplesMax, LocalTraining? Local = null, SlotBudget? Budget = null,
    DeferredUpdate? Deferred = null,
    RoundNumber? LastCounted = null, RegionSize? Region = null)
{
    /// <inheritdoc cref="UpdateBound.IsExcluded"/>
    internal bool IsExcluded { get; init; }

    /// <summary>
    /// Returns the reason why an update with the given metadata is invalid for this slot, or null if it is valid.
    /// </summary>
    internal string? Validate(UpdateNote note) => note.Validate(ExamplesMax) ?? (Region, note.Region) switch
    {
        (null, null) => null,
        (null, _) => "the task was for a single site, but the update is a region's sum",
        (_, null) => "the task was for a region, but the update is from a single site",
        var (announced, brought) => brought.Validate(announced.WeightTotal),
    };

    /// <summary>
    /// Returns a copy of the slot for a client that has restarted. A region keeps its previous example limit, because some of
    /// its sites may not have reconnected to the region's new leader yet.
    /// </summary>
    internal PlannedSlot Restarted(Incarnation incarnation, long examples) => this with
    {
        Incarnation = incarnation, ExamplesMax = Region is null ? Math.Min(ExamplesMax, Math.Max(examples, 1)) : ExamplesMax,
    };
}
