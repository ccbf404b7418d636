using FedActors.Core.Projects;

namespace FedActors.Sites.Records;

/// <summary>
/// Gives a site's staff access to the site's requests, decisions and log. No running node, seed node or data set is required.
/// </summary>
/// <param name="state">The node's state directory.</param>
/// <param name="modes">The approval mode of each data set that the node offers.</param>
internal sealed class SiteRecords(
    string state, IEnumerable<(string DataSet, ApprovalMode Mode)> modes, Func<NodeOptions> readNode)
{
    private readonly HashSet<string> _manual = new(
        modes.Where(set => set.Mode == ApprovalMode.Manual).Select(set => set.DataSet), StringComparer.OrdinalIgnoreCase);

    private readonly Approvals _approvals = new(state);

    public string State => state;

    public ModelFolders Models { get; } = new(state);

    public SiteProjects Projects => field ??= new(state, _approvals);

    /// <summary>Reads and validates all of the node's settings.</summary>
    public NodeOptions ReadNode() => readNode();

    /// <inheritdoc cref="Approvals.Trusts"/>
    public IReadOnlyList<Approval> Trusts() => _approvals.Trusts();

    /// <inheritdoc cref="Approvals.Trust"/>
    public Approval Trust(string project, IReadOnlyList<ProjectMember> people, string by, string? reason) =>
        _approvals.Trust(project, people, by, reason);

    /// <inheritdoc cref="Approvals.Approve"/>
    public void Approve(CodeArchive code, string run, string by, string reason)
    {
        new CodeCache(state).Add(code, [], _approvals.ApprovedCode());
        _approvals.Approve(code.Digest, run, by, reason);
    }

    /// <summary>
    /// Compares code with the last version that a person has approved, preferring one that starts the same file. Code that ran
    /// on trust is no such version, because nobody has read it. Returns null if the site no longer has the code.
    /// </summary>
    public CodeDifference? Review(string digest, bool isWhole = false)
    {
        var cache = new CodeCache(state);
        if (cache.Find(digest) is not { } code)
        {
            return null;
        }

        string[] approved = isWhole ? [] : _approvals.ApprovedCode();
        IEnumerable<CodeArchive> earlier = approved.Skip(Array.IndexOf(approved, digest) + 1).Select(cache.Find)
            .OfType<CodeArchive>().Where(other => other.Entry.Kind == code.Entry.Kind);
        return new(code, earlier.FirstOrDefault(other => other.Entry.File == code.Entry.File) ?? earlier.FirstOrDefault());
    }

    /// <summary>Returns the results that were kept at the site, oldest first.</summary>
    public IReadOnlyList<SiteResult> Results() =>
    [
        .. new SiteResults(state).All().Concat(Models.List().Select(folder => folder.FindResult()).OfType<SiteResult>())
            .OrderBy(each => each.Time),
    ];

    public static SiteRecords Of(NodeOptions node) => new(
        node.State,
        [(SiteRequest.DefaultDataSet, node.Rules.Approval), .. node.DataSets.Select(set => (set.Name, set.Rules.Approval))],
        () => node);

    /// <summary>
    /// Reads only the directories and the approval modes from a node's configuration. Other settings are not validated.
    /// </summary>
    public static SiteRecords Read(string file, IReadOnlyList<string> settings)
    {
        ConfigSection root = ConfigurationLoader.LoadPart(file, settings), node = root.Section("node");
        if (!root.HasValue("node"))
        {
            throw root.Error("node", "this section is missing. Specify a node's configuration file, such as the node.conf in "
                + "its kit.");
        }

        ApprovalMode usual = node.Choice("policy.approval", ApprovalMode.Automatic);
        IEnumerable<(string, ApprovalMode)> named = DataSetSettings.NamesIn(node)
            .Select(name => (name, node.Section("data-sets").Section(name).Choice("policy.approval", usual)));
        string directory =
            ConfigurationLoader.Resolved(node, "state", HostSettings.Place.Read(node, "state", NodeSettings.Defaults.State));
        FileOwner.RequireOwnState(directory, HostSettings.Place.Read(node, "kit", NodeSettings.Defaults.Kit));
        return new SiteRecords(directory, [(SiteRequest.DefaultDataSet, usual), .. named],
            () => TabularSettings.Reader.ReadNode(ConfigurationLoader.Load(file, settings), hasTrainer: true));
    }

    /// <summary>Whether the node has ever run with this state directory.</summary>
    /// <exception cref="MalformedInputException">
    /// The current user cannot read the directory. Without this error, the records would appear empty.
    /// </exception>
    public bool Exists()
    {
        try
        {
            _ = Directory.EnumerateFileSystemEntries(state).Any();
            return true;
        }
        catch (DirectoryNotFoundException)
        {
            return false;
        }
        catch (UnauthorizedAccessException)
        {
            throw new MalformedInputException(
                state, "this user does not have permission to read the node's state directory. Run the command as the node's "
                    + "user.");
        }
    }

    /// <summary>Returns the reason why approval decisions on a data set have no effect, or null if they take effect.</summary>
    /// <param name="dataSet">The name of the data set; null for any of the node's data sets.</param>
    public string? NoEffect(string? dataSet = null)
    {
        if (dataSet is null ? _manual.Count > 0 : _manual.Contains(dataSet))
        {
            return null;
        }

        string section = dataSet is null or SiteRequest.DefaultDataSet ? "node" : $"node.data-sets.{dataSet}";
        return $"{section}.policy.approval is not \"manual\" on this node, so decisions on single runs have no effect; "
            + $"those on projects and code do. To approve each run, set {section}.policy.approval = manual.";
    }

    /// <summary>
    /// Returns the reason why decisions on the given requests have no effect, or null if they take effect. Only current
    /// requests are considered.
    /// </summary>
    public string? NoEffect(IEnumerable<RequestStatus> requests) => requests.Where(request => request.IsCurrent).DefaultIfEmpty()
        .Select(request => request is null ? NoEffect() : NoEffectOf(request)).FirstOrDefault(why => why is not null);

    /// <summary>Decisions on projects, code and close questions take effect in any approval mode.</summary>
    public string? NoEffectOf(RequestStatus status) =>
        status.Request is { CloseTo: null, Code: null } run ? NoEffect(run.DataSet) : null;

    /// <summary>Every request with the latest decision on it, oldest first.</summary>
    public IReadOnlyList<RequestStatus> Requests()
    {
        (SiteRequest Request, string Digest)[] current = [.. _approvals.Current().Select(WithDigest)];
        RequestStatus[] all =
        [
            .. Projects.Requests(),
            .. _approvals.Requests().Select(WithDigest).ExceptBy(current.Select(each => each.Digest), each => each.Digest)
                .Select(each => Status(each.Request, each.Digest, isCurrent: false)),
            .. current.Select(each => Status(each.Request, each.Digest, isCurrent: true)),
        ];
        return [.. all.Select(status => status.Decision is not null ? status : status with { Earlier = LastDecided(status) })];

        static (SiteRequest Request, string Digest) WithDigest(SiteRequest request) => (request, request.Digest().ToString());

        RequestStatus Status(SiteRequest request, string digest, bool isCurrent) =>
            new(request, digest, isCurrent, _approvals.DecisionOn(Sha256Digest.Parse(digest), request.Code));

        RequestStatus? LastDecided(RequestStatus status) =>
            all.Where(other => other.Decision is not null && (other.Kind, other.Run) == (status.Kind, status.Run))
                .MaxBy(other => other.Decision!.Time);
    }

    /// <summary>Stores a version of a project, so that the steward can decide on it.</summary>
    public RequestStatus Offer(Project project)
    {
        Projects.Offer(project);
        return Requests().Single(status => status.Digest == $"{project.Digest()}");
    }

    /// <summary>Records a person's decision, unless <see cref="RequestStatus.Allows"/> forbids it.</summary>
    public RequestStatus Decide(
        RequestStatus status, Verdict verdict, string by, string? reason, DateTimeOffset? at = null, bool namesCode = false)
    {
        Invariant.Require(status.Allows(verdict), "only an approval can be withdrawn");
        reason = string.IsNullOrWhiteSpace(reason) ? null : reason.Trim();
        return status with
        {
            Decision = status.Request is { } run ? _approvals.Decide(run, verdict, by.Trim(), reason, at, namesCode)
                : _approvals.Decide(status.Project!, verdict, by.Trim(), reason, at),
        };
    }
}
