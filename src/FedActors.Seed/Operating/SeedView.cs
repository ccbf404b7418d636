namespace FedActors.Seed.Operating;

/// <summary>What operators see of this seed and of the store, and the way their wishes take.</summary>
internal sealed class SeedView(SeedState state, StoreConnection door, SiteKit kit, ILogger log, TimeProvider time) : ISeedView, IRunResults
{
    // Sites that judge a run's last model mostly do so within this time of each other.
    private static readonly TimeSpan OthersMax = TimeSpan.FromSeconds(1);

    private readonly DateTimeOffset _startedAt = time.GetUtcNow();
    private readonly Lock _participationGate = new();
    private readonly LeakWatch _leaks = new(log);
    private JudgedModels? _judged;
    private ParticipationBook _participation = new();
    private string? _participationRun;

    private RunProgress standing => state.Queue;

    private SessionHub? Sessions => state.Queue.Sessions;

    public Func<IReadOnlyList<string>>? Watchers { get; set; }

    /// <summary>The members of the Akka.NET cluster; null where all nodes are guests.</summary>
    public Func<IReadOnlyList<ClusterRow>?>? Cluster { get; set; }

    /// <summary>The run above, where this federation is a region; else null.</summary>
    public RunAbove? Above { get; init; }

    /// <summary>What has happened lately; null where nobody keeps it.</summary>
    public RecentNews? News { get; init; }

    /// <summary>The runs; those of the store unless given.</summary>
    public IRunRegistry? Registry { get; init; }

    /// <summary>The run of this seed's own file, which the store does not have until the sites have agreed on their columns.</summary>
    public FederationOptions? OwnRun { get; set; }

    public Action? WishMade { get; set; }

    public SeedStatus Status()
    {
        IReadOnlyList<ClusterRow>? cluster = Cluster?.Invoke();

        // Between runs only members of the cluster are connected.
        int connected = cluster?.Count(member => member is { Role: MemberName.CentreRole, Status: "up" }) ?? 0;
        SeedStatus status = state.Status(kit.Identity.Name, HostSoftware.Name, _startedAt, connected, door.Kind, OtherAlarms())
            with { Cluster = cluster, RegionOf = Above?.Address };
        return status.Standing == "leading" ? status with { StandingBy = Watchers?.Invoke() } : status;
    }

    /// <summary>Why no site says how good models are: masked, private; null where sites may.</summary>
    public string? SitesHidden => standing.SitesHidden;

    /// <inheritdoc cref="RunProgress.IsAsynchronous"/>
    public bool IsAsynchronous => standing.IsAsynchronous;

    /// <inheritdoc cref="RunProgress.Spending"/>
    public ExampleSpending? Spending => standing.Spending;

    /// <summary>What an operator should look at.</summary>
    public IReadOnlyList<Alarm> Alarms() => [.. state.Alarms, .. OtherAlarms()];

    private IEnumerable<Alarm> OtherAlarms()
    {
        DateTimeOffset now = time.GetUtcNow();
        IEnumerable<string> kitTroubles = [.. kit.Problem is { } problem ? [problem] : Array.Empty<string>(), .. kit.Warnings(now)];
        return [.. kitTroubles.Select(trouble => new Alarm.Kit(trouble)), .. Above?.Alarms(now) ?? []];
    }

    public string? CertificateFlaw() => kit.Validate(time.GetUtcNow());

    public IReadOnlyList<MemberRow> Members()
    {
        Dictionary<ClientId, SessionRow> sessions = (Sessions?.Sessions ?? []).ToDictionary(row => row.Client);
        Dictionary<ClientId, string> objections = (Sessions?.Objections ?? []).Where(each => each.RunId == standing.RunId).ToDictionary(each => each.Client, each => each.Reason);
        lock (_participationGate)
        {
            if (standing.OpenlySampledRun is { } run)
            {
                BookOf(run);
            }

            Dictionary<string, string> cluster = (Cluster?.Invoke() ?? []).Where(member => member.Role == MemberName.CentreRole).ToDictionary(member => member.Name, member => member.Status);
            return [.. door.Store.Sites.All().Select(site =>
            {
                (long refused, string? last) = Sessions?.RefusedOf(site.Site.Client) ?? default;
                return Row(site, sessions.GetValueOrDefault(site.Site.Client), cluster.GetValueOrDefault(site.Site.Name) == "up") with
                {
                    Cluster = cluster.GetValueOrDefault(site.Site.Name), Refused = refused > 0 ? refused : null, RefusedFor = last, Objection = objections.GetValueOrDefault(site.Site.Client),
                };
            })];
        }
    }

