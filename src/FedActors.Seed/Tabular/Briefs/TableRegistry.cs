namespace FedActors.Seed.Tabular.Briefs;

/// <summary>
/// Collects the sites' table descriptions and announces the current step of the run (<c>RunBrief</c>). A node that already has
/// the latest announcement long-polls for the next one. A description is valid for one run and one node process, because a
/// restarted node may have a different data file. Thread-safe.
/// </summary>
/// <param name="notLeading">Returns the refusal to send if this seed node is not the leader; null while it leads.</param>
internal sealed class TableRegistry(Func<Refusal?> notLeading, TimeProvider time) : ITableRegistry
{
    private const string OtherProject = "the current run belongs to a project that does not include this site";

    // The long-poll timeout is shorter than a node's request timeout.
    private static readonly TimeSpan NewsMax = TimeSpan.FromSeconds(2), GoneAfter = TimeSpan.FromSeconds(6);

    // The time that a node is given to start polling. A node that is still in a run, for example after a seed node restart,
    // opens a session before it polls. A node that has polled before gets much longer.
    private static readonly TimeSpan MaySpeakFor = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private readonly SortedDictionary<ClientId, ReportedTable> _told = [];

    // The descriptions of nodes that have disconnected, until they return.
    private readonly SortedDictionary<ClientId, ReportedTable> _departed = [];
    private readonly HashSet<ClientId> _askers = [];
    private readonly SortedDictionary<ClientId, JudgedModel> _judged = [];
    private readonly ChangeSignal _news = new();
    private RunBrief? _brief;
    private bool _isBriefExpected;

    // Versions start at a random value, so that a node does not mistake a new leader's step for one that it has answered.
    private int _version = Random.Shared.Next(1 << 30);
    private (RunDescription Description, Sha256Digest Digest)? _described;

    public SiteDecisions Decisions { get; private set; } = new(time);

    /// <summary>Called with each table description that a site sends.</summary>
    public Action<string, SiteTable>? Described { get; set; }

    /// <summary>Called with a site that has accepted the run, and whose node should now have a record of it.</summary>
    public Action<string>? Recorded { get; set; }

    /// <summary>Returns a site's <see cref="RunBrief.LastRun"/>.</summary>
    public Func<string, string?>? FindLastRun { get; set; }

    /// <summary>Null until the run's rounds begin.</summary>
    public INewcomers? Newcomers { get; set; }

    /// <summary>The run's table of columns with the kinds that the agreement has settled; null if there are none.</summary>
    public ColumnTable? Settled { get; private set; }

    /// <summary>The digest of the run description that is sent to nodes; null before the first run.</summary>
    public Sha256Digest? DescriptionDigest => _gate.Read(() => _described?.Digest);

    /// <summary>Raised when a site reports something.</summary>
    public ChangeSignal Heard { get; } = new();

    /// <summary>Called with the node's name and the reason when a node's data file does not match the run.</summary>
    public Action<string, string>? MisfitReport { get; set; }

    /// <summary>
    /// The nodes whose data files do not match the run, with the reasons. A node stays listed until it reconnects with a
    /// different file.
    /// </summary>
    public IReadOnlyList<string> Misfits => _gate.Read<IReadOnlyList<string>>(() => [.. _told.Values.Where(told => told.Flaw is not null).Select(told => $"{told.Site}: {told.Flaw}")]);

    /// <summary>The sites that are present, ordered by client number.</summary>
    public IReadOnlyList<ReportedTable> Present => _gate.Read<IReadOnlyList<ReportedTable>>(() =>
        [.. _told.Values.Where(told => told.Flaw is null && time.GetElapsedTime(told.HeardAt) < GoneAfter && (told.ReadsSchema
            || time.GetElapsedTime(
                told.SinceAt, told.HeardAt) >= (_askers.Contains(told.Client) ? GoneAfter * 5 : MaySpeakFor)))]);

    /// <summary>The present sites, and those that have described their data for this run and have left since.</summary>
    public IReadOnlyList<ReportedTable> Visitors => _gate.Read<IReadOnlyList<ReportedTable>>(() =>
    [
        .. Present.Concat(_told.Values.Where(told => told.ReadsSchema)).Concat(_departed.Values)
            .DistinctBy(told => told.Client).Where(told => told.Flaw is null).OrderBy(told => told.Client),
    ]);

