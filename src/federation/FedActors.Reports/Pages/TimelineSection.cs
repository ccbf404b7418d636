namespace FedActors.Reports.Pages;

/// <summary>The timeline in a report. A report has no script, so further views are folded away instead of selected.</summary>
internal static class TimelineSection
{
    private const int CloseUpRounds = 10;

    public static string Draw(TimelineView view)
    {
        var chart = new TimelineChart(view);
        string closeUp = view.Timeline.LastRound <= 2 * CloseUpRounds ? ""
            : Folded($"The last {CloseUpRounds} rounds", new TimelineChart(view with { LastRounds = CloseUpRounds }).Draw());
        string others =
            string.Concat(Enumerable.Range(1, chart.Pages - 1).Select(page => Folded(chart.RangeOf(page), chart.Draw(page))));
        return $"<section id=\"timeline\">\n<h2>Timeline</h2>\n{chart.Draw()}\n{closeUp}"
            + $"{(chart.Pages > 3 ? Folded("The other sites", others) : others)}</section>\n";
    }

    private static string Folded(string title, string body) => $"<details><summary>{title}</summary>{body}</details>\n";
}