    public IReadOnlyList<RunRow> Runs()
    {
        IRoundJournal journal = Journal();
        return [.. Known.All().Select(run => Row(run, journal.Last(run.RunId)?.Round.Value ?? 0))];
    }

    /// <summary>The started runs that wait for their turn, the next one first.</summary>
    public IReadOnlyList<string> Queued() => [.. StartedRuns.After(door.Store, standing.RunId).Where(run => !run.HasBegun).Select(run => run.RunId)];

    /// <summary>The present run's settings under a name that is free, for an operator to edit; empty where they are not known.</summary>
    public string NextSettings()
    {
        string present = standing.RunId;
        IReadOnlyList<RegisteredRun> all = Known.All();
        FederationOptions? options = OwnRun?.Name == present ? OwnRun
            : all.FirstOrDefault(run => run.RunId == present) is { } known ? StartedRuns.Read(known.Settings, $"settings of run {present}", door.Store.Blobs) : null;
        return options is null ? "" : NextRun.Settings(options, all.Select(run => run.RunId).ToHashSet());
    }

    private static RunRow Row(RegisteredRun run, int committed) =>
        new(run.RunId, run.Wish.ToString().ToLowerInvariant(), committed, run.CreatedAt, run.Configuration.ToString(), run.InitialModel.ToString());

    public IReadOnlyList<RoundRow>? Rounds(string run, int from, int countMax)
    {
        if (Find(run) is null)
        {
            return null;
        }

        // Sites evaluate a round's model in the next round, or after the last one.
        IReadOnlyList<RoundRecord> records = Journal().Read(run, from, countMax + 1);
        return [.. records.Take(countMax).Select((record, at) => RoundRow.Of(record) with
        {
            NamedMetrics = (TestedOf(record, records.ElementAtOrDefault(at + 1))?.Metrics ?? []).Concat(record.Metrics.Named.Trained()).ByLabel(),
        })];

        PooledMetrics? TestedOf(RoundRecord record, RoundRecord? next) => next is not null ? PooledMetrics.Of(next.Round.Value, next.Metrics)
            : NamedOf(record, Reports(run)) is { } named && named.Round == record.Round.Value ? named : null;
    }

    /// <summary>The scripts' test metrics of the exported model, or until sites have evaluated it, the latest ones.</summary>
    private PooledMetrics? NamedOf(RoundRecord? last, IEnumerable<(ClientId Client, CentreReport Report)> reports)
    {
        if (last is null)
        {
            return null;
        }

        int exported = (last.Best?.Round ?? last.Round).Value;
        RoundRecord? next = exported < last.Round.Value && Journal().Read(last.RunId, exported + 1, 1) is [var found] ? found : null;
        PooledMetrics?[] ofExported =
        [
            StoredScores.NamedOf(last, Known.All(), door.Store), PooledMetrics.Of(exported, reports), PooledMetrics.Of(exported + 1, next?.Metrics),
        ];
        return ofExported.OfType<PooledMetrics>().MaxBy(each => each.Sites) ?? PooledMetrics.Of(last.Round.Value, last.Metrics);
    }

    public ModelPlace? Model(string run, int? round, ClientId? site, out Problem? problem) => ModelOf(run, round, out problem) is not { } place ? null
        : site is { } client ? place with { LastCounted = ParticipationBook.LastCountedOf(Journal(), run, client).Value } : place;

    /// <summary>Whether a blob is the result of adding up columns or scores, before the disclosure threshold.</summary>
    public bool HoldsRawTotals(Sha256Digest blob)
    {
        IRoundJournal journal = Journal();
        return Known.All().Where(run => IsOfTotals(run.RunId))
            .Any(run => journal.Read(run.RunId, 1, ColumnLayout.Rounds).Any(record => record.NextModel == blob));
    }

    private static bool IsOfTotals(string run) => SumsRun.RunOf(run) is not null || ScoresRun.Of(run) is not null;

