namespace FedActors.Seed.Page;

/// <summary>One page of a run's timeline, as the dashboard shows it.</summary>
/// <param name="Html">The markup of <see cref="TimelineChart"/>, in which all names are escaped.</param>
internal sealed record PageTimeline(string Html, int Page, int Pages, bool IsCrowded, bool IsSecret)
{
    /// <returns>Null if there is nothing that the viewer may see.</returns>
    public static PageTimeline? Of(TimelineView? view, PeerIdentity who, TimelineQuery query)
    {
        view = view is not null && who.Role == PeerRole.Node ? view with { Timeline = view.Timeline.ForSite(who.Client) } : view;
        if (view is null or { IsSecret: false, Timeline.Rows.Count: 0 })
        {
            return null;
        }

        var chart = new TimelineChart(view with { LastRounds = query.LastRounds, Sought = query.Site ?? "" });
        int page = Math.Min(query.Page, chart.Pages - 1);
        return new PageTimeline(chart.Draw(page), page, chart.Pages, chart.IsCrowded, view.IsSecret);
    }
}
