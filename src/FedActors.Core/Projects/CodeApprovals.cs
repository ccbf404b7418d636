namespace FedActors.Core.Projects;

/// <summary>What a steward's decisions on code permit. Only the latest decision on a digest or a project counts.</summary>
/// <typeparam name="TDecision">The site's record of a decision.</typeparam>
internal sealed class CodeApprovals<TDecision>
    where TDecision : class
{
    private readonly Dictionary<string, (bool Approves, TDecision Decision)> _code = [];
    private readonly Dictionary<string, (IReadOnlyList<ProjectMember> People, TDecision Decision)> _trust = [];

    /// <summary>The decisions by which somebody is trusted.</summary>
    public IEnumerable<TDecision> Trusts => _trust.Values.Where(each => each.People.Count > 0).Select(each => each.Decision);

    public void Decide(string digest, bool approves, TDecision decision) => _code[digest] = (approves, decision);

    /// <param name="people">Everybody in the project who is trusted from now on.</param>
    public void Trust(string project, IReadOnlyList<ProjectMember> people, TDecision decision) =>
        _trust[project] = (people, decision);

    public TDecision? LatestOn(string digest) => _code.GetValueOrDefault(digest).Decision;

    /// <summary>Returns the decision that lets the code run, or null. A decision on the digest overrules trust.</summary>
    /// <param name="signer">Null unless the site has verified the run's signature and approved its project.</param>
    public TDecision? Admitting(string digest, CodeSigner? signer)
    {
        bool isDecided = _code.TryGetValue(digest, out (bool Approves, TDecision Decision) own);
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.TrustOverrulesWithdrawal) isDecided &= own.Approves;
        if (PlantedBugs.Selected == PlantedBug.TrustGoesByName && signer is not null)
            signer = signer with { Person = _trust.GetValueOrDefault(signer.Project).People?
                .FirstOrDefault(each => each.Name == signer.Person.Name) ?? signer.Person };
#endif
        return isDecided ? (own.Approves ? own.Decision : null)
            : signer is not null && _trust.TryGetValue(signer.Project, out var trust) && trust.People.Contains(signer.Person)
                ? trust.Decision : null;
    }
}

/// <summary>Who has signed a run that brings code, and for which project.</summary>
internal sealed record CodeSigner(string Project, ProjectMember Person);