    private ModelPlace? ModelOf(string run, int? round, out Problem? problem)
    {
        problem = null;
        if (Find(run) is not { } known)
        {
            return null;
        }

        if (IsOfTotals(run))
        {
            problem = new Problem(
                409, Reasons.BadSettings,
                $"Run {run} holds raw totals, which may have small cells. `fedactors data statistics` and `fedactors centres` show what may be published.",
                Retryable: false);
            return null;
        }

        IRoundJournal journal = Journal();
        RoundRecord? last = round is null ? journal.Last(run) : null;
        if (last?.Best is { } best)
        {
            bool isPooled = best.Metric is not null || journal.Read(run, best.Round.Value + 1, 1) is [var next] && next.Metrics.Named.ValueOf(best.Goal.Name) == best.Value;
            problem = KeptModels.Missing(known, best.Round.Value, best.Model, journal, [.. door.Store.ListBlobs()]);
            return new ModelPlace(run, best.Round.Value, best.Model.ToString(), $"{WirePaths.Blobs}{best.Model}", best.Goal.Name, best.Value, last.Round.Value, last.Metrics.EvaluatedLoss is null && !isPooled)
            {
                Whole = known.WholeModel?.ToString(), IsPooled = isPooled ? true : null,
            };
        }

        RoundRecord? record = round switch
        {
            null => last,
            0 => null,
            { } asked => journal.Read(run, asked, 1) is [var found] && found.Round.Value == asked ? found : null,
        };
        if (record is null && round is > 0)
        {
            int committed = journal.Last(run)?.Round.Value ?? 0;
            problem = new Problem(404, Reasons.NotFound, $"Run {run} has no committed round {round}; its last one is {committed}.", Retryable: false);
            return null;
        }

        Sha256Digest digest = record?.NextModel ?? known.InitialModel;
        int number = record?.Round.Value ?? 0;
        problem = KeptModels.Missing(known, number, digest, journal, [.. door.Store.ListBlobs()]);
        return new ModelPlace(run, number, digest.ToString(), $"{WirePaths.Blobs}{digest}") { Whole = known.WholeModel?.ToString() };
    }

    public CentresSummary? Centres(string run)
    {
        if (Find(run) is null)
        {
            return null;
        }

        Dictionary<ClientId, CentreReport> said = door.Store.Reports.Of(run).ToDictionary(told => told.Client, told => told.Report);
        lock (_participationGate)
        {
            ParticipationBook known = BookOf(run);
            CentreRow[] rows = [.. door.Store.Sites.All().Select(site => Row(site.Site, known.Of(site.Site.Client.Value), said.GetValueOrDefault(site.Site.Client)))];
            IReadOnlyList<string>? classes = StoredColumns.SchemaOf(Find(run)!)?.Schema?.Label.Classes is { Count: > 0 } names ? names : null;
            RoundRecord? last = Journal().Last(run);
            int exported = (last?.Best?.Round ?? last?.Round)?.Value ?? 0;
            PublishedScores? summed = said.Values.Any(report => report.Scores is not null) ? null
                : StoredScores.Of(run, last?.Round.Value ?? 0, Known.All(), door.Store, classes);
            ReportedScores? pooled = summed is null ? ReportedScores.Together(said, exported, classes) : null;
            HashSet<int> covered = [.. pooled?.Sites.Select(site => site.Value) ?? []];
            CentresSummary summary = CentresSummary.Of(rows.Length, known).With(rows, "test").With(NamedOf(last, said.Select(site => (site.Key, site.Value)))) with
            {
                Metrics = summed?.Metrics ?? pooled?.Metrics,
                MetricsCentres = summed?.Sites ?? pooled?.Sites.Count,
                MetricsSites = pooled is null ? null : [.. rows.Where(row => covered.Contains(row.Centre)).Select(row => row.Name!)],
                MetricsRound = summed is null ? pooled?.Round : exported,
                ExportedRound = last is null ? null : exported,
                WorstFrom = summed?.WorstFrom,
            };
            LeakWarning? leak = last is null ? null : _leaks.Of(Find(run)!, last, summary.Metrics, summary.MetricsRound, door.Store);
            summary = summary with { Leak = leak };
            return rows.Length > CentresSummary.RowsMax ? summary with { Rows = [] } : summary;
        }
    }

    /// <summary>The last word of each site on a run's models.</summary>
    public IReadOnlyList<(ClientId Client, CentreReport Report)> Reports(string run) => door.Store.Reports.Of(run);

    public JsonDocument? Schema(string run) => Find(run) is { } known && StoredColumns.SchemaOf(known) is { Model: not null } found
        ? JsonSerializer.SerializeToDocument(found, AgreementJson.Default.RunColumns) : null;

    public JsonDocument? Statistics(string run) => StoredColumns.StatisticsOf(run, Known.All(), door.Store) is { } found
        ? JsonSerializer.SerializeToDocument(found, AgreementJson.Default.FederationStatistics) : null;

