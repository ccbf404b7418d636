using FedActors.Core.Projects;

namespace FedActors.Simulation.Chaos;

/// <summary>The decisions of the people at one site, under the real rules for approvals. They outlast the site's node.</summary>
internal sealed class ModelledSteward(LifecycleCluster cluster, int site)
{
    private readonly List<ProjectDecision> _decisions = [];
    private readonly CodeApprovals<LifecycleFault> _code = new();
    private readonly string _name = LifecycleWorld.SiteName(site);

    /// <summary>Approves or rejects the run, or fixes what kept the site from taking part.</summary>
    public void Decide(ModelledRun run, Acceptance decision, DeclineCause? cause)
    {
        run.OwnStances[site] = new SiteVerdict(_name, decision, cause);
        Reconsider(run);
    }

    public void Decide(Project version, bool approves)
    {
        _decisions.Add(new ProjectDecision($"{version.Digest()}", version, approves));
        Reconsider();
    }

    public void DecideOnCode(LifecycleFault decision)
    {
        if (decision.Kind == LifecycleFaultKind.CodeTrust)
        {
            _code.Trust(PlannedVersion.Name, [.. CodeWorlds.People.Where((_, i) => (decision.Size & (1 << i)) != 0)], decision);
        }
        else
        {
            _code.Decide($"{decision.Size}", decision.Kind == LifecycleFaultKind.CodeApproval, decision);
        }

        Reconsider();
    }

    public void Reconsider() => Array.ForEach(cluster.Runs, Reconsider);

    /// <summary>Returns whether a finished answer leaves the site. The leader may not have heard of a withdrawal yet.</summary>
    public bool Answer(ModelledRun run)
    {
        bool isAnswered = ApprovalOf(run) == ApprovalState.Approved;
        if (run.Planned.Version is { } version)
        {
            cluster.Approvals.OnTask(site, run.Name, version, isAnswered);
        }

        if (isAnswered && run.Planned.Code is { } code)
        {
            isAnswered = Admits(code);
            cluster.Approvals.OnCodeTask(site, run.Name, code, isAnswered);
        }

        if (!isAnswered)
        {
            cluster.Count("AnswerWithheld");
        }

        return isAnswered;
    }

    private bool Admits(PlannedCode code) => _code.Admitting(
        $"{code.Digest}", code.Signer is { } person ? new(PlannedVersion.Name, CodeWorlds.People[person]) : null) is not null;

    private ApprovalState ApprovalOf(ModelledRun run) => run.Planned.Version is not { } version ? ApprovalState.Approved
        : new ProjectApprovals(_decisions).StateOf(cluster.World.Versions[version].Project, PlannedVersion.DateAt(cluster.Now));

    private void Reconsider(ModelledRun run)
    {
        SiteVerdict stance = ApprovalOf(run) switch
        {
            ApprovalState.Approved when run.Planned.Code is { } code && !Admits(code) => _code.LatestOn($"{code.Digest}") is null
                ? new(_name, Acceptance.Waiting) : new(_name, Acceptance.Declined, DeclineCause.Rejected),
            ApprovalState.Approved => run.OwnStances[site],
            ApprovalState.Undecided => new(_name, Acceptance.Waiting),
            _ => new(_name, Acceptance.Declined, DeclineCause.Rejected),
        };
        if (run.Stances[site] != stance && run.Stances[site].Cause != DeclineCause.NotListed)
        {
            run.Stances[site] = stance;
            cluster.Polls.NoteChange();
            cluster.Sites[site].Node.RaiseChange();
        }
    }
}
