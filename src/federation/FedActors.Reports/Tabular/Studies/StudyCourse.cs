namespace FedActors.Reports.Tabular.Studies;

/// <summary>What a leader or the simulator has measured of a study's sites.</summary>
/// <param name="Participation">Each site's share of the rounds, which names the stragglers.</param>
/// <param name="Timeline">The timeline, as <see cref="TimelineCodec"/> writes it.</param>
internal sealed record StudyCourse(IReadOnlyList<SiteShare> Participation, TimeSpent? Time, string Timeline)
{
    /// <summary>The text of <c>rounds.csv</c>; null from a seed node of an earlier release.</summary>
    public string? RoundsCsv { get; init; }

    /// <summary>The same for <c>timeline.csv</c>.</summary>
    public string? TasksCsv { get; init; }

    /// <summary>Returns null if nothing was measured.</summary>
    /// <param name="shares">What a <see cref="ParticipationReport"/> gives.</param>
    public static StudyCourse? Create(IReadOnlyList<SiteShare>? shares, RunTimeline? timeline) =>
        shares is null || timeline is null ? null : new(shares, TimeReport.AddUp(timeline), TimelineCodec.Write(timeline));

    public StudyCourse AddTables(RunLog log) =>
        this with { RoundsCsv = ReportTables.RoundsCsv(log.Rows), TasksCsv = ReportTables.TimelineCsv(log.Bars) };

    public TimelineView ViewTimeline()
    {
        Dictionary<int, string> names = Participation.ToDictionary(site => site.Centre, site => site.Name);
        return new(TimelineCodec.Read(Timeline) ?? RunTimeline.Empty, site => names.GetValueOrDefault(site) ?? $"site {site}");
    }
}
