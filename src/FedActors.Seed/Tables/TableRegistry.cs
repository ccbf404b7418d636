namespace FedActors.Seed.Tables;

/// <summary>
/// Keeps what sites say of their tables, and tells each what the run that is led wants of it. A node that knows the last answer waits here for the next one. What a node has
/// said counts for one run, and as long as its process lives: the next may have another file. Safe for many threads.
/// </summary>
/// <param name="notLeading">Why this seed has nothing to tell; null while it leads.</param>
internal sealed class TableRegistry(Func<Refusal?> notLeading, TimeProvider time) : ITableRegistry
{
    // Shorter than a client waits for an answer.
    private static readonly TimeSpan NewsMax = TimeSpan.FromSeconds(2), GoneAfter = TimeSpan.FromSeconds(6);

    // A node that is in a run still, as after a restart of the seed, knocks before it asks what is wanted.
    private static readonly TimeSpan MaySpeakFor = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private readonly SortedDictionary<ClientId, ReportedTable> _told = [];
    private readonly HashSet<ClientId> _askers = [];
    private readonly SortedDictionary<ClientId, JudgedModel> _judged = [];
    private readonly Dictionary<string, long> _askedAt = [];
    private TaskCompletionSource _news = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private RunBrief? _brief;
    private bool _isBriefExpected;
    private int _version;
    private (RunDescription Description, Sha256Digest Digest)? _described;

    public SiteDecisions Decisions { get; } = new(time);

    /// <summary>The digest of the description that briefs carry; null before the first run.</summary>
    public Sha256Digest? DescriptionDigest => _gate.Read(() => _described?.Digest);

    public Action? Heard { get; set; }

    /// <summary>Told the name of a node whose file does not fit, and why.</summary>
    public Action<string, string>? MisfitReport { get; set; }

    /// <summary>The nodes whose files do not fit, with why, until they are back with others.</summary>
    public IReadOnlyList<string> Misfits => _gate.Read<IReadOnlyList<string>>(() => [.. _told.Values.Where(told => told.Flaw is not null).Select(told => $"{told.Site}: {told.Flaw}")]);

    /// <summary>The sites that are here, by number.</summary>
    public IReadOnlyList<ReportedTable> Present => _gate.Read<IReadOnlyList<ReportedTable>>(() => [.. _told.Values.Where(told => told.Flaw is null && time.GetElapsedTime(told.HeardAt) < GoneAfter && (told.ReadsSchema || time.GetElapsedTime(told.SinceAt, told.HeardAt) >= MaySpeakFor))]);

    /// <summary>How many nodes ask here what is wanted, because no run lets them in yet.</summary>
    public int Waiting => _gate.Read<int>(() => _brief is { Stage: RunStage.Wait } ? _told.Values.Count(told => told.Flaw is null && time.GetElapsedTime(told.HeardAt) < GoneAfter) : 0);

    /// <summary>The sites that have judged the last model since they were asked to, by number.</summary>
    public IReadOnlyDictionary<ClientId, JudgedModel> Judged => _gate.Read<IReadOnlyDictionary<ClientId, JudgedModel>>(() => new SortedDictionary<ClientId, JudgedModel>(_judged));

    /// <summary>Whether that node asks here what a run wants of it; others train as their own file says.</summary>
    public bool IsAsking(ClientId node) => _gate.Read(() => _askers.Contains(node));

    public IReadOnlyList<string> Asking =>
        _gate.Read<string[]>(() => [.. _askedAt.Where(site => time.GetElapsedTime(site.Value) < GoneAfter).Select(site => site.Key)]);

