namespace FedActors.Seed.Steps;

/// <summary>Logs what the run's account concludes: who is a straggler, and who is left out of the model.</summary>
internal sealed class ParticipationLog(StepContext run)
{
    private const int WarnedMax = 10;

    private readonly HashSet<int> _warned = [];
    private readonly HashSet<(int Site, SlowCause? Cause)> _explained = [];

    // A site that left before a failover has never had a session with this seed node.
    private readonly Dictionary<int, string> _registered =
        run.Store.Sites.All().ToDictionary(known => known.Site.Client.Value, known => known.Site.Name);

    public void Report(StragglerNews news) => run.Log.Event(
        LogLevel.Information, news.Cause is null ? "recovered" : "straggler", news.Describe(NameOf),
        ("run", run.Name), ("sites", news.NameSites(NameOf)), ("cause", news.Cause is { } cause ? SiteEvents.Name(cause) : null));

    public void Check(FleetEstimate fleet)
    {
        SiteShare[] shares = ListShares(fleet, new NextStep.Steer().Render(run.Name));
        Explain(shares, fleet);

        // The log already reports joins, departures and refusals.
        foreach (SiteShare site in LeftOut(shares)
            .Where(site => site.MissedAttempts > 1 && fleet.Sites[site.Centre].Late > site.Counted
                && _warned.Count < WarnedMax && _warned.Add(site.Centre)))
        {
            Warn(site);
        }
    }

    public void End(FleetEstimate fleet, bool isResumable) =>
        LeftOut(ListShares(fleet, isResumable ? new NextStep.Steer().Render(run.Name) : null)).Take(WarnedMax).ToList()
            .ForEach(Warn);

    private static IEnumerable<SiteShare> LeftOut(SiteShare[] shares) =>
        ParticipationReport.Findings(shares).Where(site => site.IsLeftOut);

    /// <summary>Logs each cause of a straggler once. The cause of a node that reports its times may still become known.</summary>
    private void Explain(SiteShare[] shares, FleetEstimate fleet)
    {
        bool IsSettled(SiteShare site) => site.SlowCause != SlowCause.Unknown || fleet.Sites[site.Centre].Tasks is null or [];
        SiteShare[] news = [.. shares.Where(site => site.SlowCause is not null && IsSettled(site))
            .Where(site => _explained.Add((site.Centre, site.SlowCause)))];
        foreach (IGrouping<SlowCause, SiteShare> alike in news.GroupBy(site => site.SlowCause!.Value))
        {
            string sites = new StragglerNews([.. alike.Select(site => site.Centre)], Cause: null).NameSites(NameOf);
            run.Log.Event(LogLevel.Information, "slow-cause", $"straggler {sites}: {Slowness.Describe(alike.Key)}",
                ("run", run.Name), ("sites", sites), ("cause", SiteEvents.Name(alike.Key)));
        }
    }

    private SiteShare[] ListShares(FleetEstimate fleet, string? command) =>
        new ParticipationReport(fleet, run.Progress.Run, NameOf)
        {
            SteerCommand = command, Excluded = run.Record.Excluded, Failures = run.Record.Failures,
            Machines = MachineView.Shown,
        }.Shares([]) ?? [];

    private string NameOf(int site) => _registered.GetValueOrDefault(site) ?? run.Sites.NameOf(new ClientId(site));

    private void Warn(SiteShare site) => run.Log.Event(
        LogLevel.Warning, "left-out", $"{site.Finding}. {site.Fix}", ("run", run.Name), ("site", site.Name),
        ("cause", site.Cause),
        ("dataShare", site.DataShare), ("workShare", site.WorkShare));
}
