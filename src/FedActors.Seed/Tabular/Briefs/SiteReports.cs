namespace FedActors.Seed.Tabular.Briefs;

/// <summary>
/// What the nodes at one address have reported. A table description is valid for one run and one node process, because a
/// restarted node may have a different data file. Thread-safe.
/// </summary>
/// <param name="gate">The lock of the <see cref="BriefBoard"/>.</param>
internal sealed class SiteReports(Lock gate, BriefBoard board, TimeProvider time)
{
    private static readonly TimeSpan GoneAfter = TimeSpan.FromSeconds(6);

    // The time that a node is given to start polling. A node that is still in a run, for example after a seed node restart,
    // opens a session before it polls. A node that has polled before gets much longer.
    private static readonly TimeSpan MaySpeakFor = TimeSpan.FromSeconds(3);

    private readonly SortedDictionary<ClientId, ReportedTable> _told = [];

    // The descriptions of nodes that have disconnected, until they return.
    private readonly SortedDictionary<ClientId, ReportedTable> _departed = [];
    private readonly HashSet<ClientId> _askers = [];
    private readonly SortedDictionary<ClientId, JudgedModel> _judged = [];

    /// <summary>
    /// The nodes whose data files do not match the run, with the reasons. A node stays listed until it reconnects with a
    /// different file.
    /// </summary>
    public IReadOnlyList<string> Misfits =>
        gate.Read(() => _told.Values.Where(told => told.Flaw is not null).Select(told => $"{told.Site}: {told.Flaw}").ToArray());

    /// <summary>The sites that are present, ordered by client number.</summary>
    public IReadOnlyList<ReportedTable> Present =>
        gate.Read(() => _told.Values.Where(told => IsHere(told) && (told.ReadsSchema || HasHadItsSay(told))).ToArray());

    /// <summary>The present sites, and those that have described their data for this run and have left since.</summary>
    public IReadOnlyList<ReportedTable> Visitors => gate.Read<IReadOnlyList<ReportedTable>>(() =>
    [
        .. Present.Concat(_told.Values.Where(told => told.ReadsSchema)).Concat(_departed.Values)
            .DistinctBy(told => told.Client).Where(told => told.Flaw is null).OrderBy(told => told.Client),
    ]);

    /// <inheritdoc cref="IAnnouncer.Waiting"/>
    public int Waiting => gate.Read(() => board.Stage == RunStage.Wait ? _told.Values.Count(IsHere) : 0);

    /// <summary>The sites that have evaluated the last model since the evaluation was requested.</summary>
    public IReadOnlyDictionary<ClientId, JudgedModel> Judged =>
        gate.Read(() => new SortedDictionary<ClientId, JudgedModel>(_judged));

    /// <summary>Whether the table descriptions may still change, which is the case until a run begins to use them.</summary>
    private bool IsOpen => board.Stage is null or RunStage.Wait or RunStage.Ended;

    /// <inheritdoc cref="IAnnouncer.Follows"/>
    public bool IsAsking(ClientId node) => gate.Read(() => _askers.Contains(node));

    public bool HasJudged(ClientId node) => gate.Read(() => _judged.ContainsKey(node));

    public bool GivesSums(ClientId node) => gate.Read(() => _told.GetValueOrDefault(node)?.Table is { GivesSums: true });

    /// <summary>Whether all of these sites still offer their column sums.</summary>
    public bool AllGiveSums(IEnumerable<ReportedTable> sites) => gate.Read(() => sites.All(site => GivesSums(site.Client)));

    /// <summary>Requires every node to describe its table again.</summary>
    /// <param name="keepsMisfits">Whether reports of mismatched files still hold, because the same run is restarting.</param>
    public void ForgetTables(bool keepsMisfits)
    {
        lock (gate)
        {
            _departed.Clear();
            foreach ((ClientId client, ReportedTable told) in _told.ToArray())
            {
                if (told.ReadsSchema && !(keepsMisfits && told.Flaw is not null))
                {
                    _told.Remove(client);
                    continue;
                }

                // Nodes that knocked while no run asked for their tables have had no chance to describe them.
                _told[client] = told with { SinceAt = time.GetTimestamp() };
            }
        }
    }

    public void ForgetEvaluations()
    {
        lock (gate)
        {
            _judged.Clear();
        }
    }

    public void Add(ClientId node, JudgedModel judged) => gate.Read(() => _judged[node] = judged);

    public void Add(ReportedTable told)
    {
        lock (gate)
        {
            // Once training has begun, a mismatch report does not replace the table description that is in use.
            if (told.Flaw is null || IsOpen || board.Stage == RunStage.Sum || !_told.ContainsKey(told.Client))
            {
                _told[told.Client] = told;
            }
        }
    }

    /// <summary>Records a node that opens a session without describing a table, because it has none.</summary>
    public void NoteSession(ClientId node, string site)
    {
        lock (gate)
        {
            (ReportedTable? known, long now) = (_told.GetValueOrDefault(node), time.GetTimestamp());
            _told[node] = known is { ReadsSchema: true } ? known with { HeardAt = now }
                : new ReportedTable(site, null, now, ReadsSchema: false) { SinceAt = known?.SinceAt ?? now, Client = node };
        }
    }

    /// <summary>Records that a node polls for the run's steps.</summary>
    public void NoteAsker(ClientId node) => gate.Read(() => _askers.Add(node));

    /// <summary>Records a request for the brief. Returns the node's description, or null if it has sent none.</summary>
    public ReportedTable? NotePoll(ClientId node, string site)
    {
        lock (gate)
        {
            return _told.GetValueOrDefault(node) is { ReadsSchema: true } told
                ? _told[node] = told with { Site = site, HeardAt = time.GetTimestamp() } : null;
        }
    }

    /// <summary>Discards the description of a site that does not take part.</summary>
    public void Withdraw(ClientId node) => gate.Read(() => _told.Remove(node) | _departed.Remove(node));

    /// <summary>Discards the description of a node's earlier process, unless the run has already begun with it.</summary>
    public void NoteRestart(ClientId node)
    {
        lock (gate)
        {
            if (IsOpen && _told.GetValueOrDefault(node) is { ReadsSchema: true })
            {
                _told.Remove(node);
            }

            _departed.Remove(node);
        }
    }

    /// <summary>Sets a disconnected node's description aside, unless the run has already begun with it.</summary>
    public void NoteDeparture(ClientId node, SiteTable described)
    {
        lock (gate)
        {
            if (IsOpen && _told.GetValueOrDefault(node) is { } told && ReferenceEquals(told.Table, described))
            {
                _told.Remove(node);
                _departed[node] = told;
            }
        }
    }

    private bool IsHere(ReportedTable told) => told.Flaw is null && time.GetElapsedTime(told.HeardAt) < GoneAfter;

    private bool HasHadItsSay(ReportedTable told) =>
        time.GetElapsedTime(told.SinceAt, told.HeardAt) >= (_askers.Contains(told.Client) ? GoneAfter * 5 : MaySpeakFor);
}

/// <summary>A site's table description, or its refusal to give one.</summary>
/// <param name="Table">The description; null if the site's policy discloses nothing or its data is not a table.</param>
/// <param name="ReadsSchema">
/// Whether the node reads its table with the run's schema. False for nodes without a table.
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