    /// <summary>The number of nodes that are polling this registry because no run admits them yet.</summary>
    public int Waiting => _gate.Read<int>(() => _brief is { Stage: RunStage.Wait } ? _told.Values.Count(told => told.Flaw is null && time.GetElapsedTime(told.HeardAt) < GoneAfter) : 0);

    /// <summary>
    /// The sites that have evaluated the last model since the evaluation was requested, keyed by client number.
    /// </summary>
    public IReadOnlyDictionary<ClientId, JudgedModel> Judged => _gate.Read<IReadOnlyDictionary<ClientId, JudgedModel>>(() => new SortedDictionary<ClientId, JudgedModel>(_judged));

    /// <summary>Returns the digest that a node of the given protocol version computes from the description.</summary>
    public Sha256Digest? DescriptionDigestFor(int version) => _gate.Read(() => _described?.Description) switch
    {
        { } whole when version < ProtocolVersion.Code =>
            (whole with { Method = whole.Method with { Code = null, Automatic = null } }).Digest(),
        { Method.Code: { } code } whole when version < ProtocolVersion.CarriedCode =>
            (whole with
            {
                Method = whole.Method with { Code = code with { Archive = null, IsRequired = false, LoadsData = null } },
            }).Digest(),
        _ => DescriptionDigest,
    };

    /// <summary>Whether the node polls for the run's steps. Other nodes train according to their own configuration.</summary>
    public bool IsAsking(ClientId node) => _gate.Read(() => _askers.Contains(node));

    public Refusal? RefusalOfOutsider(PeerIdentity node) => !TurnsAway(node) ? null
        : new Refusal(Reasons.NotInCohort, $"{OtherProject}.", Retryable: true, RetryAfterMilliseconds: 1000);

    public Refusal? RefusalOfOlder(PeerIdentity node, int version)
    {
        RunDescription? run =
            _gate.Read(() => BriefFor(node.Name)) is { Stage: not RunStage.Ended } brief ? brief.Description : null;
        (string what, int needed) = run switch
        {
            { Method.Code.IsRequired: true } => ("updates with code that a run brings", ProtocolVersion.CarriedCode),
            { Data.TimeColumn: not null } => ("scores on the latest rows", ProtocolVersion.TimeSplit),
            { Study: not null } => ("analyses", ProtocolVersion.Queries),
            { Validation: not null } => ("cross-validated scores", ProtocolVersion.Queries),
            _ => ("", 0),
        };
        if (version >= needed)
        {
            return null;
        }

        Decisions.Hear(new SiteVerdict(
            node.Name, Acceptance.Declined, DeclineCause.Unavailable,
            $"its node runs an earlier release, which cannot compute {what}; upgrade it"));
        return new Refusal(Reasons.NotInCohort,
            $"run {run!.Run} computes {what}, which need protocol version {needed}. Upgrade this "
            + "node to take part; until then, the node will wait for the next run.", Retryable: true, RetryAfterMilliseconds: 1000);
    }

    /// <summary>Asks every node to evaluate the last model of an ended run.</summary>
    public void Judge(RunBrief brief)
    {
        lock (_gate)
        {
            _judged.Clear();
            Tell(brief);
        }
    }

    /// <summary>Forgets the previous run at this address. Nodes wait until the new run's first step is announced.</summary>
    /// <param name="settled">The <see cref="Settled"/> table of a run that resumes.</param>
    public void Begin(SiteDecisions decisions, ColumnTable? settled = null) => _gate.Read(() =>
        (Decisions, Settled, Newcomers, _described, _brief, _isBriefExpected) = (decisions, settled, null, null, null, true));

    /// <summary>Announces settled kinds. A node then reads its table again, and describes it.</summary>
    public void ReadBy(ColumnTable settled)
    {
        lock (_gate)
        {
            Settled = settled;
            Repeat();
        }
    }

    /// <summary>Begins a run, for which every node must describe its table again.</summary>
    /// <param name="isAgain">Whether the same run is restarting, in which case reports of mismatched files are kept.</param>
    public void Gather(RunBrief brief, bool isAgain = false)
    {
        lock (_gate)
        {
            foreach (ClientId client in _told.Where(told => told.Value.ReadsSchema && !(isAgain && told.Value.Flaw is not null)).Select(told => told.Key).ToArray())
            {
                _told.Remove(client);
            }

            _departed.Clear();

            // Nodes that knocked while no run asked for their tables have had no chance to describe them.
            foreach ((ClientId client, ReportedTable knocked) in _told.ToArray())
            {
                _told[client] = knocked with { SinceAt = time.GetTimestamp() };
            }

            Tell(brief);
        }
    }

