using FedActors.Core.Projects;

namespace FedActors.Sites.Records;

/// <summary>
/// Approval requests and decisions, stored as files in the node's state directory. The node writes requests and CLI commands
/// append decisions, so the CLI needs no connection to the node and works while the node is stopped. Thread-safe.
/// </summary>
internal sealed class Approvals(string state)
{
    private readonly Lock _gate = new();
    private readonly string _directory = Path.Combine(state, "approvals");
    private readonly FileInfo _decisions = new(Path.Combine(state, "approvals", "decisions.jsonl"));
    private readonly Dictionary<string, Approval> _latest = [];
    private readonly List<Approval> _ofProjects = [];
    private CodeApprovals<Approval> _code = new();

    // The length of the file when it was last read, and the end of its last complete line.
    private (long Length, long Complete) _read;

    public string DecisionsPath => _decisions.FullName;

    private string ConcurrentPath => Path.Combine(_directory, "concurrent");

    private string RequestsPath => Path.Combine(_directory, "requests");

    /// <summary>Returns the requests of all active runs, whether decided or not. The queued run's request comes first.</summary>
    public IReadOnlyList<SiteRequest> Current() =>
        [.. FilesIn(ConcurrentPath).Prepend(CurrentPath("")).Select(Read).OfType<SiteRequest>()];

    /// <summary>Every request that was ever submitted, oldest first.</summary>
    public IReadOnlyList<SiteRequest> Requests() => [.. FilesIn(RequestsPath).Select(Read).OfType<SiteRequest>()];