    public bool Report(string run, ClientId client, CentreReport report, out Problem? problem)
    {
        problem = null;
        if (Find(run) is null)
        {
            return false;
        }

        // A later report takes the place of an earlier one: one of a round to come would stand for good.
        RoundRecord? last = Journal().Last(run);
        int committed = last?.Round.Value ?? 0;
        if (report.Round > committed)
        {
            problem = new Problem(409, Reasons.FutureRound, $"Run {run} has no model of round {report.Round} yet; its last committed round is {committed}.", Retryable: false);
            return false;
        }

        door.Store.Reports.Keep(run, client, report, last?.Best?.Round.Value);
        standing.Sites.Hear(run, client, report);
        bool isOfExported = standing.EndOf(run) is not null && report.Round == (last?.Best?.Round.Value ?? committed);
        standing.Exports.Hear(run, client, report, isOfExported);
        if (standing.EndOf(run) is not null)
        {
            _judged ??= new JudgedModels(Centres, log, OthersMax)
            {
                Told = (round, metrics) => standing.Exports.Judge(round, metrics), NamedTold = (round, named) => standing.Exports.JudgeNamed(round, named), Leaks = _leaks,
            };
            _ = _judged.HearAsync(run);
        }

        return true;
    }

    /// <summary>All sites have judged the last model of a run that is over: how good it is on all their test rows is said now.</summary>
    public void SayJudged(string run) => _judged?.Finish(run);

    /// <summary>Logs a warning if the model of a run that has ended is nearly perfect.</summary>
    public void WarnOfLeak(string run)
    {
        if (Centres(run)?.Leak is { } leak)
        {
            _leaks.Log(run, leak);
        }
    }

    public RunRow? Start(string settings, string by, out Problem? problem)
    {
        if (Above is { Address: var address })
        {
            problem = new Problem(Reasons.StatusOf(Reasons.BadSettings), Reasons.BadSettings, $"This federation is a region of another one, and trains what is led there: start the run at {address}.", Retryable: false);
            return null;
        }

        problem = null;
        try
        {
            // Runs are led in the order in which the store has them.
            FindOrRegister(OwnRun?.Name);
            RegisteredRun run = StartedRuns.Add(Known, door.Store.Blobs, settings, by, log);
            log.Event(LogLevel.Information, "run-started", $"{by} has started run {run.RunId}; it is led when those before it have ended", ("run", run.RunId), ("by", by));
            WishMade?.Invoke();
            return Row(run, committed: 0);
        }
        catch (MalformedInputException error)
        {
            problem = new Problem(Reasons.StatusOf(Reasons.BadSettings), Reasons.BadSettings, error.Message, Retryable: false);
            return null;
        }
    }

    public Problem? Keep(Sha256Digest digest, Stream file, string by)
    {
        try
        {
            _ = SafetensorsReader.ReadHeader(file, $"the model of {by}");
            file.Position = 0;
            door.Store.Blobs.Put(digest, file.CopyTo);
            return null;
        }
        catch (MalformedInputException error)
        {
            return new Problem(Reasons.StatusOf(Reasons.BadSettings), Reasons.BadSettings, error.Message, Retryable: false);
        }
    }

    public bool Resume(string run, QuorumChange change, string by, out Problem? problem)
    {
        problem = null;
        if (FindOrRegister(run) is not { } known)
        {
            return false;
        }

        string? flaw = Above is not null && change.UploadsMin is not null
            ? "The quorum of a region protects its sites from the run above, and cannot change during a run."
            : FewerSites.Refusal(FederationReader.ReadText(known.Settings, $"settings of run {run}").Run, door.Store.Quorums.Of(run), change);
        problem = Refusal(known, standing.EndOf(run)) ?? (flaw is null ? null : new Problem(409, Reasons.BadSettings, flaw, Retryable: false));
        if (problem is not null)
        {
            return true;
        }

        door.Store.Quorums.Change(run, change);
        log.Event(LogLevel.Information, "wish", $"{by} wants run {run} to continue with {change}", ("run", run), ("wish", $"{change}"), ("by", by));
        return SetWish(run, RunWish.Run, by, out problem);
    }