    public Refusal? RefusalOfOlder(PeerIdentity node)
    {
        if (_gate.Read(() => _brief) is not { Stage: not RunStage.Ended, Description: { Study: not null } or { Validation: not null } } brief)
        {
            return null;
        }

        string what = brief.Description.Study is null ? "cross-validated scores" : "analyses";
        _gate.Read(() => _askedAt[node.Name] = time.GetTimestamp());
        Decisions.Hear(node, Acceptance.Declined, $"its node is of an earlier release, which cannot compute {what}; upgrade it");
        return new Refusal(Reasons.NotInCohort,
            $"run {brief.Description.Run} computes {what}, which need protocol version {ProtocolVersion.Queries}. Upgrade this node to take part; "
            + "until then it waits for the next run.", Retryable: true, RetryAfterMilliseconds: 1000);
    }

    /// <summary>A run has ended whose last model every node judges now.</summary>
    public void Judge(RunBrief brief)
    {
        lock (_gate)
        {
            _judged.Clear();
            Tell(brief);
        }
    }

    /// <summary>A run begins, for which every node has to say anew what its table is like.</summary>
    /// <param name="isAgain">Whether the same run begins again, so that files which did not fit still do not.</param>
    public void Gather(RunBrief brief, bool isAgain = false)
    {
        lock (_gate)
        {
            foreach (ClientId client in _told.Where(told => told.Value.ReadsSchema && !(isAgain && told.Value.Flaw is not null)).Select(told => told.Key).ToArray())
            {
                _told.Remove(client);
            }

            Tell(brief);
        }
    }

    /// <summary>From now on the briefs of that run carry this description, on which sites decide.</summary>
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

    /// <summary>Whether no run has begun with what sites have said.</summary>
    private bool IsOpen => _brief is null or { Stage: RunStage.Wait or RunStage.Ended };

    /// <summary>A first brief follows in a moment. Until then nodes wait for it, instead of being sent to other seeds.</summary>
    public void ExpectBrief() => _gate.Read(() => _isBriefExpected = true);

