namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks that a site answers a project's run if and only if an approval is in force. It follows the world's faults, and uses
/// none of the code with which sites decide.
/// </summary>
internal sealed class ApprovalChecker(LifecycleCluster cluster)
{
    private readonly Dictionary<int, int> _lastApproved = [];
    private readonly HashSet<(int Site, int Version)> _withdrawn = [];
    private readonly List<LifecycleFault> _onCode = [];

    public void OnCodeDecision(LifecycleFault decision) => _onCode.Add(decision);

    /// <summary>Checks that a task runs if and only if the site has admitted its digest.</summary>
    public void OnCodeTask(int site, string run, PlannedCode code, bool runs)
    {
        LifecycleFault? trust = _onCode.FindLast(each => each.Site == site && each.Kind == LifecycleFaultKind.CodeTrust);
        LifecycleFault? own =
            _onCode.FindLast(each => each.Site == site && each.Kind != LifecycleFaultKind.CodeTrust && each.Size == code.Digest);
        bool isAdmitted = own is null ? ((trust?.Size >> code.Signer) & 1) == 1 : own.Kind == LifecycleFaultKind.CodeApproval;
        cluster.Checker.Require("code-is-admitted", isAdmitted || !runs,
            $"site{site} ran code of {run} that it has not admitted");
        cluster.Checker.Require("approval-suffices", runs || !isAdmitted, $"site{site} refused the admitted code of {run}");
        cluster.Count(!runs ? "CodeRefused" : own is null ? "TrustedCodeRan" : "ApprovedCodeRan");
    }

    public void OnDecision(int site, int version, bool approves)
    {
        if (approves)
        {
            _lastApproved[site] = version;
            _withdrawn.Remove((site, version));
        }
        else
        {
            _withdrawn.Add((site, version));
        }
    }

    public void OnTask(int site, string run, int version, bool isAnswered)
    {
        PlannedVersion asked = cluster.World.Versions[version];
        bool isInForce = _lastApproved.TryGetValue(site, out int last) && cluster.World.Versions[last] is var approved
            && !_withdrawn.Contains((site, last)) && !_withdrawn.Contains((site, version))
            && (asked.Columns & ~approved.Columns) == 0 && asked.EndSeconds <= approved.EndSeconds
            && cluster.Now.Microseconds < asked.EndSeconds * 1_000_000L;
        cluster.Checker.Require("answer-is-approved", isInForce || !isAnswered,
            $"site{site} answered {run} outside an approval in force");
        cluster.Checker.Require("approval-suffices", isAnswered || !isInForce,
            $"site{site} withheld its answer to {run} although an approval is in force");
    }
}
