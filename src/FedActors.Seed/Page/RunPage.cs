namespace FedActors.Seed.Page;

/// <summary>
/// Builds the dashboard's data for one run. The store is read at most once a second regardless of the number of open
/// dashboards, and not at all if none is open. Thread-safe.
/// </summary>
internal sealed class RunPage(SeedView view, RunProgress shown, InactiveRuns inactive, SiteKit kit, TimeProvider time)
{
    private const int AnswersMax = 256, SitesMax = 1000;

    // The sites' curves share this many points, which bounds the size of a response.
    private const int PointsMax = 12_000;

    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(1), MetricsFresh = TimeSpan.FromSeconds(5), LookMax = TimeSpan.FromSeconds(2);

    private readonly SiteHistory _sites = shown.Sites;
    private readonly Lock _gate = new();
    private readonly RoundHistory _rounds = shown.Rounds.History;
    private Task<Look>? _look;
    private long? _lookedAt, _measuredAt;
    private Look? _last;
    private RunTimeline? _stored;
    private bool _hasReports;

    /// <summary>Whether the run is one of the <see cref="InactiveRuns"/>.</summary>
    public bool IsInactive { get; init; }

    /// <summary>Takes a new snapshot if the last one is stale, which also refreshes the <see cref="InactiveRuns"/>.</summary>
    public Task RefreshAsync(CancellationToken cancellation) => PresentAsync(cancellation);

    /// <inheritdoc cref="IPageSource.ReadAsync"/>
    public async Task<byte[]> ReadAsync(Caller caller, PageQuery query, CancellationToken cancellation) =>
        AnswerOf(await PresentAsync(cancellation), caller, query);

    private byte[] AnswerOf(Look look, Caller caller, PageQuery query)
    {
        (_, string? run, int after, long heard, string? measure, TimelineQuery part) = query;
        (int Round, long Heard) known = run is not null && run == look.Status.Run?.RunId ? (after, heard) : default;
        PeerIdentity who = caller.Identity;
        var reader = (who.May(Operation.Administer) ? "" : $"{who}", known.Round, known.Heard, measure, part);
        if (look.Answers.TryGetValue(reader, out byte[]? answer))
        {
            return answer;
        }

        PageData data = who.Role == PeerRole.Node ? ForNode(look, who, known, measure) : ForOperator(look, who, known, measure);
        if (data.Run is { } seen)
        {
            var pacing = PagePacing.Of(
                shown.Run, seen.Round, (seen.IsStudy && !shown.Run.SelectsAll) || look.Status.RegionOf is not null);
            bool isOperator = who.Role != PeerRole.Node;
            int missing = data.Sites.Count(site => site is { Status.Attention: Attention.Missing, HasOutage: true });
            data = data with
            {
                Pacing = pacing,
                Timeline = PageTimeline.Of(look.Timeline, who, part),
                Badge = PageBadge.Choose(PageRun.Of(seen), missing),
                TimeLeft = look.Status.Run?.TimeLeft?.ToString(),
                Alarms =
                    isOperator ? [.. PageAlarm.ListMissing(seen, data.Sites, view.State.LocalNodes), .. data.Alarms] : data.Alarms,
                Slowest = isOperator ? new PaceText(seen, pacing, data.Sites).Describe(data.Delay) : null,
                CurveEnds = isOperator ? [.. CurveEnds.Explain(seen, data.Measure, data.Sites)] : [],
            };
        }

        answer = JsonSerializer.SerializeToUtf8Bytes(PageFilter.Apply(data, caller, shown.Record), PageJson.Options);
        if (look.Answers.Count < AnswersMax)
        {
            look.Answers[reader] = answer;
        }

        return answer;
    }