    /// <summary>From now on the nodes are told this; null where there is nothing to tell, because another seed leads.</summary>
    public void Tell(RunBrief? brief)
    {
        TaskCompletionSource news;
        lock (_gate)
        {
            RunDescription? description = _described?.Description is { } known && brief is not null && known.Covers(brief.Run) ? known : null;
            _brief = brief is null ? null : brief with { Version = ++_version, Description = description };
            (news, _isBriefExpected) = (_news, false);
            _news = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        news.TrySetResult();
    }

    /// <summary>A node is at the door without having said anything: its data are no table, or it is of an earlier release.</summary>
    public void Knock(PeerIdentity node)
    {
        lock (_gate)
        {
            ReportedTable? known = _told.GetValueOrDefault(node.Client!.Value);
            long now = time.GetTimestamp();
            _told[node.Client.Value] = known is { ReadsSchema: true } ? known with { HeardAt = now } : new ReportedTable(node.Name, null, now, ReadsSchema: false) { SinceAt = known?.SinceAt ?? now };
        }

        Heard?.Invoke();
    }

    /// <summary>While columns are added up, a node that told none of its own has to wait; null for the others.</summary>
    public Refusal? RefusalOf(PeerIdentity node) =>
        _gate.Read<Refusal?>(() => _told.TryGetValue(node.Client!.Value, out ReportedTable? told) && told.Table is { GivesSums: true } ? null
            : new Refusal(Reasons.ColumnsFirst, "the sites add up the columns of their tables first; connect again.", Retryable: true, RetryAfterMilliseconds: 200));

    /// <summary>While scores are added up, a node that has none has to wait; null for the others.</summary>
    public Refusal? RefusalOfScores(PeerIdentity node) => _gate.Read<Refusal?>(() => _judged.GetValueOrDefault(node.Client!.Value) is { } judged
        && (_brief is { IsOfMetricsOnly: true } ? judged.HasMetrics : judged.HasScores) ? null : ScoresFirst);

    /// <summary>Why nobody gets a session while the sites describe their tables.</summary>
    public static Refusal ColumnsFirst { get; } = new(
        Reasons.ColumnsFirst, "the sites agree on the columns of their tables first; connect again.", Retryable: true, RetryAfterMilliseconds: 300);

    /// <summary>Why nobody trains while the sites say how good a run's last model is.</summary>
    public static Refusal ScoresFirst { get; } =
        new(Reasons.ScoresFirst, "the run has ended, and the sites add up how good its last model is; connect again.", Retryable: true, RetryAfterMilliseconds: 300);

    public async Task<(byte[]? Answer, Problem? Problem)> AnswerAsync(PeerIdentity node, byte[]? said, int after, CancellationToken cancellation)
    {
        ClientId client = node.Client!.Value;
        _gate.Read(() => _askedAt[node.Name] = time.GetTimestamp());
        if (said is not null && Read(said, AgreementJson.Default.SiteDecision) is { Decision: { } decision } position)
        {
            // A site that is told of the run's end has nothing left to decide.
            RunBrief? present = _gate.Read(() => _brief);
            if (position.Run is { } run && run != present?.Description?.Run)
            {
                // The site has yet to learn of the present run.
                decision = Acceptance.Considering;
            }

            Decisions.Hear(node, present is { Stage: RunStage.Ended } ? Acceptance.Accepted : decision, position.Flaw);
            if (decision is Acceptance.Waiting or Acceptance.Declined)
            {
                // What the site has described no longer counts.
                _gate.Read(() => _told.Remove(client));
            }

            Heard?.Invoke();

            // Nodes without a table decide too, and are not waited for at the end of a run.
            return Answer(present);
        }

        if (said is not null && Read(said, AgreementJson.Default.JudgedModel) is { } judged)
        {
            lock (_gate)
            {
                _judged[client] = judged;
            }

            Heard?.Invoke();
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
                return (null, new Problem(400, Reasons.Malformed, $"This is no description of a table: {error.Message}", Retryable: false));
            }

            lock (_gate)
            {
                // What training has begun with stands.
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

            Heard?.Invoke();
        }

        if (said is null && after < 0)
        {
            // Who has heard nothing yet has just started, perhaps with another table or other settings than before.
            Forget(client);
        }

        return Answer(await BriefAsync(client, node.Name, after, cancellation));
    }

    private (byte[]? Answer, Problem? Problem) Answer(RunBrief? brief) =>
        brief is null ? (null, NotLeading()) : (JsonSerializer.SerializeToUtf8Bytes(brief, AgreementJson.Default.RunBrief), null);

    /// <summary>Null if the node has said something of another kind.</summary>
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

    /// <summary>What a process said that is gone does not count, unless the run has begun with it.</summary>
    private void Forget(ClientId client, SiteTable? said = null)
    {
        lock (_gate)
        {
            if (IsOpen && _told.TryGetValue(client, out ReportedTable? told) && told.ReadsSchema && (said is null || ReferenceEquals(told.Table, said)))
            {
                _told.Remove(client);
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
                (brief, news) = (_brief, _news.Task);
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
        return Problem.From(notLeading() ?? new Refusal(Reasons.NoLeader, "the lead changes at this moment; ask again.", Retryable: true, RetryAfterMilliseconds: 100));
    }
}

/// <summary>A site that has said what its table is like, or that it does not say it.</summary>
/// <param name="Table">What it said; null where its policy lets out nothing, or its data are no table.</param>
/// <param name="ReadsSchema">Whether it reads its table by the run's schema; a node of an earlier release, or one without a table, only knocks.</param>
internal sealed record ReportedTable(string Site, SiteTable? Table, long HeardAt, bool ReadsSchema)
{
    /// <summary>The site's number, if it has described itself.</summary>
    public ClientId Client { get; init; }

    public long SinceAt { get; init; }

    /// <inheritdoc cref="SiteDecision.Threshold"/>
    public int? Threshold { get; init; }

    /// <summary>Whether it asks for briefs although it has no table, as a script with its own data does.</summary>
    public bool HasOwnData { get; init; }

    public bool HasTable => ReadsSchema && !HasOwnData;

    /// <summary>Why its file does not fit, as it said before it ended; null where it takes part.</summary>
    public string? Flaw { get; init; }
}