    /// <summary>Sets the run description that is sent to the sites for their decision.</summary>
    public void Describe(RunDescription description)
    {
        Sha256Digest digest = description.Digest();
        lock (_gate)
        {
            if (digest == _described?.Digest)
            {
                return;
            }

            _described = (description, digest);
            Decisions.Clear();
            if (_brief is { } brief && description.Covers(brief.Run))
            {
                Tell(brief);
            }
        }
    }

    /// <summary>Whether all of these sites still offer their column sums.</summary>
    public bool AllGiveSums(IEnumerable<ReportedTable> sites) =>
        _gate.Read(() => _told.Values.Where(told => told.Table is { GivesSums: true }).Select(told => told.Site).ToHashSet()).IsSupersetOf(sites.Select(site => site.Site));

    /// <summary>Whether the table descriptions may still change, which is the case until a run begins to use them.</summary>
    private bool IsOpen => _brief is null or { Stage: RunStage.Wait or RunStage.Ended };

    /// <summary>
    /// Indicates that a step announcement will be published shortly. Until then, nodes wait instead of being redirected to
    /// other seed nodes.
    /// </summary>
    public void ExpectBrief() => _gate.Read(() => _isBriefExpected = true);

    /// <summary>Announces a step of the run to the nodes. Pass null if this seed node is not the leader.</summary>
    public void Tell(RunBrief? brief)
    {
        lock (_gate)
        {
            RunDescription? description = _described?.Description is { } known && brief is not null && known.Covers(brief.Run) ? known : null;
            description = Settled is null ? description : description?.ReadBy(Settled);
            _brief = brief is null ? null : brief with { Version = ++_version, Description = description };
            _isBriefExpected = false;
        }

        _news.Raise();
    }

    /// <summary>Announces the current step again, because <see cref="Newcomers"/> has news for a site.</summary>
    public void Repeat()
    {
        lock (_gate)
        {
            if (_brief is not null)
            {
                Tell(_brief);
            }
        }
    }

    /// <summary>
    /// Records a node that opens a session without describing a table, because it has no table or runs an earlier release.
    /// </summary>
    public void Knock(PeerIdentity node)
    {
        if (TurnsAway(node))
        {
            return;
        }

        lock (_gate)
        {
            ReportedTable? known = _told.GetValueOrDefault(node.Client!.Value);
            long now = time.GetTimestamp();
            _told[node.Client.Value] = known is { ReadsSchema: true } ? known with { HeardAt = now } : new ReportedTable(
                node.Name, null, now, ReadsSchema: false) { SinceAt = known?.SinceAt ?? now, Client = node.Client.Value };
        }

        Heard.Raise();
    }

    /// <summary>
    /// Returns the refusal for a node that offers no column sums while columns are being summed; null for other nodes.
    /// </summary>
    public Refusal? RefusalOf(PeerIdentity node) =>
        _gate.Read<Refusal?>(() => _told.TryGetValue(node.Client!.Value, out ReportedTable? told) && told.Table is { GivesSums: true } ? null
            : new Refusal(Reasons.ColumnsFirst, "the sites are still computing their column statistics; connect "
                + "again.", Retryable: true, RetryAfterMilliseconds: 200));

    /// <summary>The refusal for all sessions while the sites describe their tables.</summary>
    public static Refusal ColumnsFirst { get; } = new(
        Reasons.ColumnsFirst, "the sites' columns are still being compared; connect "
            + "again.", Retryable: true, RetryAfterMilliseconds: 300);

    /// <summary>The refusal for training sessions while the sites score a run's last model.</summary>
    public static Refusal ScoresFirst { get; } =
        new(Reasons.ScoresFirst, "the run has ended, and the sites' scores for the last model are being summed; connect "
            + "again.", Retryable: true, RetryAfterMilliseconds: 300);

