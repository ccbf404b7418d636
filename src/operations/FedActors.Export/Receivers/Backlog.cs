namespace FedActors.Export.Receivers;

/// <summary>
/// The items queued for an export receiver, such as MLflow. When full, the backlog drops rounds that can be re-read from the
/// journal, and keeps only the newest point of each per-site series. Run-level metrics are never lost.
/// </summary>
internal sealed class Backlog
{
    private const int Room = 8192;

    private readonly List<News> _news = [];
    private readonly Dictionary<(ExportedRun Run, string Site, string Figure), int> _newest = [];

    public int Count => _news.Count;

    /// <summary>Whether to deliver immediately, because a run has ended or the backlog is half full.</summary>
    public bool IsDue { get; private set; }

    /// <summary>Whether any per-site point has been dropped.</summary>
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
