namespace FedActors.Node.Admission;

/// <summary>Keeps the site's position on the run that is led, examines it again when that is due, and records each change. One caller at a time.</summary>
/// <param name="hasTrainer">Whether a program's own trainer has the default data.</param>
internal sealed class RunAdmission(NodeOptions node, string federation, SiteLog record, ILogger log, TimeProvider time, bool hasTrainer) : IDisposable
{
    private static readonly TimeSpan ReadAgain = TimeSpan.FromSeconds(10);

    private readonly Approvals _approvals = new(node.State);
    private SiteRun? _present;
    private long _examinedAt;
    private (string Run, Sha256Digest? Digest)? _requested;
    private (SiteDecision Decision, string? Why)? _decided;

    /// <summary>The site's position on a run. It reads the site's data if the run is new, so it may take a while.</summary>
    public SiteRun Consider(string run, RunDescription? description)
    {
        if (_present is not { } present || present.Run != run || present.DescriptionDigest != description?.Digest() || IsDue(present))
        {
            _present?.Dispose();
            _present = null;
            present = new RunReview(node, federation, _approvals, log, hasTrainer).Examine(run, description);
            (_present, _examinedAt) = (present, time.GetTimestamp());
            if (present.Approval is null)
            {
                _approvals.ClearCurrent();
            }
        }

        Record(present);
        return present;
    }

    /// <summary>The run has ended: its data are let go, and nobody is asked to approve it any longer.</summary>
    public void End()
    {
        Dispose();
        _approvals.ClearCurrent();
    }

    public void Dispose()
    {
        _present?.Dispose();
        _present = null;
    }

    private bool IsDue(SiteRun present) => present.Refusal is { } refusal ? refusal.MayPass && time.GetElapsedTime(_examinedAt) >= ReadAgain
        : !present.IsReady && present.Approval!() == Verdict.Approved;

    private void Record(SiteRun part)
    {
        Sha256Digest? digest = part.Request?.Digest() ?? part.DescriptionDigest;
        SiteLogEntry Entry(SiteLogEvent happened, string summary) =>
            new(time.GetUtcNow(), happened, "run", summary) { Run = part.Run, DataSet = part.DataSet, Digest = digest?.ToString() };
        if (_requested != (part.Run, digest))
        {
            (_requested, _decided) = ((part.Run, digest), null);
            SiteRequest? request = part.Request ?? (part.Description is { } asked ? new(federation, asked, part.DataSet, part.Rules.CellMin, SiteMetrics.None) : null);
            record.Add(Entry(SiteLogEvent.Request, request is null ? "The seeds name the run and do not describe it."
                : string.Join(" ", RequestSummary.Of(request).Where(line => part.Request is not null || line.Heading is not ("Columns" or "What leaves"))
                    .Select(line => $"{line.Heading}: {line.Text}."))));
        }

        SiteDecision decision = part.Decision();
        if (_decided == (decision, part.Refusal?.ForSite) || decision.Decision == Acceptance.Considering)
        {
            return;
        }

        _decided = (decision, part.Refusal?.ForSite);
        (LogLevel level, string text) = decision.Decision switch
        {
            Acceptance.Accepted => (part.Approval is null ? LogLevel.Debug : LogLevel.Information, $"run {part.Run} is accepted"),
            Acceptance.Waiting => (LogLevel.Warning, $"run {part.Run} waits for approval at this site: `fedactors site pending --kit {node.Kit}` shows the request"),
            _ => (LogLevel.Warning, $"run {part.Run} is declined: {part.Refusal?.ForSite ?? decision.Flaw!.Replace("there", "here", StringComparison.Ordinal)}"),
        };
        string state = SettingType.Kebab(decision.Decision!.Value);
        log.Event(level, "decision", text, ("run", part.Run), ("decision", state), ("digest", digest?.ToString()));
        try
        {
            record.Write(Entry(SiteLogEvent.Decision, text) with { Decision = state });
        }
        catch (IOException error)
        {
            // The exit lets nothing out while the log cannot be written.
            log.Event(LogLevel.Error, "site-log", $"the decision is not in the site log: {error.Message}", ("reason", error.Message));
        }
    }
}
