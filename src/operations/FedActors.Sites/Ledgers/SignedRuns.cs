namespace FedActors.Sites.Ledgers;

/// <summary>Records the signed requests that a site has accepted, so that none starts a second run. Thread-safe.</summary>
internal sealed class SignedRuns(string state)
{
    private readonly Lock _gate = new();
    private readonly string _path = Path.Combine(state, "signed-runs.jsonl");

    private List<SignedRun> All => field ??= [.. JsonLines.Read(_path, RowHistoryJson.Default.SignedRun).OfType<SignedRun>()];

    /// <summary>Returns why the request cannot start or continue this run, or null.</summary>
    public string? Refusal(SignedRequest request, RunDescription run, DateTimeOffset now)
    {
        List<SignedRun> uses = UsesOf(request.Digest());
        bool HasSameSites(SignedRun use) => (use.Sites ?? []).SequenceEqual(run.Sites ?? []);
        if (uses.FindLast(use => use.Run == run.Run) is { Outcome: null } open && HasSameSites(open))
        {
            return null;
        }

        // Each continuation leaves out other sites, which bounds their number.
        bool isNew = uses is [] || (!uses.Exists(use => use.Run == run.Run || HasSameSites(use))
            && run.Sites is { } sites && uses[0].Sites?.ToHashSet().IsSupersetOf(sites) != false);
        return !isNew ? "its signed request was already used. Start it again under another name"
            : now > request.Expires
                ? $"its signed request expired on {request.Expires:yyyy-MM-dd}. Start it again under another name"
            : null;
    }

    public bool HasAccepted(SignedRequest request, string run) => LastOf(request.Digest(), run) is not null;

    /// <summary>Describes the questions that have used the rows with this digest, the latest of each person.</summary>
    public IReadOnlyList<string> QuestionsOn(string rows, string except) => _gate.Read(() => All
        .Where(each => each.Rows == rows && each.Run != except).GroupBy(each => each.By).Select(own => $"{own.Last()}")
        .ToArray());

    public void Accept(SignedRun run)
    {
        using Lock.Scope turn = _gate.EnterScope();
        if (LastOf(run.Request, run.Run) is not { } last || last.Rows != run.Rows)
        {
            Append(run);
        }
    }

    /// <summary>Records an outcome after which a run cannot be resumed.</summary>
    public void End(SignedRequest request, string run, RunOutcome outcome)
    {
        using Lock.Scope turn = _gate.EnterScope();
        if (LastOf(request.Digest(), run) is { Outcome: null } last)
        {
            Append(last with { Outcome = outcome });
        }
    }

    private List<SignedRun> UsesOf(string request) => _gate.Read(() => All.FindAll(each => each.Request == request));

    private SignedRun? LastOf(string request, string run) => UsesOf(request).FindLast(each => each.Run == run);

    private void Append(SignedRun run)
    {
        JsonLines.Append(_path, RowHistoryJson.Default.SignedRun, run);
        All.Add(run);
    }
}

/// <param name="Request">The digest of the <see cref="SignedRequest"/>.</param>
/// <param name="Question">The run's rows and columns in words.</param>
internal sealed record SignedRun(string Request, string Run, string By, string Question)
{
    public IReadOnlyList<string>? Sites { get; init; }

    /// <summary>The digest of the rows; null if the data are not a table.</summary>
    public string? Rows { get; init; }

    [JsonConverter(typeof(Kebab<RunOutcome>))]
    public RunOutcome? Outcome { get; init; }

    public override string ToString() => $"run {Run} by {By} ({Question})";
}
