namespace FedActors.Seed.Operations;

/// <summary>
/// The operators' interface to this seed node. It reports the seed node's status and delegates all other requests.
/// </summary>
internal sealed class SeedView : ISeedView, IRunResults
{
    private readonly StoreConnection _store;
    private readonly SiteKit _kit;
    private readonly ILogger _log;
    private readonly TimeProvider _time;
    private readonly DateTimeOffset _startedAt;
    private readonly MemberList _members;
    private readonly RunModels _models;
    private readonly RunStarter _starter;
    private readonly RunUploads _uploads;
    private PeerIdentity? _caller;

    /// <param name="operations">The operations that the module has registered for its kinds of run.</param>
    public SeedView(
        SeedOptions options, SeedState state, StoreConnection store, SiteKit kit, ILogger log, TimeProvider time,
        RegisteredKinds kinds, IEnumerable<IRunOperations> operations, RunAbove? above = null, RecentNews? news = null)
    {
        (Above, News) = (above, news);
        (State, _store, _kit, _log, _time, _startedAt) = (state, store, kit, log, time, time.GetUtcNow());
        Catalog = new RunCatalog(state, store, kit.Identity.Name, operations);
        Installed = options.Federation;
        var participation = new ParticipationBooks(state, Catalog);
        Results = new RunResults(state, Catalog, participation, log);
        _models = new RunModels(Catalog);
        Blobs = new BlobAccess(state, Catalog, options.ModelsKept);
        Sites = new SiteDirectory(new SitePresence(time), kit.Anchors, options.Sites);
        _members = new MemberList(state, Catalog, participation, Sites.Presence);
        Machines = new NodeMachines(state);
        Expiries = new ExpiryWatch(kit);
        _uploads = new RunUploads(Catalog, Blobs);
        _starter = new RunStarter(state, Catalog, Sites, _uploads, kinds, options.Federation, options.Limits.RunsMax, log);
        OwnRun = options.HasRun ? options.Federation : null;
        Sites.Presence.Connected = () => Leader?.PollNow();
    }

    public SeedState State { get; }

    public RunCatalog Catalog { get; }

    public RunResults Results { get; }

    public PeerIdentity Identity => _kit.Identity;

    /// <summary>The seed node's own options, which have its strategies and methods.</summary>
    public FederationOptions Installed { get; }

    public BlobAccess Blobs { get; }

    public MeasuredSites Measured => new(State, Catalog, Sites, MachineView);

    public SiteDirectory Sites { get; }

    public NodeMachines Machines { get; }

    public ExpiryWatch Expiries { get; }

    public Action? ProjectsChanged { get; set; }

    /// <summary>Supplies the value of <see cref="RunsChanged"/> while this seed node is the leader.</summary>
    public Func<Task?>? TermChanged { get; set; }

    public Task RunsChanged => TermChanged?.Invoke() ?? new TaskCompletionSource().Task;

    /// <summary>Returns the names of the standby seed nodes.</summary>
    public Func<IReadOnlyList<string>>? Watchers { get; set; }

    /// <summary>The members of the Akka.NET cluster; null if no node is a member.</summary>
    public Func<IReadOnlyList<ClusterRow>?>? Cluster { get; set; }

    /// <summary>The parent run, if this federation is a region; else null.</summary>
    public RunAbove? Above { get; }

    /// <summary>The most recent log lines, or null if they are not kept.</summary>
    public RecentNews? News { get; }

    /// <inheritdoc cref="RunControl.Registry"/>
    public IRunRegistry? Registry { get; init; }

    /// <inheritdoc cref="RunCatalog.OwnRun"/>
    public FederationOptions? OwnRun { get => Catalog.OwnRun; set => Catalog.OwnRun = value; }

    /// <summary>Null unless this seed node is the leader.</summary>
    public IRunKeeper? Leader { get; set; }

    public Auditing Auditing => new(Catalog, _log);

    /// <summary>The seed node itself, which sees everything, unless this view comes from <see cref="For"/>.</summary>
    public Caller Caller => CallerOf(_caller ?? _kit.Identity);

    public RunControl Control => new(State, Catalog, _starter, this, Above?.Address, Leader, _log) { Registry = Registry };

