namespace FedActors.Node.Admission;

/// <summary>
/// Holds the site's decision on a concurrent run, or on the current run of the run queue. Reviews the run again when necessary,
/// and logs each change of the decision. Not thread-safe.
/// </summary>
/// <param name="lane">The name of the concurrent run; empty for the run queue.</param>
internal sealed class RunAdmission(SiteContext site, string lane, ILogger log, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan ReadAgain = TimeSpan.FromSeconds(10);

    private SiteRun? _present;
    private long _examinedAt;
    private (string Run, Sha256Digest? Digest)? _requested;
    private (SiteDecision Decision, string? Why)? _decided;

    /// <summary>Returns the site's decision on a run. For a new run, this method reads the site's data and can be slow.</summary>
    public SiteRun Consider(string run, RunDescription? description)
    {
        if (_present is not null && _present.Run != run)
        {
            // Release this run's slot in node.runs-max, so that waiting concurrent runs start before the next queued run.
            site.Limit.Leave(lane);
        }

        if (_present is not { } present || present.Run != run || present.DescriptionDigest != description?.Digest()
            || IsDue(present))
        {
            ForgetData();
            present = new RunReview(site, lane, log).Examine(run, description);
            (_present, _examinedAt) = (present, time.GetTimestamp());
            if (present.Approval is null)
            {
                site.Approvals.ClearCurrent(lane);
            }
        }

        if (!present.IsAccepted && present.Refusal is not { Cause: DeclineCause.Busy })
        {
            site.Limit.Leave(lane);
        }

        Record(present);
        return present;
    }

    /// <summary>Releases the data of a finished run and clears its approval request.</summary>
    public void End()
    {
        Dispose();
        site.Approvals.ClearCurrent(lane);
    }

    /// <summary>Discards the loaded data, so that the next call of <see cref="Consider"/> reads the site's data again.</summary>
    public void ForgetData()
    {
        _present?.Dispose();
        _present = null;
    }

    public void Dispose()
    {
        ForgetData();
        site.Limit.Leave(lane);
    }

    private bool IsDue(SiteRun present) => present switch
    {
        { Refusal.Cause: DeclineCause.Busy } => site.Limit.TryEnter(lane),
        { Refusal: not null } => time.GetElapsedTime(_examinedAt) >= ReadAgain,
        { IsReady: false } => present.Approval!() == Verdict.Approved,
        _ => present.IsAccepted && !site.Limit.TryEnter(lane),
    };

    private void Record(SiteRun part)
    {
        Sha256Digest? digest = part.Request?.Digest() ?? part.DescriptionDigest;
        SiteLogEntry Entry(SiteLogEvent happened, string summary) => new(time.GetUtcNow(), happened, "run", summary)
        {
            Run = part.Run, DataSet = part.DataSet, Digest = digest?.ToString(),
        };
        if (_requested != (part.Run, digest))
        {
            (_requested, _decided) = ((part.Run, digest), null);
            SiteRequest? request = part.Request ?? (part.Description is { } asked
                ? new(site.Federation, asked, part.DataSet, part.Rules.CellMin, SiteMetrics.None) : null);
            site.Record.Add(Entry(SiteLogEvent.Request, request is null ? "The seed nodes sent the run's name without a "
                + "description."
                : string.Join(" ", RequestSummary.Of(request)
                    .Where(line => part.Request is not null || line.Heading is not ("Columns" or "What leaves"))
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
            Acceptance.Waiting => (LogLevel.Warning, $"run {part.Run} is waiting for approval at this site: `fedactors site "
                + $"pending --kit {Path.GetFullPath(site.Options.Kit)}` shows the request"),
            _ => (LogLevel.Warning, $"run {part.Run} is declined: "
                + $"{part.Refusal?.ForSite ?? decision.Flaw!.Replace("there", "here", StringComparison.Ordinal)}"),
        };
        string state = SettingType.Kebab(decision.Decision!.Value);
        log.Event(level, "decision", text, ("run", part.Run), ("decision", state), ("digest", digest?.ToString()));
        try
        {
            site.Record.Write(Entry(SiteLogEvent.Decision, text) with { Decision = state });
        }
        catch (IOException error)
        {
            // Continuing is safe, because SiteExit sends nothing while the log cannot be written.
            log.Event(LogLevel.Error, "site-log", $"the decision could not be written to the site log: {error.Message}",
                ("reason", error.Message));
        }
    }
}
