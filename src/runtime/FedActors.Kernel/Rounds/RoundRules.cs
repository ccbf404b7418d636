namespace FedActors.Core.Rounds;

/// <summary>
/// The side-effect-free rules that adapt the state machines to a kind of run, such as training or a computation. By default,
/// all members get the same task, records contain no metrics, and the run ends after its last round. The actual work is done by
/// an <c>IAggregation</c>.
/// </summary>
internal class RoundRules(RoundOptions options)
{
    /// <summary>Returns what a member has last reported about itself.</summary>
    public Func<ClientId, Capabilities?> CapabilitiesOf { get; set; } = _ => null;

    public Func<ClientId, bool> IsMember { get; set; } = _ => true;

    /// <summary>Whether a member has memory only for a forward pass.</summary>
    public Predicate<ClientId> CannotTrain { get; set; } = _ => false;

    /// <summary>Whether the round that is being planned has the lowered quorum of a shift.</summary>
    public Func<bool> IsShift { get; set; } = () => false;

    /// <summary>Whether <see cref="Learn"/> needs to be called.</summary>
    public virtual bool LearnsTimes => false;

    /// <summary>Returns the reason why a member with these capabilities cannot run the tasks, or null if it can.</summary>
    public virtual string? Missing(Capabilities node) => null;

    /// <summary>
    /// Estimates the transfer time of one task for a node with these capabilities, in seconds; 0 if it is unknown.
    /// </summary>
    public virtual double LinkSeconds(Capabilities? node) => 0;

    /// <summary>The upload's part of <see cref="LinkSeconds"/>.</summary>
    public virtual double UploadSeconds(Capabilities? node) => 0;

    /// <summary>Adopts the options that an operator has changed.</summary>
    public virtual void Steer(RoundOptions changed)
    {
    }

    /// <summary>Adjusts the amount of work in one slot's task to the member's capabilities.</summary>
    public virtual PlannedSlot Fit(PlannedSlot slot, Capabilities? node, RoundNumber round, Instant now, TimeSpan deadline) =>
        slot;

    /// <summary>Adapts the tasks of a synchronous round to what earlier rounds have shown.</summary>
    public virtual RoundPlan Adapt(RoundPlan plan, RoundSetting setting) => plan;

    /// <summary>Adapts a plan to what the round itself has shown, just before the next model is computed.</summary>
    public virtual RoundPlan BeforeClose(RoundPlan plan, IEnumerable<UpdateNote> notes, IEnumerable<ClientId> sites) => plan;

    /// <summary>Records the task duration of each slot in an attempt that has ended.</summary>
    public virtual void Learn(RoundPlan plan, IReadOnlyList<SlotTime> times)
    {
    }

    /// <summary>Restores state from the last record committed by another aggregator.</summary>
    public virtual void Recall(RoundRecord last)
    {
    }

    /// <summary>Adds the metrics that are specific to this kind of run to the record of a closed round.</summary>
    /// <param name="notes">
    /// The metadata of the updates in <see cref="RoundRecord.Accepted"/>, in the order of that list (late updates first).
    /// </param>
    public virtual RoundRecord Describe(
        RoundRecord record, RoundPlan plan, RoundSetting setting, IReadOnlyList<UpdateNote> notes, CloseResult result) => record;

    /// <summary>Returns the reason why the run ends after this committed round, or null if it continues.</summary>
    public virtual (RunEndReason Reason, string Detail)? EndAfter(RoundRecord record) =>
        record.Round.Value < options.RoundsMax ? null
        : (RunEndReason.RoundsDone,
            options.RoundsMax == 1 ? "the only round is committed" : $"all {options.RoundsMax} rounds are committed");
}