    /// <summary>What the seed node prepares without a caller, such as the dashboard, goes to several readers.</summary>
    private MachineView MachineView => _caller?.May(Operation.Administer) == true ? MachineView.Shown : MachineView.Hidden;

    ISeedView ISeedView.For(PeerIdentity caller) => For(caller);

    /// <inheritdoc cref="ISeedView.For"/>
    public SeedView For(PeerIdentity caller)
    {
        // The copy shares all services, and lasts for one request.
        var view = (SeedView)MemberwiseClone();
        view._caller = caller;
        return view;
    }

    public Caller CallerOf(PeerIdentity who) => new(who, State, Catalog);

    public Subject SubjectOf(string run, PeerIdentity caller) => CallerOf(caller).SubjectOf(run);

    public AuditPage Audit(int after) => Catalog.Store.AuditLog.Page(after) is [.., var last] page
        ? new([.. page.Select(each => each.Line)], last.Number) : new([], after);

    public SeedStatus Status()
    {
        IReadOnlyList<ClusterRow>? cluster = Cluster?.Invoke();

        // Between runs, only cluster members are connected.
        int connected = cluster?.Count(member => member is { Role: MemberName.CentreRole, Status: "up" }) ?? 0;
        SeedStatus status =
            State.Status(_kit.Identity.Name, HostSoftware.Name, _startedAt, connected, _store.Kind, OtherAlarms());
        return Caller.Filter(status with { Certificates = Expiries.Status(_time.GetUtcNow()) }) with
        {
            Cluster = cluster,
            Protocol = ProtocolVersion.Current,
            RegionOf = Above?.Address,
            StandingBy = status.Standing == "leading" ? Watchers?.Invoke() : null,
            KnownSites = State.IsLoaded && Sites.Roster() is var roster ? roster.Known.Count - roster.Revoked.Count : null,
            OfflineSites = State.IsLoaded && Sites.Roster() is var sites
                && sites.Valid.Except(sites.Connected).Order(StringComparer.Ordinal).ToArray() is [_, ..] away ? away : null,
            Revoked = Sites.Revoked is { Count: > 0 } revoked ? [.. revoked.Order(StringComparer.Ordinal)] : null,
        };
    }

    public RunStatus? Status(string run, out Problem? problem) =>
        (problem = Problems.NotLeading(State)) is null && Caller.Filter(Catalog.StatusOf(run)) is { } status
            ? AddVerdict(status, run) : null;

    /// <summary>Returns the conditions that need an operator's attention.</summary>
    public IReadOnlyList<Alarm> Alarms() => [.. State.Alarms, .. OtherAlarms()];

    public string? CertificateFlaw() => _kit.Validate(_time.GetUtcNow());

    public IReadOnlyList<MemberRow>? Members(string? run = null)
    {
        (Caller caller, IReadOnlyList<ClusterRow> cluster) = (Caller, Cluster?.Invoke() ?? []);

        // A list without a caller goes to every viewer of the dashboard.
        bool Sees(string other) => _caller is not null && caller.Sees(other);
        IReadOnlyList<MemberRow>? sites = caller.SeesAll ? _members.Of(run, cluster, Sees)
            : (run ?? caller.CurrentRun()) is { } seen ? _members.Of(seen, cluster, Sees) : _members.WithoutRun(cluster);
        MemberRow[]? rows = sites?.Select(caller.Filter).ToArray();
        string shown = run ?? State.Current.RunId;
        return rows is null || MachineView == MachineView.Hidden ? rows
            : Machines.Describe(rows, Measured.FleetOf(shown), Measured.Shares(shown));
    }

    public IReadOnlyList<RunRow>? Runs(RunFilter filter)
    {
        Caller caller = Caller;
        if (filter.Before is { } before && (Catalog.Find(before) is null || !caller.Sees(before)))
        {
            return null;
        }

        IEnumerable<RunRow> rows = caller.SeesAll ? Catalog.Rows(filter)
            : caller.Newest(filter).Take(filter.Limit ?? int.MaxValue).Reverse()
                .Select(run => caller.Filter(Catalog.RowOf(run))!);
        return [.. rows.Select(row => AddVerdict(row, row.RunId))];
    }

