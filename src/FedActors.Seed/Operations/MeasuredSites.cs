namespace FedActors.Seed.Operations;

/// <summary>
/// Presents what a run has measured of its sites: who is in the model, and a scenario for the simulator.
/// </summary>
internal sealed class MeasuredSites(SeedState state, RunCatalog runs, SiteDirectory directory, MachineView view)
{
    /// <summary>Returns the same measurements with what only operators may learn.</summary>
    public MeasuredSites ForOperators() => new(state, runs, directory, MachineView.Shown);

    /// <summary>Adds the sites' shares, the sites that are missing, and where the time went.</summary>
    /// <inheritdoc cref="Shares"/>
    public CentresSummary AddAccount(string run, CentresSummary sites, Func<string, double?>? findWork = null) =>
        sites.WithAccount(Shares(run, findWork)) with { Missing = FindMissing(run), Time = AddUpTime(run) };

    /// <param name="findWork">Returns a site's work per step in the run's result; null if the result does not state it.</param>
    public IReadOnlyList<SiteShare>? Shares(string run, Func<string, double?>? findWork = null)
    {
        if (FleetOf(run) is not { } fleet || (state.Find(run)?.Run ?? OptionsOf(run)?.Run) is not { } options)
        {
            return null;
        }

        RunRecord? record = runs.RecordOf(run);
        IReadOnlyList<RegisteredSite> sites = runs.Store.Sites.All();
        DateTimeOffset until = record?.End is null ? DateTimeOffset.MaxValue : RunLife.Moment(record.Since);
        string? command = record?.End is null or { IsResumable: true } ? new NextStep.Steer().Render(run) : null;
        IReadOnlyList<string> excluded = record?.Excluded ?? [];

        // A site that declined or failed its very first run has never had a session, so it gets a negative number here.
        IEnumerable<string> objecting = excluded.Union(record?.Failures?.Keys ?? []);
        string[] unnumbered = [.. objecting.Except(sites.Select(site => site.Site.Name)).Except(directory.Revoked)];
        Func<int, string> registered = NamesOf(sites);
        var report = new ParticipationReport(fleet, options, site => site < 0 ? unnumbered[~site] : registered(site))
        {
            SteerCommand = command, Excluded = excluded, AsksQueries = OptionsOf(run) is { Kind.TrainsInRounds: false },
            FindWork = site => findWork?.Invoke(site), Failures = record?.Failures, Machines = view,
            Connected = [.. directory.Presence.Nodes.Where(node => node.IsPresent && record?.End is null)
                .Select(node => node.Site.Name)],
        };

        // A newcomer that the run has refused is not absent, and has a finding of its own.
        IEnumerable<string> refused = runs.ListRefusals(run).OfType<Finding.NewcomerRefused>().Select(each => each.Site);
        HashSet<string> barred = [.. directory.Revoked, .. refused];
        SiteShare[]? shares = report.Shares(sites.Where(site => site.FirstSeen <= until && !barred.Contains(site.Site.Name))
            .Select(site => (site.Site.Client.Value, 0L)).Concat(unnumbered.Select((_, index) => (~index, 0L))));
        return shares?.Select(site => site is { Counted: 0, MissedAttempts: 0 } && barred.Contains(site.Name)
            ? site with { Cause = null, Finding = null, Fix = null } : site).ToArray();
    }

    /// <summary>Returns null once the run has ended, and if no site is missing.</summary>
    public MissingSites? FindMissing(string run)
    {
        if (runs.RecordOf(run)?.End is not null)
        {
            return null;
        }

        IEnumerable<int> gone = (FleetOf(run)?.Sites ?? [])
            .Where(site => site.Value.Presence is [_, ..] changes && changes.Count % 2 == 0).Select(site => site.Key);
        var missing = new MissingSites(
            [.. gone.Select(NamesOf(runs.Store.Sites.All()))], [.. runs.ListRefusals(run).Select(each => each.Describe())]);
        return missing is { Absent: [], Refusals: [] } ? null : missing;
    }

    /// <summary>Returns where the time of an ended run went; null for any other run.</summary>
    public TimeSpent? AddUpTime(string run)
    {
        if (runs.RecordOf(run)?.End is null || FleetOf(run) is not { } fleet || OptionsOf(run) is not { } options)
        {
            return null;
        }

        RunTimeline? timeline = FindTimeline(run);
        return TimeReport.AddUp(timeline ?? RunTimeline.Empty) is { } time ? TimeReport.AddBytes(time, fleet, options.Run) : null;
    }

    public ClusterHistory ReadHistory(string run)
    {
        IReadOnlyList<RoundRecord> records = runs.Journal().Read(run);
        return runs.OptionsOf(run)?.Run.Privacy?.Mechanism == PrivacyMechanism.Central
            ? new ClusterHistory(records, new FleetEstimate(), Timeline: null)
            : new ClusterHistory(records, FleetOf(run) ?? new FleetEstimate(), FindTimeline(run) ?? RunTimeline.Empty);
    }

    /// <inheritdoc cref="ISeedView.Scenario"/>
    public RunOrder? Scenario(string run, out Problem? problem)
    {
        (FederationOptions? options, FleetEstimate? fleet) = (OptionsOf(run), FleetOf(run));
        problem = options is null || (options.Kind.TrainsInRounds && fleet?.Opportunities > 0) ? null : Problems.BadSettings(
            $"Run {run} has no measurements of its sites. Only training runs have them, after their first round, and not if "
            + "privacy.mechanism = central keeps the selection secret.");
        return options is null || problem is not null
            ? null : new(MeasuredScenario.Of(options, fleet!, NamesOf(runs.Store.Sites.All()), view));
    }

    /// <summary>Returns null before the run's first round, and if its sampling is secret.</summary>
    public FleetEstimate? FleetOf(string run) => state.Find(run)?.Meter?.Fleet ?? runs.Store.Steering.FleetOf(run);

    public static Func<int, string> NamesOf(IReadOnlyList<RegisteredSite> sites)
    {
        Dictionary<int, string> names = sites.ToDictionary(site => site.Site.Client.Value, site => site.Site.Name);
        return site => names.GetValueOrDefault(site) ?? $"site-{site}";
    }

    public RunTimeline? FindTimeline(string run) =>
        state.Find(run)?.Timeline?.Snapshot() ?? TimelineCodec.Read(runs.Store.Timelines.Find(run));

    private FederationOptions? OptionsOf(string run) =>
        runs.OptionsOf(run) is { } options ? options with { Run = runs.Store.Steering.Of(run).ApplyTo(options.Run) } : null;
}
