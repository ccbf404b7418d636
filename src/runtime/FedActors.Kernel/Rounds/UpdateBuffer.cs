namespace FedActors.Core.Rounds;

/// <summary>
/// Collects the updates for one model version of an asynchronous run. Clients are invited as they become free. Every update
/// counts towards the buffer size, whichever version it was trained from. Clients that are still training when the buffer is
/// full continue to train.
/// </summary>
internal sealed class UpdateBuffer(RoundMachine round, TimeSpan deadline)
{
    /// <summary>The number of updates in the sum, including those trained from earlier versions.</summary>
    public int Counted => round.Slots.CountedSlots + round.Carried.CountedUpdates;

    public bool IsFull => Counted >= round.Plan.UploadsWanted;

    public bool HasQuorum => Counted >= round.Plan.UploadsMin;

    /// <summary>
    /// Whether the buffer has room for another update. Updates that are still being added count as occupying the buffer.
    /// </summary>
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
    /// Closes the buffer when no more updates can arrive, unless no client has been invited yet. The attempt fails if the
    /// closed buffer holds fewer updates than the quorum.
    /// </summary>
    public void OnNobodyLeft()
    {
        if (round.Phase == RoundPhase.Collecting && round.Folding == 0 && (Counted > 0 || round.Plan.Slots.Count > 0))
        {
            round.StopTaking();
        }
    }

    /// <summary>
    /// Restarts the deadline if the buffer holds fewer updates than the quorum. In an asynchronous run, the deadline limits the
    /// wait for a full buffer, not any client's task. Returns true if the deadline was restarted.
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