    /// <summary>
    /// Returns the last snapshot if it is fresh, otherwise a new one. If the store hangs, returns the last known data with an
    /// alarm.
    /// </summary>
    private async Task<Look> PresentAsync(CancellationToken cancellation)
    {
        Task<Look> look;
        lock (_gate)
        {
            if (_look is not { IsCompleted: false } && (_lookedAt is not { } moment || time.GetElapsedTime(moment) >= Fresh))
            {
                (_look, _lookedAt) = (Task.Run(LookNow, CancellationToken.None), time.GetTimestamp());
            }

            look = _look!;
        }

        try
        {
            return await look.WaitAsync(LookMax, time, cancellation);
        }
        catch (TimeoutException)
        {
            return Stale();
        }
    }

    private Look Stale() =>
        new(Status(), _last?.Members ?? [], _last?.Result)
        {
            Inactive = _last?.Inactive ?? InactiveRuns.Snapshot.Empty, Timeline = _last?.Timeline,
        };

    /// <summary>Returns the seed node's status, with the displayed run instead of the queue's current run.</summary>
    private SeedStatus Status() => IsInactive ? view.Status() with { Run = InactiveRuns.StatusOf(shown) }
        : view.Status() with { Run = shown.Status() };

    private Look LookNow()
    {
        SeedStatus status = Status();
        if (!status.Store.IsReachable)
        {
            return Stale();
        }

        try
        {
            // Nodes report only to the leader, so a standby knows neither their states nor their machines.
            IReadOnlyList<MemberRow> members = status.Standing == "following" ? [] : view.Members(shown.RunId) ?? [];
            TimelineView? timeline = status.Run is { MeasuresSites: true, IsDeleted: false } ? TimelineOf(members) : null;
            members = IsInactive ? [.. members.Where(member => shown.HasEnded && member.Asked != 0)] : members;
            if (status.Run is { } run)
            {
                CatchUp(run.RunId);

                // More rounds may have been committed in the meantime. Read the status again so that the round count covers
                // every listed round.
                status = Status() is { Run: { } later } now && later.RunId == run.RunId ? now : status;
            }

            IReadOnlyList<string> queued = status.Run is null ? [] : view.Catalog.Queued();
            IReadOnlyList<SiteShare>? shares =
                status.Run is { MeasuresSites: true } ? view.Measured.ForOperators().Shares(shown.RunId) : null;
            bool namesCause = shares?.Any(site => site.SlowCause is not null || site.Cause is not null) == true;
            return _last = new Look(status, members, ResultOf(status))
            {
                Heard = _sites.Heard,
                Timeline = timeline,
                Late = [.. timeline?.Timeline.Rows.Where(row => row.IsLate && !shown.HasEnded).Select(row => row.Site) ?? []],
                Shares = namesCause ? view.Measured.Shares(shown.RunId) : shares, OperatorShares = shares, Queued = queued,
                Nodes = IsInactive ? null : ListNodes(members, shares),
                Inactive = inactive.Refresh(status),
            };
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // Return the last known data. The leadership state machine detects the store failure and raises an alarm.
            return Stale();
        }
    }

    /// <summary>The table shows the nodes as they are now, and an ended run has no straggler.</summary>
    private PageNodes? ListNodes(IReadOnlyList<MemberRow> members, IReadOnlyList<SiteShare>? shares) =>
        PageNodes.Create(view.Machines.Describe(members, shown.Meter?.Fleet, shown.HasEnded ? null : shares));

    private TimelineView TimelineOf(IReadOnlyList<MemberRow> members)
    {
        if (shown.OpenlySampledRun is not { } run)
        {
            return TimelineView.Secret;
        }

        Dictionary<int, string> names = members.ToDictionary(member => member.Client, member => member.Name);
        RunTimeline timeline = shown.Timeline?.Snapshot()
            ?? (_stored ??= TimelineCodec.Read(view.Catalog.Store.Timelines.Find(run)) ?? RunTimeline.Empty);
        return new TimelineView(timeline, site => names.GetValueOrDefault(site) ?? $"site {site}");
    }