    /// <summary>Stores a request and makes it the current request of the run queue or of a concurrent run.</summary>
    /// <param name="lane">The name of the concurrent run; empty for the run queue.</param>
    public void Submit(SiteRequest request, string lane = "")
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(request, AgreementJson.Default.SiteRequest);
        DurableFile.CreateDirectory(RequestsPath);
        DurableFile.Replace(Path.Combine(RequestsPath, $"{request.Digest()}.json"), file => file.Write(json));
        DurableFile.CreateDirectory(Path.GetDirectoryName(CurrentPath(lane))!);
        DurableFile.Replace(CurrentPath(lane), file => file.Write(json));
    }

    /// <summary>
    /// Clears the current request of the run queue or of a concurrent run, after the run has ended or been replaced.
    /// </summary>
    public void ClearCurrent(string lane = "") => DurableFile.Discard(CurrentPath(lane));

    /// <summary>Returns the latest decision on a request, or null if there is none.</summary>
    public Approval? DecisionOn(Sha256Digest request)
    {
        using Lock.Scope turn = _gate.EnterScope();
        Refresh();
        return _latest.GetValueOrDefault(request.ToString());
    }

    /// <summary>
    /// Returns the decision that holds for a request; null while it waits. Admitted code needs no decision for each run, and a
    /// refusal of code holds for every run that brings it.
    /// </summary>
    public Approval? DecisionOn(Sha256Digest request, CodeRequest? code)
    {
        using Lock.Scope turn = _gate.EnterScope();
        Approval? own = DecisionOn(request);
        return code is null || own is { Verdict: not Verdict.Approved } ? own
            : _code.Admitting(code.Digest, code.Signer) is { } admitting ? own ?? (code.RunNeedsApproval ? null : admitting)
            : _code.LatestOn(code.Digest);
    }

    /// <summary>Returns the decisions by which researchers are trusted with code.</summary>
    public IReadOnlyList<Approval> Trusts()
    {
        using Lock.Scope turn = _gate.EnterScope();
        Refresh();
        return [.. _code.Trusts];
    }

    /// <summary>Returns the digests of the code that a person has approved and not withdrawn, newest first.</summary>
    public string[] ApprovedCode() => [.. Decisions().Reverse().DistinctBy(decision => decision.Code)
        .Where(decision => decision.Verdict == Verdict.Approved).Select(decision => decision.Code).OfType<string>()];

    /// <summary>Returns the decisions on all versions of a project, oldest first.</summary>
    public IReadOnlyList<Approval> OnProject(string name)
    {
        using Lock.Scope turn = _gate.EnterScope();
        Refresh();
        return _ofProjects.FindAll(decision => decision.Project == name);
    }

    /// <summary>All decisions, oldest first.</summary>
    public IReadOnlyList<Approval> Decisions() =>
        [.. JsonLines.Read(_decisions.FullName, SiteJson.Default.Approval).OfType<Approval>()];

    /// <summary>
    /// Durably records a decision. It supersedes earlier decisions on the same request, which remain in the file.
    /// </summary>
    /// <param name="by">The person who made the decision.</param>
    /// <param name="reason">The reason for the decision. It is never sent to the seed nodes.</param>
    /// <param name="at">The time of the decision; null for the time of writing, when it takes effect.</param>
    /// <param name="namesCode">Whether the person named the code. Otherwise, a rejection spares admitted code.</param>
    public Approval Decide(
        SiteRequest request, Verdict verdict, string by, string? reason, DateTimeOffset? at = null, bool namesCode = false) =>
        Append(new(default, $"{request.Digest()}", request.Description.Run, verdict, by)
        {
            Reason = reason,
            Code = verdict == Verdict.Rejected && !namesCode && IsAdmitted(request.Code) ? null : request.Code?.Digest,
        }, at);

    /// <summary>Approves code that no run has brought yet.</summary>
    public void Approve(Sha256Digest code, string run, string by, string reason) =>
        Append(new(default, $"{code}", run, Verdict.Approved, by) { Reason = reason, Code = $"{code}" }, null);

    /// <summary>Replaces the people of a project whose signed code needs no review.</summary>
    public Approval Trust(string project, IReadOnlyList<ProjectMember> people, string by, string? reason) => Append(
        new(default, "", project, people is [] ? Verdict.Withdrawn : Verdict.Approved, by) { Reason = reason, Trusted = people },
        null);

    /// <inheritdoc cref="Decide(SiteRequest, Verdict, string, string?, DateTimeOffset?, bool)"/>
    public Approval Decide(Project project, Verdict verdict, string by, string? reason, DateTimeOffset? at = null) =>
        Append(new(default, $"{project.Digest()}", project.Name, verdict, by) { Reason = reason, Project = project.Name }, at);

    /// <summary>Records whether results with and without this site may be computed.</summary>
    public Approval DecideConsent(string site, bool consents, string by, string? reason) =>
        DecideChange(new SiteChange(site), consents ? Verdict.Approved : Verdict.Rejected, by, reason);

    /// <summary>Records a decision on a change of sites.</summary>
    public Approval DecideChange(SiteChange change, Verdict verdict, string by, string? reason) =>
        Append(new(default, $"{change.Digest()}", "", verdict, by) { Reason = reason, Change = change }, null);

    /// <summary>Returns the latest decision on each change of sites, oldest first.</summary>
    public Approval[] ListChanges()
    {
        using Lock.Scope turn = _gate.EnterScope();
        Refresh();
        return [.. _latest.Values.Where(decision => decision.Change is not null).OrderBy(decision => decision.Time)];
    }

    /// <inheritdoc cref="SiteStatement.Consents"/>
    public bool? FindConsent() => Array.Find(ListChanges(), decision => decision.Change!.RemovedKey is null) is { } own
        ? own.Verdict == Verdict.Approved : null;

    /// <summary>Returns the key digests of the revoked sites whose removal is approved.</summary>
    public string[] ListRemovals() => [.. ListChanges().Where(decision => decision.Verdict == Verdict.Approved)
        .Select(decision => decision.Change!.RemovedKey).OfType<string>()];

    private bool IsAdmitted(CodeRequest? code)
    {
        using Lock.Scope turn = _gate.EnterScope();
        Refresh();
        return code is not null && _code.Admitting(code.Digest, code.Signer) is not null;
    }

    private Approval Append(Approval decision, DateTimeOffset? at)
    {
        DurableFile.CreateDirectory(_directory);
        using FileStream turn = LockFile.Take(Path.Combine(_directory, "lock"), FileAccess.ReadWrite, TimeSpan.FromSeconds(2));
        using FileStream file = JsonLines.OpenForAppend(_decisions.FullName);
        Sha256Digest head = HashChain.HeadOf(_decisions.FullName);
        byte[] LineOf(Approval each) =>
            HashChain.LineAfter(head, JsonSerializer.SerializeToUtf8Bytes(each, SiteJson.Default.Approval));

        // Warm up the serialiser before taking the timestamp. The first call is so slow that the node could take part in
        // several rounds between the timestamp and the write.
        LineOf(decision);
        decision = decision with { Time = at ?? DateTimeOffset.UtcNow };
        file.Write(LineOf(decision));
        file.Flush(flushToDisk: true);
        return decision;
    }

    private void Refresh()
    {
        _decisions.Refresh();
        long length = _decisions.Exists ? _decisions.Length : 0;
        if (length < _read.Length)
        {
            _latest.Clear();
            _ofProjects.Clear();
            _code = new();
            _read = default;
        }

        if (length > _read.Length)
        {
            ReadUpTo(length);
        }
    }

    /// <summary>Reads only the new decisions, so that a decision costs the same however many came before.</summary>
    private void ReadUpTo(long length)
    {
        using var file = new FileStream(_decisions.FullName, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        byte[] added = new byte[length - _read.Complete];
        file.Position = _read.Complete;
        file.ReadExactly(added);
        foreach (string line in Encoding.UTF8.GetString(added).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (JsonLines.Parse(line, SiteJson.Default.Approval) is { Request: not null } decision)
            {
                _latest[decision.Request] = decision;
                _ofProjects.AddRange(decision.Project is null ? [] : [decision]);
                if (decision.Code is { } code)
                {
                    _code.Decide(code, decision.Verdict == Verdict.Approved, decision);
                }
                else if (decision.Trusted is { } people)
                {
                    _code.Trust(decision.Run, people, decision);
                }
            }
        }

        _read = (length, _read.Complete + Array.LastIndexOf(added, (byte)'\n') + 1);
    }

    private string CurrentPath(string lane) => lane.Length == 0 ? Path.Combine(_directory, "current.json")
        : Path.Combine(ConcurrentPath, $"{Sha256Digest.Of(Encoding.UTF8.GetBytes(lane))}.json");

    private static string[] FilesIn(string directory) =>
        Directory.Exists(directory) ? [.. Directory.GetFiles(directory, "*.json").OrderBy(File.GetLastWriteTimeUtc)] : [];

    /// <summary>A request's digest is computed from its content, so an edited file matches no approval.</summary>
    private static SiteRequest? Read(string path)
    {
        try
        {
            return JsonSerializer.Deserialize(DurableFile.ReadAllBytes(path), AgreementJson.Default.SiteRequest);
        }
        catch (IOException error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (JsonException error)
        {
            throw new MalformedInputException(path, $"the request cannot be read: {error.Message.TrimEnd('.')}. Delete the file and restart the node.");
        }
    }
}

/// <summary>A person's decision on a request.</summary>
/// <param name="Request">The digest of the <see cref="SiteRequest"/>.</param>
internal sealed record Approval(DateTimeOffset Time, string Request, string Run, Verdict Verdict, string By)
{
    public string? Reason { get; init; }

    /// <summary>The project that the decision concerns. In a decision on a whole project, the run is its name too.</summary>
    public string? Project { get; init; }

    /// <summary>The digest of the code on which this is also a decision.</summary>
    public string? Code { get; init; }

    /// <summary>In a decision on trust, the people whose code needs no review. The run is then their project's name.</summary>
    public IReadOnlyList<ProjectMember>? Trusted { get; init; }

    /// <summary>The change of sites that the decision concerns. The run is then empty.</summary>
    public SiteChange? Change { get; init; }
}

internal enum Verdict { Approved, Rejected, Withdrawn }
