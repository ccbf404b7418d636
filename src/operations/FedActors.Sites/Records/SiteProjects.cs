using FedActors.Core.Projects;

namespace FedActors.Sites.Records;

/// <summary>The versions of projects that a site has been offered, and which of them its approvals cover. Thread-safe.</summary>
internal sealed class SiteProjects(string state, Approvals approvals)
{
    private readonly string _directory = Path.Combine(state, "approvals", "projects");
    private readonly ConcurrentDictionary<string, Project> _read = new();
    private readonly ConditionalWeakTable<Project, Approval> _approved = [];

    /// <summary>Shows a version to the steward.</summary>
    public void Offer(Project project)
    {
        if (Find($"{project.Digest()}") is null)
        {
            // The node and the steward's commands may receive the same version at once.
            DurableFile.CreateDirectory(_directory);
            using FileStream turn = LockFile.Take(Path.Combine(_directory, "lock"), FileAccess.Read, TimeSpan.FromSeconds(2));
            DurableFile.Replace(PathOf($"{project.Digest()}"), project.ToJson());
        }
    }

    /// <summary>Returns the version of a project whose approval is in force, or null.</summary>
    public Project? Approved(string name) => ApprovalsOf(approvals.OnProject(name)).InForce?.Version;

    public bool HasDecided(string name) => approvals.OnProject(name).Count > 0;

    /// <summary>Returns null while the steward has not decided.</summary>
    public Verdict? VerdictOn(Project project, DateTimeOffset now)
    {
        // A node asks before every message, so the verdict is derived again only after a new decision.
        IReadOnlyList<Approval> decisions = approvals.OnProject(project.Name);
        Approval? latest = decisions is [.., var last] ? last : null;
        if (!_approved.TryGetValue(project, out Approval? known) || !ReferenceEquals(known, latest) || project.HasEnded(now))
        {
            if (Derive(project, decisions, now) is not Verdict.Approved and var other)
            {
                return other;
            }

            _approved.AddOrUpdate(project, latest!);
        }

        return Verdict.Approved;
    }

    private Verdict? Derive(Project project, IReadOnlyList<Approval> decisions, DateTimeOffset now)
    {
        return ApprovalsOf(decisions).StateOf(project, now) switch
        {
            ApprovalState.Approved => Verdict.Approved,
            ApprovalState.Refused => decisions.Last(decision => decision.Request == $"{project.Digest()}").Verdict,
            ApprovalState.Lapsed => Verdict.Withdrawn,
            _ => null,
        };
    }

    /// <summary>Whether the project's runs would wait for the steward.</summary>
    public bool NeedsDecision(Project project, DateTimeOffset now) => !project.IsOptional && VerdictOn(project, now) is null;

    /// <summary>Returns all versions, oldest first. An approval that a later decision has replaced counts as withdrawn.</summary>
    public IReadOnlyList<RequestStatus> Requests()
    {
        Project[] all = !Directory.Exists(_directory) ? [] : [.. Directory.GetFiles(_directory, "*.json")
            .OrderBy(File.GetLastWriteTimeUtc).Select(path => Find(Path.GetFileNameWithoutExtension(path))).OfType<Project>()];
        return [.. all.Select(project =>
        {
            (string digest, IReadOnlyList<Approval> decisions) = ($"{project.Digest()}", approvals.OnProject(project.Name));
            Approval? own = decisions.LastOrDefault(decision => decision.Request == digest);
            own = own?.Verdict != Verdict.Approved || digest == ApprovalsOf(decisions).InForce?.Digest ? own
                : own with { Verdict = Verdict.Withdrawn, Reason = "replaced by another version" };
            return new RequestStatus(null, digest, own is null && project == all.Last(each => each.Name == project.Name), own)
            {
                Project = project,
            };
        })];
    }

    private ProjectApprovals ApprovalsOf(IEnumerable<Approval> decisions) => new(
        [.. decisions.Select(each => new ProjectDecision(each.Request, Find(each.Request), each.Verdict == Verdict.Approved))]);

    private string PathOf(string digest) => Path.Combine(_directory, $"{digest}.json");

    /// <summary>An edited or damaged file has another digest, and so matches no approval.</summary>
    private Project? Find(string digest) => _read.GetValueOrDefault(digest)
        ?? (File.Exists(PathOf(digest)) && DurableFile.ReadAllBytes(PathOf(digest)) is var json
            && $"{Sha256Digest.Of(json)}" == digest
            ? _read[digest] = Project.FromJson(Encoding.UTF8.GetString(json)) : null);
}