    private void CatchUp(string run)
    {
        if (!_hasReports)
        {
            _sites.Begin(run);

            // Load the evaluations that sites reported to earlier leaders.
            foreach ((ClientId client, CentreReport report) in view.Results.Reports(run))
            {
                _sites.Hear(run, client, report);
            }

            _hasReports = true;
        }

        lock (_rounds)
        {
            _rounds.CatchUp(run, view.Catalog.Journal());
        }
    }

    /// <summary>Returns the sites' evaluations of the exported model, or null if the run has not ended.</summary>
    private CentresSummary? ResultOf(SeedStatus status)
    {
        if (status.Run is not { Phase: RunPhase.Ended } run)
        {
            _measuredAt = null;
            return null;
        }

        if (_measuredAt is { } moment && time.GetElapsedTime(moment) < MetricsFresh && _last?.Status.Run?.RunId == run.RunId)
        {
            return _last.Result;
        }

        _measuredAt = time.GetTimestamp();

        // The page shows a study's scores with its result.
        return run.IsStudy ? view.Results.Centres(run.RunId) : view.Centres(run.RunId);
    }

    /// <summary>
    /// Returns the exported model's metrics from the final secure aggregation of scores, for runs in which sites report no
    /// per-site metrics.
    /// </summary>
    private (ModelMetrics Metrics, int Round)? SummedOf(Look look) =>
        shown.SitesHidden is not null && look.Result is { Metrics: { } metrics, MetricsRound: { } round } ? (metrics, round) : null;

    private PageData ForOperator(Look look, PeerIdentity who, (int Round, long Heard) after, string? wanted)
    {
        (IReadOnlyList<string> measures, string? measure) = MeasuresOf(look, wanted, null);
        string run = look.Status.Run?.RunId ?? "";
        bool seesMachines = who.May(Operation.Administer);
        IReadOnlyList<SiteShare>? account = seesMachines ? look.OperatorShares : look.Shares;
        Dictionary<int, SiteShare>? shares = account?.ToDictionary(site => site.Centre);
        IReadOnlyList<StandstillRow>? standstills = IsInactive ? null : look.Status.Standstills;
        PageSite[] sites = [.. Shown(look.Members)
            .Select(member => SiteOf(look, member, measure, after, shares?.GetValueOrDefault(member.Client)))];
        return Base(look, "", after, measures, measure, isOperator: true) with
        {
            MayWish = who.May(Operation.Start),
            Run = look.Status.Run,
            IsInactive = IsInactive,
            Runs = look.Inactive.ListWith(ActiveRuns(look)),
            MoreRuns = look.Inactive.Omitted,
            Queued = look.Queued,
            RegionOf = look.Status.RegionOf,
            Alarms =
                [.. who.May(Operation.Audit) ? view.Alarms().Select(PageAlarm.Of) : [],
                .. look.Result?.Leak is { } leak ? [PageAlarm.Of(leak)] : (PageAlarm[])[],
                .. look.Result?.CodeWarning is { } code ? [PageAlarm.Of(code)] : (PageAlarm[])[],
                .. PageAlarm.ListLeftOut(account, sites)],
            MetricsProblem = look.Status.Run?.Measured?.Problem,
            Result = PageResult.Of(look.Result, measure),
            Quality = look.Result?.Summary is { } summary ? SummaryText.Of(summary) : null,
            News = IsInactive ? [] : [.. view.News?.Lines().Where(line => seesMachines || !line.IsForOperators) ?? []],
            Judged = measure is { } drawn ? Together(look, run, drawn, after) : [],
            JudgedBy = look.Status.Run?.Measured?.TestedSites ?? (SummedOf(look) is null ? _sites.Pooled(run) : 0),
            Spent = shown.Spending?.Most(look.Members),
            SitesHidden = shown.SitesHidden,
            Delay = shown.IsAsynchronous ? null : _sites.Delay(run),
            Events = [.. SiteEvents.Lines(account), .. StandstillRow.Summarise(standstills, time.GetUtcNow())],
            Nodes = seesMachines ? look.Nodes : null,
            SiteCount = look.Members.Count,
            SilentCount = look.Members.Count(member => MemberStates.IsMissing(member.State)),
            Sites = sites,
        };
    }