    public async Task<(byte[]? Answer, Problem? Problem)> AnswerAsync(PeerIdentity node, byte[]? said, int after, CancellationToken cancellation)
    {
        ClientId client = node.Client!.Value;
        while (said is not null && Decisions.PauseOf(node.Name) is { Ticks: > 0 } pause)
        {
            await Task.Delay(pause, time, cancellation);
        }

        said = TurnsAway(node) ? null : said;
        if (said is not null && Read(said, AgreementJson.Default.SiteDecision) is { Decision: { } decision } position)
        {
            (RunBrief? present, SiteDecisions decisions) = _gate.Read(() => (BriefFor(node.Name), Decisions));
            if (position.Run is { } run && run != present?.Description?.Run)
            {
                // The decision is about an earlier run; the site has not seen the current one yet.
                decision = Acceptance.Considering;
            }

            // A site that has been told of the run's end has nothing left to decide.
            DeclineCause? cause = decision == Acceptance.Declined
                ? position.Cause ?? LegacyDecisions.CauseOf(position.Flaw ?? "") : null;
            decisions.Hear(new SiteVerdict(
                node.Name, present is { Stage: RunStage.Ended } ? Acceptance.Accepted : decision, cause, position.Flaw)
            {
                Failure = cause == DeclineCause.Unavailable && present is not { Stage: RunStage.Ended } ? position.Failure : null,
            });
            if (decision is Acceptance.Waiting or Acceptance.Declined)
            {
                // The site's earlier description no longer applies.
                _gate.Read(() => _told.Remove(client) | _departed.Remove(client));
            }

            Heard.Raise();

            // Answer without registering the node as polling. Nodes without a table also send decisions, and the run must not
            // wait for their evaluations when it ends.
            return Answer(present, node.Name);
        }

        if (said is not null && Read(said, AgreementJson.Default.WordOffer) is { } offer)
        {
            // An offer answers one announcement. The node repeats it if it still applies to the next.
            RunBrief? present = _gate.Read(() => BriefFor(node.Name));
            if (present is { Stage: RunStage.Train } && present.Version == after && !Decisions.Excludes(node.Name))
            {
                Newcomers?.Hear(node, offer);
            }

            return Answer(present, node.Name);
        }

        if (said is not null && Read(said, AgreementJson.Default.JudgedModel) is { } judged)
        {
            lock (_gate)
            {
                _judged[client] = judged;
            }

            Heard.Raise();
        }
        else if (said is not null)
        {
            SiteTable? table;
            string? flaw;
            bool hasOwnData;
            int? threshold;
            try
            {
                SiteDecision? instead = JsonSerializer.Deserialize(said, AgreementJson.Default.SiteDecision);
                (flaw, hasOwnData, threshold) = (instead?.Flaw, instead?.HasOwnData == true, instead?.Threshold);
                table = flaw is null && !hasOwnData && threshold is null
                    ? JsonSerializer.Deserialize(said, AgreementJson.Default.SiteTable) : null;
            }
            catch (JsonException error)
            {
                return (null, new Problem(400, Reasons.Malformed, "The table description is invalid: "
                    + $"{error.Message}", Retryable: false));
            }

            lock (_gate)
            {
                // Once training has begun, a mismatch report does not replace the table description that is in use.
                if (flaw is null || IsOpen || _brief!.Stage == RunStage.Sum || !_told.ContainsKey(client))
                {
                    _told[client] = new ReportedTable(node.Name, table, time.GetTimestamp(), ReadsSchema: true)
                    {
                        Client = client, Flaw = flaw, HasOwnData = hasOwnData, Threshold = threshold,
                    };
                }
            }

            if (flaw is not null)
            {
                MisfitReport?.Invoke(node.Name, flaw);
            }
            else
            {
                Decisions.Hear(new SiteVerdict(node.Name, Acceptance.Accepted));
                if (!hasOwnData && table is null or { Memory: not null })
                {
                    Recorded?.Invoke(node.Name);
                }

                if (table is not null)
                {
                    Described?.Invoke(node.Name, table);
                    Newcomers?.Hear(node, table);
                }
            }

            Heard.Raise();
        }

        if (said is null && after < 0)
        {
            // A node that has not received any step announcement has just started, possibly with a different table or settings.
            Forget(client);
        }

        return Answer(await BriefAsync(client, node.Name, after, cancellation), node.Name);
    }

    /// <summary>Declines the run for a site outside its project, so that the run does not wait for that site.</summary>
    private bool TurnsAway(PeerIdentity node)
    {
        (SiteDecisions decisions, RunBrief? brief) = _gate.Read(() => (Decisions, _brief));
        if (decisions.IsOutsider(node.Name) && brief is not { Stage: RunStage.Ended })
        {
            _gate.Read(() => _told.Remove(node.Client!.Value) | _departed.Remove(node.Client.Value));
            decisions.Hear(new SiteVerdict(node.Name, Acceptance.Declined));
            Heard.Raise();
        }

        return decisions.IsOutsider(node.Name);
    }

