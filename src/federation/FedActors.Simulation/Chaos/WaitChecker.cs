namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks a run long after the faults have healed. It must have ended, or name a party that really keeps it waiting. The
/// stored record is compared with the facts at the sites, and not with what the leader believes.
/// </summary>
internal sealed class WaitChecker(LifecycleCluster cluster, ModelledRun run)
{
    private readonly SiteLink[] _eligible =
        Array.FindAll(cluster.Sites, site => run.Required.Count == 0 || run.Required.Contains(site.Name));

    private readonly ModelledLane? _lane = cluster.Leader?.LaneOf(run.Name);

    public void Check()
    {
        Require("run-ends-or-waits", run.Record.State switch
        {
            LifecycleState.Ended => run.IsArchived,
            LifecycleState.Paused => run.Wish == RunWish.Pause,
            LifecycleState.Waiting => run.Wish == RunWish.Run && run.Plan.WaitMax is null,
            _ => false,
        }, "it should have ended, or wait for somebody");
        if (run.Record.State is not LifecycleState.Waiting wait)
        {
            return;
        }

        // The only run that may keep another waiting is one that has begun to spend their common privacy budget.
        ModelledRun[] spenders = Array.FindAll(cluster.Runs, other => other != run && other.Plan.Population == run.Plan.Population
            && other is { Plan.Population: not null, HasBegunRounds: true, Record.End: null });
        int left = _eligible.Count(site => !IsLost(site)), willing = _eligible.Count(IsWilling);
        bool canProceed = willing >= run.Quorum && willing >= (run.AwaitsAll ? left : run.Required.Count);
        bool isHopeless = left < _eligible.Length
            && (run.Required.Count > 0 || (left < run.Quorum && run.Quorum <= run.Record.SitesAtSubmission));
        Require("no-run-blocks-another", !canProceed || spenders.Length > 0, "its sites are willing");
        Require("wait-is-truthful", !isHopeless || spenders.Length > 0, "it can no longer get its sites");
        Require("wait-is-truthful", wait.For switch
        {
            WaitReason.PrivacyBudget => spenders.Any(other => wait.Parties.SequenceEqual([other.Name])),
            WaitReason.Approval => Names(wait, site => site.IsOnline && run.Stances[site.Index].Decision == Acceptance.Waiting),
            WaitReason.Sites => Names(wait, site => !IsWilling(site) && !IsLost(site)),
            WaitReason.Newcomers => left < run.Quorum && run.Required.Count == 0,
            _ => _eligible.Length < run.Quorum,
        }, "that is not what keeps it waiting");
    }

    private bool Names(LifecycleState.Waiting wait, Func<SiteLink, bool> isAtFault) =>
        wait.Parties.Count > 0 && wait.Parties.All(party => _eligible.Any(site => site.Name == party && isAtFault(site)));

    private bool IsWilling(SiteLink site) => site.IsOnline && run.Stances[site.Index].Decision == Acceptance.Accepted;

    // A site can refuse a run only if it has been offered the run.
    private bool IsLost(SiteLink site) => site.IsRevoked
        || (site.IsOnline ? _lane is not null && run.Stances[site.Index].IsFinal : _lane?.VerdictOf(site)?.IsFinal == true);

    private void Require(string invariant, bool holds, string but) =>
        cluster.Checker.Require(invariant, holds, $"{LifecycleChecker.Text(run.Record)}, but {but}");
}