    private IReadOnlyList<double[]> Together(Look look, string run, string measure, (int Round, long Heard) after)
    {
        lock (_rounds)
        {
            if (_rounds.Tested(run, after.Round, measure) is { } points)
            {
                return PageResult.NamedOf(look.Result, measure) is { } last ? [.. points.Where(point => point[0] != last[0]).Append(last).OrderBy(point => point[0])] : points;
            }
        }

        if (SummedOf(look) is { } summed)
        {
            return ModelMeasures.Parse(measure).In(summed.Metrics) is { } value ? [[summed.Round, Math.Round(value, 4)]] : [];
        }

        lock (_rounds)
        {
            // Read the run.best-by metric from the round records, which also cover the rounds of earlier leaders.
            return _rounds.IsBestBy(measure) ? _rounds.Judged(run, after.Round, measure) : _sites.Together(run, measure, after.Heard, look.Heard);
        }
    }

    /// <summary>
    /// Returns the run's metrics and the metric to chart. In order of preference, the charted metric is the requested metric,
    /// the <c>run.best-by</c> metric, or the most common metric.
    /// </summary>
    private (IReadOnlyList<string> All, string? Drawn) MeasuresOf(Look look, string? wanted, ClientId? reader)
    {
        string run = look.Status.Run?.RunId ?? "";
        lock (_rounds)
        {
            IEnumerable<string> summed = ModelMeasures.Names.Where(name => SummedOf(look) is { } all && ModelMeasures.Parse(name).In(all.Metrics) is not null);
            string[] found =
            [
                .. _rounds.Measures(run, reader is null).Concat(_sites.Measures(run, reader)).Concat(summed)
                    .Distinct().OrderBy(name => CurveEnds.HasEnded(look.Status.Run, name)).ThenBy(Rank)
                    .ThenBy(ModelMeasures.Parse),
            ];
            return (found, found.Length == 0 ? null : found.FirstOrDefault(measure => measure == wanted, found[0]));
        }

        int Rank(string name) => _rounds.IsBestBy(name) ? 0 : name.StartsWith("train_", StringComparison.Ordinal) ? 5
            : ModelMeasures.Parse(name) switch { ModelMeasure.Named => 1, ModelMeasure.Accuracy => 2, ModelMeasure.R2 => 3, _ => 4 };
    }

    /// <summary>Returns all sites or, in a very large federation, the missing ones and those with the most updates.</summary>
    private static IEnumerable<MemberRow> Shown(IReadOnlyList<MemberRow> members) =>
        members.Count <= SitesMax ? members : members.OrderByDescending(member => MemberStates.IsMissing(member.State))
            .ThenByDescending(member => member.Counted ?? 0).ThenBy(member => member.Client).Take(SitesMax);

