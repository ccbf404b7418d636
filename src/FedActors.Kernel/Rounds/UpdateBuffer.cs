namespace FedActors.Core.Rounds;

/// <summary>
/// Turns an attempt into one version of an asynchronous run. Clients are invited as they become free. Every update fills the
/// buffer, whichever version it started from, and clients that still train when it is full are not disturbed.
/// </summary>
internal sealed class UpdateBuffer(RoundMachine round, TimeSpan deadline)
{
    /// <summary>The updates in the sum, those made for earlier versions included.</summary>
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

    /// <summary>A buffer that nobody can fill closes as it is. Below the quorum it fails, unless nobody was asked yet.</summary>
    public void OnNobodyLeft()
    {
        if (round.Phase == RoundPhase.Collecting && round.Folding == 0 && (Counted > 0 || round.Plan.Slots.Count > 0))
        {
            round.StopTaking();
        }
    }

    /// <summary>The deadline is the buffer's and no client's, so below the quorum it starts again. True if it did.</summary>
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
