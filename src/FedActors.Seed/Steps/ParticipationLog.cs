namespace FedActors.Seed.Steps;

/// <summary>Logs what the run's account concludes: who is a straggler, and who is left out of the model.</summary>
internal sealed class ParticipationLog(StepContext run)
{
    private const int WarnedMax = 10;

    private readonly HashSet<int> _warned = [];

    // A site that left before a failover has never had a session with this seed node.
    private readonly Dictionary<int, string> _registered =
        run.Store.Sites.All().ToDictionary(known => known.Site.Client.Value, known => known.Site.Name);

    public void Report(StragglerNews news) => run.Log.Event(
        LogLevel.Information, news.Cause is null ? "recovered" : "straggler", news.Describe(NameOf),
        ("run", run.Name), ("sites", news.NameSites(NameOf)), ("cause", news.Cause is { } cause ? SiteEvents.Name(cause) : null));

    public void Check(FleetEstimate fleet)
    {
        // The log already reports joins, departures and refusals.
        foreach (SiteShare site in LeftOut(fleet, new NextStep.Steer().Render(run.Name))
            .Where(site => site.Missed > 1 && fleet.Sites[site.Centre].Late > site.Counted && _warned.Count < WarnedMax && _warned.Add(site.Centre)))
        {
            Warn(site);
        }
    }

    public void End(FleetEstimate fleet, bool isResumable) =>
        LeftOut(fleet, isResumable ? new NextStep.Steer().Render(run.Name) : null).Take(WarnedMax).ToList().ForEach(Warn);

    private IEnumerable<SiteShare> LeftOut(FleetEstimate fleet, string? command) => ParticipationReport.Findings(
        new ParticipationReport(fleet, run.Progress.Run, NameOf)
        {
            SteerCommand = command, Excluded = run.Record.Excluded, Failures = run.Record.Failures,
        }.Shares([]))
        .Where(site => site.IsLeftOut);

    private string NameOf(int site) => _registered.GetValueOrDefault(site) ?? run.Sites.NameOf(new ClientId(site));

    private void Warn(SiteShare site) => run.Log.Event(
        LogLevel.Warning, "left-out", $"{site.Finding}. {site.Fix}", ("run", run.Name), ("site", site.Name),
        ("cause", site.Cause),
        ("dataShare", site.DataShare), ("workShare", site.WorkShare));
}