    public ModelPlace? Model(string run, int? round, ClientId? site, out Problem? problem)
    {
        // The sites that train a model receive it in every round, so only other readers are worth an entry.
        ModelPlace? place = _models.Model(run, round, site, out problem);
        return problem is null
            && (_caller?.Role != PeerRole.Node || Caller.SubjectOf(run) is { IsBinding: true, HasAccepted: false })
            ? AuditFetch(place, run, "model", place?.Digest) : place;
    }

    public Task<(RunRow? Row, Problem? Problem)> DeleteAsync(string run, string by) => Control.DeleteAsync(run, by);

    public IReadOnlyList<RoundRow>? Rounds(string run, int from, int countMax) => Results.Rounds(run, from, countMax);

    public CentresSummary? Centres(string run) =>
        Results.Centres(run) is { } sites ? Catalog.FindOperations(run).AddAccount(this, run, sites) : null;

    public Steering? Steer(string run, Steering change, string by, out Problem? problem) =>
        Control.Steer(run, change, by, out problem);

    public InstructionRequest? Instruct(string run, RoundInstruction? instruction, out Problem? problem) =>
        Control.Instruct(run, instruction, out problem);

    public RunOrder? Scenario(string run, out Problem? problem) => Measured.Scenario(run, out problem);

    public LifecycleState.Ended Conclude(RunRecord record, FederationOptions run) =>
        Catalog.FindOperations(run).Conclude(this, record, run);

    public Task<(RunRow? Row, Problem? Problem)> RestartAsync(string run, RestartOrder order, string by) =>
        Control.RestartAsync(run, order, by);

    public bool Report(string run, ClientId client, CentreReport report, out Problem? problem) =>
        Results.Report(run, client, report, out problem);

    /// <inheritdoc cref="RunResults.SayJudged"/>
    public void SayJudged(string run) => Results.SayJudged(run);

    /// <inheritdoc cref="RunResults.SayEnded"/>
    public void SayEnded(string run) => Results.SayEnded(run);

    public RunRow? Start(string settings, string by, out Problem? problem, bool isConcurrent = false) =>
        Control.Start(settings, by, isConcurrent, out problem);

    public Problem? Keep(Sha256Digest digest, Stream file, string by) => _uploads.Keep(digest, file, by);

    public Problem? KeepCode(Sha256Digest digest, Stream file, string by) => _uploads.KeepCode(digest, file, by);

    public Task<(bool Exists, Problem? Problem)> SetWishAsync(string run, RunWish wish, string by) =>
        Control.SetWishAsync(run, wish, by);

    public Task<(bool Exists, Problem? Problem)> ResumeAsync(string run, Steering change, string by) =>
        Control.ResumeAsync(run, change, by);

    /// <summary>Adds an answer that a caller gets to the audit log, and returns it.</summary>
    public T? AuditFetch<T>(T? answer, string run, string kind, string? digest = null)
    {
        if (answer is not null && _caller is not null)
        {
            Auditing.Fetch(run, _caller.Name, kind, digest);
        }

        return answer;
    }

    private T AddVerdict<T>(T shown, string run)
        where T : RunLife =>
        shown.Predecessor is null ? shown : shown with { Verdict = Catalog.FindOperations(run).FindVerdict(this, run) };

    private IEnumerable<Alarm> OtherAlarms()
    {
        DateTimeOffset now = _time.GetUtcNow();
        IEnumerable<string> findings =
            [.. _kit.Problem is { } problem ? [problem] : Array.Empty<string>(), .. _kit.Warnings(now)];
        OutdatedResult? outdated = State.LocalNodes is { } local ? OutdatedResult.Find(local.Folder) : null;
        return
        [
            .. outdated is null ? [] : (Alarm[])[new Alarm.Outdated(outdated)],
            .. findings.Select(finding => new Alarm.Kit(finding)),
            .. Expiries.Warnings(now).Select(finding => new Alarm.Expiry(finding)),
            .. Above?.Alarms(now) ?? [], .. Leader?.Alarms ?? [],
        ];
    }
}