    /// <summary>
    /// Builds the dashboard data for a site: the site's entry, the run's progress and the seed node's measurements. Other
    /// sites' metrics are omitted, because they could reveal those sites' data.
    /// </summary>
    private PageData ForNode(Look look, PeerIdentity who, (int Round, long Heard) after, string? wanted)
    {
        (IReadOnlyList<string> measures, string? measure) = MeasuresOf(look, wanted, who.Client ?? new ClientId(-1));
        return Base(look, who.Name, after, measures, measure, isOperator: false) with
        {
            Run = look.Status.Run is not { } run ? null
                : new RunStatus(run.RunId, run.Wish, run.Phase, run.Committed, run.RoundsMax, null, run.MeasuredOn == "test" ? run.Loss : null, run.MeasuredOn == "test" ? run.Accuracy : null,
                    run.Epsilon, run.EpsilonMax, run.Delta, ExplainToSite(run),
                    MeasuredOn: run.MeasuredOn == "test" ? "test" : null)
                {
                    IsFailing = run.IsFailing, IsStudy = run.IsStudy, Purpose = run.Purpose, Outcome = run.Outcome,
                    Trees = run.Trees, TreesMax = run.TreesMax, CountsSteps = run.CountsSteps, Partial = run.Partial,
                },
            Runs = ActiveRuns(look),
            Spent = shown.Spending?.Most(look.Members.Where(member => member.Client == who.Client?.Value)),
            Sites = [.. look.Members.Where(member => member.Client == who.Client?.Value).Select(member => SiteOf(look, member, measure, after))],
        };
    }

    private static string? ExplainToSite(RunStatus run) =>
        run.Outcome == RunOutcome.Declined ? "it has ended, because sites that it needs have declined it" : run.DetailForSites;

    private PageData Base(Look look, string reader, (int Round, long Heard) after, IReadOnlyList<string> measures, string? measure, bool isOperator)
    {
        lock (_rounds)
        {
            return new PageData
            {
                Federation = kit.Identity.Federation,
                Seed = kit.Identity.Name,
                Reader = reader,
                MayWish = false,
                Now = time.GetUtcNow(),
                Standing = look.Status.Standing,
                IsIdle = look.Status.IsIdle,
                LeaderAddress = look.Status.Standing == "following" ? look.Status.LeaderAddress : null,
                Measures = measures,
                Measure = measure,
                IsPooled = isOperator && measure is not null && _rounds.Tested(look.Status.Run?.RunId, int.MaxValue, measure) is not null,
                Rounds = _rounds.After(look.Status.Run?.RunId, after.Round, measure, isOperator, look.Status.RegionOf is not null),
                Best = isOperator && _rounds.Run == look.Status.Run?.RunId ? _rounds.Best : null,
                IsApproximate = measure == "auc" && (_sites.HasMergedScores || (isOperator && look.Result?.Metrics?.IsApproximate == true)),
                Heard = look.Heard,
                Sites = [],
            };
        }
    }

    private PageRun[] ActiveRuns(Look look) =>
        [.. (look.Status.Runs ?? []).Select(run => PageRun.Of(run) with { IsCurrent = run.RunId == view.State.Current.RunId })];

    /// <param name="share">Null for a site's own page, because the account compares the site with the others.</param>
    private PageSite SiteOf(Look look, MemberRow member, string? measure, (int Round, long Heard) after, SiteShare? share = null)
    {
        (IReadOnlyList<SiteTask> tasks, IReadOnlyList<double[]> judged) = _sites.Of(look.Status.Run?.RunId ?? "", new ClientId(member.Client), measure ?? "", after.Heard, look.Heard);
        int pointsMax = PointsMax / Math.Min(look.Members.Count, SitesMax);
        judged = [.. Figures.Spread(judged.Count, pointsMax).Select(i => judged[i])];
        member = member with { State = StateOf(member, look.Status.Run?.Round) };
        IReadOnlyList<SiteTask> recent = _sites.ListTasks(shown.RunId, new ClientId(member.Client));
        var status = SiteStatus.Describe(
            member, share?.State, IsInactive || look.Status.Run?.Phase == RunPhase.Ended, time.GetUtcNow(),
            MayJoin(look.Status.Run, member.Name, share));
        return new PageSite(
            member.Client, member.Centres is { } centres ? $"{member.Name} (region of {centres})" : member.Name, member.State,
            member.Since, CountRows(member), member.Asked, member.Counted,
            [.. tasks.Select(task => new[] { task.Round, Math.Round(task.Seconds, 2), CodeOf(task.Outcome) })], shown.SitesHidden is null ? judged : [])
        {
            IsRegion = member.Centres is not null, SilentSince = member.SilentSince, Objection = member.Objection,
            IsLate = look.Late.Contains(member.Client),
            Status = status,
            SlowCause = share?.SlowCause,
            IsStraggler = share?.State?.Kind == IncidentKind.Straggler && status.Attention == Attention.Warning,

            // Without an account, a registered site may never have been in the run.
            HasOutage = share?.State is { IsOutage: true }
                || (status.Attention == Attention.Missing && (member.Since ?? member.SilentSince) is not null),
            TaskSeconds = FindTypicalSeconds(recent),
            HasMissedOpenRound =
                recent is [.., { Outcome: not SlotOutcome.Counted } last] && last.Round > look.Status.Run?.Committed,
            Shares = share is null ? null : ListShares(share),
            TestRows = shown.SitesHidden is null ? _sites.TestRowsOf(shown.RunId, new ClientId(member.Client)) : null,
        };
    }