    /// <summary>A site outside the run's project learns only whether the run has ended. The caller holds the lock.</summary>
    private RunBrief? BriefFor(string site) => _brief is null || !Decisions.IsOutsider(site) ? _brief
        : new("", RunStage.Ended) { Version = _brief.Version, Detail = OtherProject, IsIdle = _brief.Stage != RunStage.Ended };

    /// <summary>A site that does not take part gets no schema, which holds the other sites' pooled statistics.</summary>
    private (byte[]? Answer, Problem? Problem) Answer(RunBrief? brief, string site)
    {
        brief = brief is { Schema: not null } or { IsRefused: true } && Decisions.Excludes(site)
            ? new RunBrief(brief.Description?.Run ?? brief.Run,
                RunStage.Describe) { Version = brief.Version, Description = brief.Description }
            : brief;
        if (brief is null)
        {
            return (null, NotLeading());
        }

        // A region passes on its parent's announcement, but not its sites' words.
        brief = Newcomers?.Brief(site, brief) ?? brief with { TakesWords = false };
        brief = brief with { LastRun = brief.Description is null ? null : FindLastRun?.Invoke(site) };
        return (JsonSerializer.SerializeToUtf8Bytes(brief, AgreementJson.Default.RunBrief), null);
    }

    /// <summary>Deserialises a message, or returns null if it is of another type.</summary>
    private static T? Read<T>(byte[] said, System.Text.Json.Serialization.Metadata.JsonTypeInfo<T> type)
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

    /// <summary>
    /// Discards the table description from a node process that has exited or disconnected, unless the run has already begun
    /// with that description.
    /// </summary>
    private void Forget(ClientId client, SiteTable? said = null)
    {
        lock (_gate)
        {
            if (IsOpen && _told.TryGetValue(client, out ReportedTable? told) && told.ReadsSchema && (said is null || ReferenceEquals(told.Table, said)))
            {
                _told.Remove(client);
                _departed[client] = told;
            }

            if (said is null)
            {
                _departed.Remove(client);
            }
        }
    }

    private async Task<RunBrief?> BriefAsync(ClientId client, string name, int after, CancellationToken cancellation)
    {
        long began = time.GetTimestamp();
        while (true)
        {
            Task news;
            RunBrief? brief;
            bool hasSaid, isNews;
            ReportedTable? told;
            lock (_gate)
            {
                (brief, news) = (BriefFor(name), _news.Next);
                isNews = brief is null ? !_isBriefExpected : brief.Version != after;
                _askers.Add(client);
                hasSaid = _told.TryGetValue(client, out told) && told.ReadsSchema;
                if (hasSaid)
                {
                    _told[client] = told! with { Site = name, HeardAt = time.GetTimestamp() };
                }
            }

            TimeSpan left = NewsMax - time.GetElapsedTime(began);
            if (isNews || left <= TimeSpan.Zero)
            {
                return brief is { Stage: RunStage.Wait } && !hasSaid ? brief with { Stage = RunStage.Describe } : brief;
            }

            await news.WaitAsync(left, time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (cancellation.IsCancellationRequested && told?.Table is { } gone)
            {
                Forget(client, gone);
            }

            cancellation.ThrowIfCancellationRequested();
        }
    }

    private Problem NotLeading()
    {
        return Problem.From(notLeading() ?? new Refusal(Reasons.NoLeader, "leadership is changing; try "
            + "again.", Retryable: true, RetryAfterMilliseconds: 100));
    }
}

/// <summary>A site's table description, or its refusal to give one.</summary>
/// <param name="Table">The description; null if the site's policy discloses nothing or its data is not a table.</param>
/// <param name="ReadsSchema">
/// Whether the node reads its table with the run's schema. False for nodes of earlier releases and nodes without a table.
/// </param>
internal sealed record ReportedTable(string Site, SiteTable? Table, long HeardAt, bool ReadsSchema)
{
    /// <summary>The site's client number, if the site has sent a description.</summary>
    public ClientId Client { get; init; }

    public long SinceAt { get; init; }

    /// <inheritdoc cref="SiteDecision.Threshold"/>
    public int? Threshold { get; init; }

    /// <summary>
    /// Whether the node polls for the run's steps although it has no table, as is the case if its script loads its own data.
    /// </summary>
    public bool HasOwnData { get; init; }

    public bool HasTable => ReadsSchema && !HasOwnData;

    /// <summary>
    /// The reason why the site's data file does not match the run, as reported before its node exited; null if the site takes
    /// part.
    /// </summary>
    public string? Flaw { get; init; }
}
