using FedActors.Core.Projects;

namespace FedActors.Network.Server;

/// <summary>Decides who may do what, for routes, lists and blobs alike. docs/reference/http-api.md has the table.</summary>
internal static class Permissions
{
    /// <param name="subject">The run or project; null to ask whether the role may do this to anything at all.</param>
    public static bool Allows(PeerRole role, string name, Operation operation, Subject? subject = null) =>
        (role, operation) switch
        {
            (_, Operation.Connect) => true,
            (_, Operation.TakePart) => role == PeerRole.Node,
            (_, Operation.StandBy) => role == PeerRole.Seed,
            (_, Operation.JoinCluster) => role is PeerRole.Seed or PeerRole.Node,
            (PeerRole.Operator or PeerRole.Seed, _) => true,
            (PeerRole.Auditor, _) => Reads(operation) || operation == Operation.Audit,
            (PeerRole.Researcher, _) => AllowsResearcher(name, operation, subject),
            (PeerRole.Node, _) => AllowsSite(name, operation, subject),
            _ => false,
        };

    public static bool May(this PeerIdentity who, Operation operation, Subject? subject = null) =>
        Allows(who.Role, who.Name, operation, subject);

    public static IEnumerable<PeerRole> RolesFor(Operation operation) =>
        Enum.GetValues<PeerRole>().Where(role => Allows(role, "", operation));

    private static bool Reads(Operation operation) =>
        operation is Operation.SeeProject or Operation.Watch or Operation.Read or Operation.FetchModel or Operation.FetchResult;

    // A researcher who has left a project also loses the runs that they started in it.
    private static bool AllowsResearcher(string name, Operation operation, Subject? subject) =>
        (Reads(operation) || operation is Operation.Start or Operation.Control)
        && (subject is null || ((subject.HasProject ? subject.Project?.HasMember(name) == true : subject.Owner == name)
            && (operation != Operation.Control || subject.Owner == name)));

    private static bool AllowsSite(string name, Operation operation, Subject? subject) => (operation, subject) switch
    {
        (Operation.Report, _) => true,
        (not (Operation.SeeProject or Operation.Watch or Operation.FetchModel or Operation.FetchResult), _) => false,
        (_, null) => true,
        (Operation.SeeProject, _) => subject.Project?.HasSite(name) == true,
        (_, { IsBinding: true }) =>
            subject.Project is { } project && project.HasSite(name) && (subject.HasAccepted || project.SharesResults),
        _ => operation == Operation.Watch || (operation == Operation.FetchModel && !subject.IsExcluded),
    };
}

internal enum Operation
{
    /// <summary>Use a route that shows each caller only what other operations allow.</summary>
    Connect,
    TakePart,
    Report,
    StandBy,
    JoinCluster,
    SeeProject,

    /// <summary>Follow a run's progress in the dashboard.</summary>
    Watch,
    Read,
    FetchModel,
    FetchResult,
    Start,
    Control,

    /// <summary>Read what spans all projects: the audit log, metrics, alarms and log lines.</summary>
    Audit,
    Administer,
}

/// <summary>The facts about a run or project that access depends on. An absent run has neither project nor owner.</summary>
/// <param name="Project">Null if there is none, or if the store lacks the project that the run names.</param>
internal sealed record Subject(bool HasProject = false, Project? Project = null, string? Owner = null)
{
    /// <summary>Whether the asking site has accepted the run.</summary>
    public bool HasAccepted { get; init; }

    /// <summary>Whether the asking site has declined the run, or its approval is pending.</summary>
    public bool IsExcluded { get; init; }

    public bool IsBinding => HasProject && Project is not { IsOptional: true };
}
