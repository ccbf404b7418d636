namespace FedActors.Core.Rounds;

/// <summary>
/// Turns an attempt into one version of an asynchronous run. Clients are invited as they become free. Every update fills the
/// buffer, whichever version it started from. Clients that are still training when it is full continue.
/// </summary>
internal sealed class UpdateBuffer(RoundMachine round, TimeSpan deadline)
{
    /// <summary>The number of updates in the sum, including those trained from earlier versions.</summary>
    public int Counted => round.Slots.CountedSlots + round.Carried.CountedUpdates;

    public bool IsFull => Counted >= round.Plan.UploadsWanted;

    public bool HasQuorum => Counted >= round.Plan.UploadsMin;

    /// <summary>Whether another update fits, counting those that are being added.</summary>
    public bool HasRoom => Counted + round.Folding < round.Plan.UploadsWanted;

    public void Invite(IReadOnlyList<PlannedSlot> invited)
    {
        Invariant.Require(round.Phase == RoundPhase.Collecting);
        int first = round.Plan.Slots.Count;
        round.Plan = round.Plan with { Slots = [.. round.Plan.Slots, .. invited] };
        round.Slots.Extend(round.Plan);
        round.Report(new RunEvent.ClientsInvited(round.Plan, first));
        for (int slot = first; slot < round.Plan.Slots.Count; slot++)
        {
            round.Ask(slot);
        }
    }

    /// <summary>
    /// Closes a buffer that no client can fill. It fails if it is below the quorum, and stays open if no client was invited
    /// yet.
    /// </summary>
    public void OnNobodyLeft()
    {
        if (round.Phase == RoundPhase.Collecting && round.Folding == 0 && (Counted > 0 || round.Plan.Slots.Count > 0))
        {
            round.StopTaking();
        }
    }

    /// <summary>
    /// Restarts the deadline if the buffer is below its quorum, because the deadline applies to the buffer and not to any
    /// client. Returns whether it did.
    /// </summary>
    public bool ExtendDeadline()
    {
        if (HasQuorum)
        {
            return false;
        }

        round.Plan = round.Plan with { Deadline = round.Slots.Now + deadline };
        round.Emit(new RoundEffect.SetTimer(RunTimer.Deadline, deadline));
        return true;
    }
}
