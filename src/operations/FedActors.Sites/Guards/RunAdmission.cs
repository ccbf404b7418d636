namespace FedActors.Sites.Guards;

/// <summary>
/// Connects one address to the site's life cycle. It performs the reviews that <see cref="SiteLifecycle"/> orders, holds the
/// reviewed run's data, and logs each change of the decision. Calls that review or end a run must not overlap.
/// </summary>
internal sealed class RunAdmission(
    SiteContext site, SettingsWatch settings, DecisionWatch decisions, IRunHost lifecycle, CodeFetch code) : IDisposable
{
    private readonly string _lane = lifecycle.Lane.Name;
    private readonly ILogger _log = lifecycle.Log;
    private readonly ChangeWatch _changes = new(decisions.Changed);
    private volatile SiteRun? _present;
    private (string Run, Sha256Digest? Digest)? _requested;
    private (SiteDecision Decision, string? Why)? _decided;

    /// <summary>Returns the site's decision on a run. For a new run, this method reads the site's data and can be slow.</summary>
    /// <param name="lastRun">See <see cref="RunBrief.LastRun"/>.</param>
    public async Task<SiteRun> ConsiderAsync(string run, RunDescription? description, string? lastRun = null)
    {
        if (_present is { } known && known.Run != run)
        {
            End(outcome: null);
        }

        Report();
        Sha256Digest? digest = description?.DigestWithTable();
        if (await lifecycle.OfferAsync(new SiteInput.Offered(_lane, run, digest)) is { } review)
        {
            if (_present is not { Setback.IsLasting: true } || _present.DescriptionDigest != description?.Digest())
            {
                ForgetData();
                _present = settings.Review(_lane, run, description, present =>
                    new RunReview(present, _lane, _log, code) { LastRun = lastRun }.Examine(run, description, review.HasPlace));
            }

            Report();
            if (_present.Approval is null)
            {
                site.Approvals.ClearCurrent(_lane);
            }
        }

        SiteRun present = _present ?? throw new OperationCanceledException("the node is stopping");
        bool hasLeft = present.Decision().Cause is not (null or DeclineCause.Busy or DeclineCause.Unavailable);
        site.Ledgers.Release(site.Options, _lane, kept: hasLeft ? null : run);
        Record(present);
        return present;
    }

    public void Yield() => _present?.Setback ??= RunRefusal.Busy(site.Options.RunsMax);

    public void Join() => lifecycle.Tell(new SiteInput.Joined(_lane));

    /// <summary>Frees the run's place. If the run is offered again, it is reviewed afresh.</summary>
    public void Release()
    {
        lifecycle.Tell(new SiteInput.RunEnded(_lane));
        decisions.Changed.Raise();
    }

    /// <summary>Waits until the decision on the present run may have changed.</summary>
    public Task AwaitChangeAsync(TimeSpan timeMax, CancellationToken cancellation)
    {
        if (_present is { Approval: not null } or { Project: not null })
        {
            decisions.WatchApprovals(_log);
        }

        return _changes.WaitAsync(timeMax, cancellation);
    }

    /// <summary>Handles an announced end, which belongs to a later run if the node was disconnected.</summary>
    public void End(RunBrief brief)
    {
        if (brief.Outcome is RunOutcome.Finished or RunOutcome.Stopped && BriefedRun.NameOf(brief) == _present?.Run)
        {
            _present.Project?.End(brief.Outcome.Value);
        }

        End(brief.Outcome);
    }

    /// <summary>Releases the data of an ended run and clears its approval request.</summary>
    /// <param name="outcome">Null if the node has not learned how the run ended.</param>
    public void End(RunOutcome? outcome)
    {
        if (_present is { } ended && outcome is null or RunOutcome.Finished or RunOutcome.Stopped)
        {
            site.Ledgers.Strategies(ended.Options).Retire(ended.Run);
        }

        site.Ledgers.Release(site.Options, _lane);
        Dispose();
        _decided = null;
        code.Forget();
        site.Approvals.ClearCurrent(_lane);
    }

    public void Dispose()
    {
        ForgetData();
        Release();
    }

    private void ForgetData()
    {
        _present?.Dispose();
        _present = null;
        settings.Release(_lane);
    }

    /// <summary>Reports the current decision. Without one, the life cycle orders a review.</summary>
    private void Report()
    {
        // After a revocation, the stored request would still tell the steward that the code runs on trust.
        SiteDecision? decision =
            _present is { Refusal: null, Request.Code.Signer: not null, Project.Signer: null } ? null : _present?.Decision();
        lifecycle.Tell(new SiteInput.Decided(_lane, decision?.Decision ?? Acceptance.Considering, decision?.Cause));
    }

    private void Record(SiteRun part)
    {
        Sha256Digest? digest = part.Request?.Digest() ?? part.DescriptionDigest;
        SiteLogEntry Entry(SiteLogEvent happened, string summary) => new(site.Time.GetUtcNow(), happened, "run", summary)
        {
            Run = part.Run, DataSet = part.DataSet, Digest = digest?.ToString(), Project = part.Project?.Terms.Name,
            By = happened == SiteLogEvent.Decision ? null : part.Project?.By ?? part.Description?.RequestedBy,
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

        // A step logs its own failure, which may repeat at every retry.
        SiteDecision decision = part.Decision();
        if (_decided == (decision, part.Refusal?.ForSite) || decision.Decision == Acceptance.Considering
            || part.Setback is { Cause: not DeclineCause.Busy })
        {
            return;
        }

        _decided = (decision, part.Refusal?.ForSite);
        (LogLevel level, string text) = decision.Decision switch
        {
            Acceptance.Accepted => (part.Approval is null ? LogLevel.Debug : LogLevel.Information, $"run {part.Run} is accepted"
                + (part.Request?.Code is { } brought ? $" with the code {brought.Digest}, "
                    + (site.Approvals.DecisionOn(digest!.Value, brought)?.Trusted is null ? "which is approved"
                        : $"because {brought.Signer?.Person.Name} is trusted with code") : "")),
            Acceptance.Waiting => (LogLevel.Warning, $"run {part.Run} is waiting for approval at this site: `fedactors site "
                + $"pending --kit {Path.GetFullPath(site.Options.Kit)}` shows the request"),
            _ => (LogLevel.Warning, $"run {part.Run} is declined: "
                + $"{part.Refusal?.ForSite ?? decision.Flaw}"),
        };
        string state = SettingType.Kebab(decision.Decision!.Value);
        _log.Event(level, "decision", text, ("run", part.Run), ("decision", state), ("digest", digest?.ToString()));
        try
        {
            site.Record.Write(Entry(SiteLogEvent.Decision, text) with { Decision = state });
            foreach (string earlier in decision.Decision == Acceptance.Accepted ? part.Request?.CloseTo ?? [] : [])
            {
                string flag =
                    SafeText.Line($"run {part.Run} by {part.Project!.By} is answered exactly, although comparing it with "
                    + $"{earlier} can reveal fewer than {part.Rules.CellMin} of this site's rows");
                _log.Event(LogLevel.Warning, "close-question", flag, ("run", part.Run));
                site.Record.Write(Entry(SiteLogEvent.CloseQuestion, flag));
            }
        }
        catch (IOException error)
        {
            // Continuing is safe, because SiteExit sends nothing while the log cannot be written.
            _log.Event(LogLevel.Error, "site-log", $"the decision could not be written to the site log: {error.Message}",
                ("reason", error.Message));
        }
    }
}
