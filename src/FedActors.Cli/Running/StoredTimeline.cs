namespace FedActors.Cli.Running;

/// <summary>Reads the timeline that the leaders of a cluster have stored for a run.</summary>
internal static class StoredTimeline
{
    public static TimelineView Read(FederationStore store, string run)
    {
        Dictionary<int, string> names = store.Sites.All().ToDictionary(site => site.Site.Client.Value, site => site.Site.Name);
        return new TimelineView(
            TimelineCodec.Read(store.Timelines.Find(run)) ?? RunTimeline.Empty,
            site => names.GetValueOrDefault(site) ?? $"site {site}");
    }
}
