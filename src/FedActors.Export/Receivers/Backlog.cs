namespace FedActors.Export.Receivers;

/// <summary>
/// The news that wait for a receiver. Where too many do, it leaves out rounds that the journal has, and keeps of each line of a site only the newest point.
/// No figure of the whole run is lost.
/// </summary>
internal sealed class Backlog
{
    private const int Room = 8192;

    private readonly List<News> _news = [];
    private readonly Dictionary<(ExportedRun Run, string Site, string Figure), int> _newest = [];

    public int Count => _news.Count;

    /// <summary>Whether to deliver without waiting for more: a run has ended, or half of the room is taken.</summary>
    public bool IsDue { get; private set; }

    /// <summary>Whether a point of a site has ever been left out.</summary>
    public bool HasThinned { get; private set; }

    public void Add(News news)
    {
        IsDue |= news is News.Ended || Count >= Room / 2;
        if (Count >= Room && news is News.Measured measured)
        {
            if (measured is { IsOfRecord: true, Run.ReadsEveryRound: true })
            {
                return;
            }

            if (measured.Site is { } site && (measured.Run, site, measured.Figures[0].Name) is var line && !_newest.TryAdd(line, Count))
            {
                (_news[_newest[line]], HasThinned) = (news, true);
                return;
            }
        }

        _news.Add(news);
    }

    public News[] TakeAll()
    {
        News[] all = [.. _news];
        _news.Clear();
        _newest.Clear();
        IsDue = false;
        return all;
    }
}