    /// <summary>
    /// Returns a site's state at the time when the round's updates were counted, so that the state is consistent with the
    /// count.
    /// </summary>
    internal static string StateOf(MemberRow member, OpenRound? round)
    {
        if (round is null || member.State is not (MemberStates.Working or MemberStates.Idle))
        {
            return member.State;
        }

        return round.Working.Contains(new ClientId(member.Client)) ? MemberStates.Working : MemberStates.Idle;
    }

    /// <summary>Sites are also merely connected under secret sampling, and while a study waits for others.</summary>
    private bool MayJoin(RunStatus? run, string site, SiteShare? share) =>
        run is not null && shown.OpenlySampledRun is not null && shown.Record?.Excluded.Contains(site) != true
        && (!run.IsStudy || (share?.State is not null && run.Sites?.Contains(site) == true));

    /// <summary>A site states a weight of 1 if it withholds its count, and while it adds to a sum of columns or scores.</summary>
    private static long? CountRows(MemberRow member) => member.Examples > 1 ? member.Examples : null;

    private static double?[] ListShares(SiteShare share) =>
        [share.DataShare is { } data ? Math.Round(data, 3) : null, Math.Round(share.WorkShare, 3)];

    private static double? FindTypicalSeconds(IEnumerable<SiteTask> tasks)
    {
        double[] seconds = [.. tasks.Where(task => task.Outcome is SlotOutcome.Counted or SlotOutcome.Straggler)
            .Select(task => task.Seconds).Order()];
        return seconds is [] ? null : Math.Round(seconds[seconds.Length / 2], 3);
    }

    private static double CodeOf(SlotOutcome outcome) => outcome switch
    {
        SlotOutcome.Counted => 0,
        SlotOutcome.Straggler => 1,
        SlotOutcome.DroppedOut => 2,
        SlotOutcome.Declined => 3,
        _ => 4,
    };

    /// <summary>A snapshot of the run, with the responses built from it.</summary>
    private sealed record Look(SeedStatus Status, IReadOnlyList<MemberRow> Members, CentresSummary? Result)
    {
        /// <summary>The cursor into the sites' history at the time of the snapshot.</summary>
        public long Heard { get; init; }

        public TimelineView? Timeline { get; init; }

        /// <summary>The sites that are still working for a round that has closed.</summary>
        public HashSet<int> Late { get; init; } = [];

        public IReadOnlyList<SiteShare>? Shares { get; init; }

        /// <summary>The same account, with what it knows of the machines.</summary>
        public IReadOnlyList<SiteShare>? OperatorShares { get; init; }

        public PageNodes? Nodes { get; init; }

        public IReadOnlyList<string> Queued { get; init; } = [];

        public InactiveRuns.Snapshot Inactive { get; init; } = InactiveRuns.Snapshot.Empty;

        public ConcurrentDictionary<(string Reader, int Round, long Heard, string?, TimelineQuery), byte[]> Answers { get; } =
            new();
    }
}
