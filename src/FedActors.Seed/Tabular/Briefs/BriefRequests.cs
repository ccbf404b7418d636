using System.Text.Json.Serialization.Metadata;

namespace FedActors.Seed.Tabular.Briefs;

/// <summary>
/// Takes what a node says about the run, and answers with the brief. A node that has the latest brief long-polls for the next.
/// </summary>
/// <param name="notLeading">Returns the refusal to send if this seed node is not the leader; null while it leads.</param>
internal sealed class BriefRequests(BriefAnnouncer run, Func<Refusal?> notLeading, ILogger log, TimeProvider time)
    : ITableRegistry
{
    // The long-poll timeout is shorter than a node's request timeout.
    private static readonly TimeSpan NewsMax = TimeSpan.FromSeconds(2);

    private static readonly Refusal LeadershipChanges =
        new(Reasons.NoLeader, "leadership is changing; try again.", Retryable: true, RetryAfterMilliseconds: 100);

    private readonly BriefBoard _board = run.Board;
    private readonly SiteReports _reports = run.Reports;

    public async Task<(byte[]? Answer, Problem? Problem)> AnswerAsync(
        PeerIdentity node, byte[]? said, int after, CancellationToken cancellation)
    {
        while (said is not null && _board.Decisions.PauseOf(node.Name) is { Ticks: > 0 } pause)
        {
            await Task.Delay(pause, time, cancellation);
        }

        if (TurnsAway(node) || said is null)
        {
            // A node that has not received any brief has just started, possibly with a different table or settings.
            if (after < 0)
            {
                _reports.NoteRestart(node.Client!.Value);
            }
        }
        else if (Read(said, AgreementJson.Default.SiteDecision) is { Decision: not null } decision)
        {
            // Nodes without a table also send decisions, and the scoring step must not wait for their evaluations. So the
            // node is answered without being registered as polling.
            return Answer(HearDecision(node, decision), node.Name);
        }
        else if (Read(said, AgreementJson.Default.WordOffer) is { } offer)
        {
            return Answer(HearOffer(node, offer, after), node.Name);
        }
        else if (Read(said, AgreementJson.Default.JudgedModel) is { } judged)
        {
            // Nodes without a table send this too, so it does not register the node as polling either.
            _reports.Add(node.Client!.Value, judged);
            run.Heard.Raise();
            return Answer(await AwaitBriefAsync(node, after, cancellation), node.Name);
        }
        else if (HearReport(node, said) is { } problem)
        {
            return (null, problem);
        }

        _reports.NoteAsker(node.Client!.Value);
        return Answer(await AwaitBriefAsync(node, after, cancellation), node.Name);
    }

    /// <inheritdoc cref="SiteReports.NoteSession"/>
    public void Knock(PeerIdentity node)
    {
        if (!TurnsAway(node))
        {
            _reports.NoteSession(node.Client!.Value, node.Name);
            run.Heard.Raise();
        }
    }

    public Refusal? RefusalOfOutsider(PeerIdentity node) => !TurnsAway(node) ? null
        : new Refusal(Reasons.NotInCohort, $"{BriefBoard.OtherProject}.", Retryable: true, RetryAfterMilliseconds: 1000);

    /// <summary>Deserialises a message, or returns null if it is of another type.</summary>
    private static T? Read<T>(byte[] said, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(said, type);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private RunBrief? HearDecision(PeerIdentity node, SiteDecision said)
    {
        (RunBrief? present, SiteDecisions decisions) = run.Gate.Read(() => (_board.Find(node.Name), _board.Decisions));

        // A decision about an earlier run means that the site has not seen the current one yet.
        bool isOutdated = said.Run is { } decided && decided != present?.Description?.Run;
        Acceptance decision = isOutdated ? Acceptance.Considering : said.Decision!.Value;
        DeclineCause? cause = decision == Acceptance.Declined ? said.Cause ?? DeclineCause.Unavailable : null;

        // A site that has been told of the run's end has nothing left to decide.
        bool hasEnded = present is { Stage: RunStage.Ended };
        decisions.Hear(new SiteVerdict(node.Name, hasEnded ? Acceptance.Accepted : decision, cause, said.Flaw)
        {
            Failure = cause is DeclineCause.Unavailable or DeclineCause.Misfit && !hasEnded ? said.Failure : null,
        });
        if (decision is Acceptance.Waiting or Acceptance.Declined)
        {
            _reports.Withdraw(node.Client!.Value);
        }

        run.Heard.Raise();
        return present;
    }

    /// <summary>An offer answers one brief. The node repeats it if it still applies to the next.</summary>
    private RunBrief? HearOffer(PeerIdentity node, WordOffer offer, int after)
    {
        RunBrief? present = _board.Find(node.Name);
        if (present is { Stage: RunStage.Train } && present.Version == after && !_board.Decisions.Excludes(node.Name))
        {
            run.Newcomers?.Hear(node, offer);
        }

        return present;
    }

    /// <summary>Takes a table description. Returns null unless the message is invalid.</summary>
    private Problem? HearReport(PeerIdentity node, byte[] said)
    {
        ReportedTable told;
        try
        {
            told = ReadTable(node, said);
        }
        catch (JsonException error)
        {
            return new Problem(400, Reasons.Malformed, $"The table description is invalid: {error.Message}", Retryable: false);
        }

        HearTable(node, told);
        run.Heard.Raise();
        return null;
    }

    private ReportedTable ReadTable(PeerIdentity node, byte[] said)
    {
        SiteDecision? instead = JsonSerializer.Deserialize(said, AgreementJson.Default.SiteDecision);
        bool isTable = instead is null or { Flaw: null, HasOwnData: not true, Threshold: null };
        SiteTable? table = isTable ? JsonSerializer.Deserialize(said, AgreementJson.Default.SiteTable) : null;
        return new ReportedTable(node.Name, table, time.GetTimestamp(), ReadsSchema: true)
        {
            Client = node.Client!.Value, Flaw = instead?.Flaw, HasOwnData = instead?.HasOwnData == true,
            Threshold = instead?.Threshold,
        };
    }

    private void HearTable(PeerIdentity node, ReportedTable told)
    {
        _reports.Add(told);
        if (told.Flaw is { } flaw)
        {
            log.Event(LogLevel.Warning, "columns", $"{node.Name} has exited: {flaw}", ("node", node.Name), ("reason", flaw));
            return;
        }

        _board.Decisions.Hear(new SiteVerdict(node.Name, Acceptance.Accepted));
        if (!told.HasOwnData && told.Table is null or { Memory: not null })
        {
            run.Notes?.NoteRun(node.Name);
        }

        if (told.Table is { } table)
        {
            run.Values.Hear(node.Name, table);
            run.Notes?.NoteColumns(node.Name, table);
            run.Newcomers?.Hear(node, table);
        }
    }

    /// <summary>Declines the run for a site outside its project, so that the run does not wait for that site.</summary>
    private bool TurnsAway(PeerIdentity node)
    {
        (SiteDecisions decisions, RunStage? stage) = run.Gate.Read(() => (_board.Decisions, _board.Stage));
        if (decisions.IsOutsider(node.Name) && stage != RunStage.Ended)
        {
            _reports.Withdraw(node.Client!.Value);
            decisions.Hear(new SiteVerdict(node.Name, Acceptance.Declined));
            run.Heard.Raise();
        }

        return decisions.IsOutsider(node.Name);
    }

    private async Task<RunBrief?> AwaitBriefAsync(PeerIdentity node, int after, CancellationToken cancellation)
    {
        (ClientId client, long began) = (node.Client!.Value, time.GetTimestamp());
        while (true)
        {
            (RunBrief? brief, bool isNews, Task news, ReportedTable? told) = run.Gate.Read(() =>
                (_board.Find(node.Name), _board.HasNews(after), _board.News.Next, _reports.NotePoll(client, node.Name)));
            TimeSpan left = NewsMax - time.GetElapsedTime(began);
            if (isNews || left <= TimeSpan.Zero)
            {
                return brief is { Stage: RunStage.Wait } && told is null ? brief with { Stage = RunStage.Describe } : brief;
            }

            await news.WaitAsync(left, time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (cancellation.IsCancellationRequested && told?.Table is { } gone)
            {
                _reports.NoteDeparture(client, gone);
            }

            cancellation.ThrowIfCancellationRequested();
        }
    }

    private (byte[]? Answer, Problem? Problem) Answer(RunBrief? brief, string site)
    {
        if (brief is null)
        {
            return (null, Problem.From(notLeading() ?? LeadershipChanges));
        }

        // A site that does not take part gets no schema, which holds the other sites' pooled statistics.
        if (brief is { Schema: not null } or { IsRefused: true } && _board.Decisions.Excludes(site))
        {
            brief = new RunBrief(brief.Description?.Run ?? brief.Run, RunStage.Describe)
            {
                Version = brief.Version, Description = brief.Description,
            };
        }

        brief = _board.Decisions.Excludes(site) ? brief : run.Values.Brief(site, brief);

        // A region passes on its parent's announcement, but not its sites' words.
        brief = run.Newcomers?.Brief(site, brief) ?? brief with { TakesWords = false };
        brief = brief with { LastRun = brief.Description is null ? null : run.Notes?.FindLastRun(site) };
        return (JsonSerializer.SerializeToUtf8Bytes(brief, AgreementJson.Default.RunBrief), null);
    }
}
