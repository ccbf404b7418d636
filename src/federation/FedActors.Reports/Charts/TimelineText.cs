namespace FedActors.Reports.Charts;

/// <summary>The words of a timeline.</summary>
internal static class TimelineText
{
    public const string Secret = "This run has no timeline, because its privacy guarantee (privacy.mechanism = central) "
        + "requires that the selection of sites stays secret.";

    private const string Lost = "no update counted";

    public static IEnumerable<(string Style, string Name)> Legend =>
    [
        .. Enum.GetValues<SiteActivity>().Select(activity => (TimelineShapes.StyleOf(activity), NameOf(activity))),
        ("t-lost", Lost), ("t-commit", "commit"), ("t-deadline", "deadline"), ("t-failure", "failed attempt"),
        ("t-gap", "failover"), ("t-leader", "new leader"),
    ];

    public static string Duration(long microseconds) => Figures.Seconds(microseconds / 1e6);

    public static string Describe(TimelineSpan span) => (span.Round > 0 ? $"round {span.Round}: " : "") + string.Join(
        ", ", Enum.GetValues<SiteActivity>().Where(activity => span[activity] > 0)
            .Select(activity => $"{NameOf(activity)} {Duration(span[activity])}")) + (span.Lost > 0 ? $"; {Lost}" : "");

    /// <summary>Summarises a row. An absence below a twentieth of the run, such as a reconnection, is omitted.</summary>
    public static string Summarise(TimelineSpan total, long length)
    {
        long absent = total[SiteActivity.Absent];
        (int Count, string Word)[] counts =
            [(total.Shortened, "shortened"), (total.Late, "as a straggler"), (total.Lost, "not counted")];
        return $"{Figures.Count(total.Tasks)} task{(total.Tasks == 1 ? "" : "s")}"
            + string.Concat(counts.Where(each => each.Count > 0).Select(each => $", {Figures.Count(each.Count)} {each.Word}"))
            + (absent > length / 20 ? ", " + $"absent {Duration(absent)}".Replace(' ', '\u00a0') : "");
    }

    private static string NameOf(SiteActivity activity) => activity switch
    {
        SiteActivity.Starting => "waiting to start",
        SiteActivity.Downloading => "downloading",
        SiteActivity.Training => "training",
        SiteActivity.Shortened => "training (shortened)",
        SiteActivity.Late => "training (straggler)",
        SiteActivity.Untimed => "selected (times not recorded)",
        SiteActivity.Uploading => "uploading",
        _ => "absent",
    };
}