    public bool SetWish(string run, RunWish wish, string by, out Problem? problem)
    {
        problem = null;
        if (FindOrRegister(run) is not { } known)
        {
            return false;
        }

        if (wish == RunWish.Stop && Above is { Address: var address })
        {
            problem = new Problem(409, Reasons.BadSettings, $"This federation is a region of another one, which says when the run is over: stop it at {address}, or pause it here to take no part.", Retryable: false);
            return true;
        }

        // To stop what has stopped is no mistake; anything else would be promised and not kept.
        problem = wish == RunWish.Stop ? null : Refusal(known, standing.EndOf(run));
        if (problem is not null)
        {
            return true;
        }

        bool isKnown = Known.SetWish(run, wish);

        // Somebody else may have stopped it in between: the store keeps that wish, and this one is void.
        problem = wish != RunWish.Stop && Find(run) is { } now ? Refusal(now, standing.EndOf(run)) : null;
        if (isKnown && problem is null)
        {
            log.Event(LogLevel.Information, "wish", $"{by} wants run {run} to {wish.ToString().ToLowerInvariant()}", ("run", run), ("wish", wish.ToString()), ("by", by));
            WishMade?.Invoke();
        }

        return isKnown;
    }

    /// <summary>Why a run does not go on because somebody wishes it, and what makes it go on; null where it does.</summary>
    private static Problem? Refusal(RegisteredRun run, RunEnd? end)
    {
        if (run.Wish != RunWish.Stop && end is null)
        {
            return null;
        }

        string? goesOn = run.Wish == RunWish.Stop ? null : RunNotice.Ended.GoOn(end!, StartedRuns.IsStarted(run));
        string how = goesOn is null && end?.Reason != RunEndReason.Stopped ? "it was stopped by an operator" : end!.Detail.TrimEnd('.');
        return new Problem(409, Reasons.RunEnded, goesOn is null
            ? $"Run {run.RunId} is over: {how}. That is not taken back; give the run's configuration another name to start another run."
            : $"Run {run.RunId} {(end!.Reason == RunEndReason.Failed ? "has failed" : "is over")}: {how}. {goesOn}", Retryable: false);
    }

    private IRunRegistry Known => Registry ?? door.Store.Runs;

    private RegisteredRun? Find(string run) => Known.Find(run);

    /// <summary>The run of this seed's own file is not in the store while it waits for its sites; an operator's request puts it there.</summary>
    private RegisteredRun? FindOrRegister(string? run) => run is null ? null : Find(run) ?? (Above is null && OwnRun is { } own && own.Name == run
        ? Known.Open(new RegisteredRun(run, own.Configuration, EffectiveConfiguration.Json(own), default, RunWish.Run, default))
        : null);

    /// <summary>Committed rounds. Reading needs no lease: whose journal it is matters for appends only.</summary>
    public IRoundJournal Journal() => door.Store.OpenJournal(new Core.Leadership.SeedIncarnation(kit.Identity.Name, Guid.Empty));

    /// <summary>Who took part in a run, as far as that is no secret.</summary>
    private ParticipationBook BookOf(string run)
    {
        IRoundJournal journal = Journal();
        if (run != standing.OpenlySampledRun)
        {
            return journal.Last(run)?.Privacy is null ? ParticipationBook.Of(journal, run) : new ParticipationBook();
        }

        if (_participationRun != run)
        {
            (_participationRun, _participation) = (run, new ParticipationBook());
        }

        // The first look reads the whole journal, every later one what was committed since.
        _participation.CatchUp(journal, run);
        return _participation;
    }

    private static CentreRow Row(SiteName site, Participation part, CentreReport? said) => CentreRow.Of(site.Client.Value, part.Examples, part) with
    {
        Name = site.Name,
        Round = said?.Round,
        Accuracy = said?.Accuracy,
        Loss = said?.Loss,
        TestRows = said?.Rows,
        Metrics = ReportedScores.Of(said),
        NamedMetrics = said?.Metrics?.Where(metric => metric.Name is not ("loss" or "accuracy")).ByLabel(),
        PersonalAccuracy = said?.PersonalAccuracy,
        PersonalLoss = said?.PersonalLoss,
    };

    private MemberRow Row(RegisteredSite site, SessionRow? session, bool isUp)
    {
        ClientId client = site.Site.Client;
        bool isTold = standing.OpenlySampledRun is not null;
        Participation part = _participation.Of(client.Value);
        string state = session is null ? isUp ? "connected" : "away" : standing.StateOf(client, session.Incarnation);
        return new MemberRow(
            client.Value, site.Site.Name, site.Incarnation.Value, state, session?.Examples is { } examples and not UpdateNote.ExamplesOpen ? examples : (isTold && part.Examples > 0 ? part.Examples : null), standing.TaskOf(client)?.ToString(), session?.Software, site.FirstSeen,
            session?.ConnectedAt ?? Sessions?.LeftAt(client),
            isTold ? part.Asked : null, isTold ? part.Counted : null, Centres: session?.Centres ?? Sessions?.CentresOf(client)) { SilentSince = state == "suspected" ? session?.HeardAt : null };
    }
}
