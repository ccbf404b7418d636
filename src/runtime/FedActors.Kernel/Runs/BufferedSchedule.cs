namespace FedActors.Core.Runs;

/// <summary>
/// The schedule of an asynchronous run. Each model version starts with no slots, members are invited as they become free, and
/// the version is closed when its buffer is full.
/// </summary>
internal sealed class BufferedSchedule(RunMachine run, VersionOptions versions) : Schedule(run)
{
    public override bool IsBusyUntilAnswered => true;

    private Roster Roster => Run.Roster;

    public override void StartRound(Instant now)
    {
        int free = Roster.Available().Length;
        if (Run.Members.Responsive < Run.MembersMin || (free == 0 && Roster.Busy == 0))
        {
            Run.ReportWaiting(free);
            return;
        }

        Run.Begin(RoundPlanner.PlanVersion(Run.Options, versions, Run.Committed.Next, Run.NextAttempt(), Run.Model, now), now);
        if (Run.Round is { Phase: RoundPhase.Collecting } round)
        {
            OnCollecting(now, round);
        }
    }

    /// <summary>Adds queued updates once the buffer has room, and keeps the configured number of members training.</summary>
    public override void OnCollecting(Instant now, RoundMachine round)
    {
        if (round.HasRoom)
        {
            Run.OfferWaiting(now);
        }

        if (round.Phase != RoundPhase.Collecting)
        {
            return;
        }

        int missing = Run.Options.CohortSize - Roster.Awaited;
        int[] idle = missing > 0 ? Array.FindAll(Roster.Available().ToArray(), client => round.MayInvite(new ClientId(client)))
            : [];
        if (idle.Length > 0)
        {
            // Include the number of members invited so far in the draw number, so that each random draw for the same model
            // version gives a different result.
            Invite(round,
                Run.Cohorts.Draw(Run.Setting, idle, Math.Min(missing, idle.Length), Run.Attempt + round.Plan.Slots.Count), now);
        }
        else if (Roster.Busy == 0)
        {
            Run.StepRound(now, new RoundInput.NobodyLeft());
        }
    }

    /// <summary>
    /// If a newly joined member is already training from the current model version, this method adds the member to the open
    /// round, so that it can continue training after a failover.
    /// </summary>
    public override void OnGreeted(Instant now, ClientId client, Incarnation incarnation, TaskKey? working, bool isNew)
    {
        if (isNew && Run.Round is { Phase: RoundPhase.Collecting } round && working?.Round == round.Plan.Round
            && round.MayInvite(client) && Roster.Available().BinarySearch(client.Value) >= 0)
        {
            Invite(round, [client.Value], now);
        }
    }

    /// <summary>
    /// Called if the buffer is still below its quorum at the deadline. Busy members may never finish, so they no longer count
    /// towards the concurrency limit.
    /// </summary>
    public override void OnDeadline()
    {
        if (Run.Round is { Phase: RoundPhase.Collecting })
        {
            Roster.SetOverdue();
        }
    }

    private void Invite(RoundMachine round, int[] clients, Instant now)
    {
        foreach (int client in clients)
        {
            Run.Assignments.Ask(new ClientId(client), round.Plan.Round, round.Plan.Attempt);
        }

        Run.StepRound(
            now, new RoundInput.Invited([.. clients.Select(client => RoundPlanner.SlotOf(Roster, new ClientId(client)))]));
    }
}
