namespace FedActors.Core.Rounds;

/// <summary>
/// The pure half of the round-work seam: what the machines ask about the work that a run's rounds do. With these defaults all
/// members get the same task, records hold no metrics, and the run ends after its last round. The half that computes is an
/// <c>IAggregation</c>.
/// </summary>
internal class RoundRules(RoundOptions options)
{
    /// <summary>Whether <see cref="Learn"/> needs to be called.</summary>
    public virtual bool LearnsTimes => false;

    /// <summary>Why a member with such a machine cannot do the tasks, as a sentence; null if it can.</summary>
    public virtual string? Missing(Capabilities node) => null;

    /// <summary>How long the transfers of one task take for such a machine, in seconds; 0 if that is unknown.</summary>
    public virtual double LinkSeconds(Capabilities? node) => 0;

    /// <summary>Fits the task of one slot to its member.</summary>
    public virtual PlannedSlot Fit(PlannedSlot slot, Capabilities? node, RoundNumber round, Instant now, TimeSpan deadline) =>
        slot;

    /// <summary>Takes in how long the slots of an ended attempt took.</summary>
    public virtual void Learn(RoundPlan plan, IReadOnlyList<SlotTime> times)
    {
    }

    /// <summary>Continues from the last record that another aggregator has committed.</summary>
    public virtual void Recall(RoundRecord last)
    {
    }

    /// <summary>Adds what the work has measured to the record of a closed round.</summary>
    /// <param name="notes">The notes of <see cref="RoundRecord.Accepted"/>, in that order: late updates first.</param>
    public virtual RoundRecord Describe(
        RoundRecord record, RoundPlan plan, RoundSetting setting, IReadOnlyList<UpdateNote> notes, CloseResult result) => record;

    /// <summary>Why the run ends with this committed round; null if it continues.</summary>
    public virtual (RunEndReason Reason, string Detail)? EndAfter(RoundRecord record) =>
        record.Round.Value < options.RoundsMax ? null
        : (RunEndReason.RoundsDone,
            options.RoundsMax == 1 ? "the one round is committed" : $"all {options.RoundsMax} rounds are committed");
}
