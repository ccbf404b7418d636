namespace FedActors.Learning.Processes;

/// <summary>
/// Decides how many examples a network scores at once: no more than it trains on, because only that number is known to fit in
/// memory. Each site has its own number, so that no score depends on the order in which the sites train.
/// </summary>
internal sealed class ScoringBatch(int batchSize)
{
    /// <summary>Larger batches are no faster.</summary>
    public const int RowsMax = 256;

    // The largest batch of each site that has trained; 0 if FedActors has drawn all its batches.
    private readonly ConcurrentDictionary<int, int> _own = new();

    /// <summary>Returns the run's <c>training.batch-size</c>.</summary>
    public Func<int> OfRun { get; set; } = () => batchSize;

    /// <summary>The largest batch of the user's own loader at any site; null if there was none.</summary>
    public int? OfOwnLoader => _own.Values.DefaultIfEmpty().Max() is > 0 and var rows ? rows : null;

    /// <param name="batchSize">The training batch; 0 for all examples, or if it is unknown.</param>
    public static int Limit(int batchSize) => batchSize > 0 ? Math.Min(batchSize, RowsMax) : RowsMax;

    public bool HasTrained(int site) => _own.ContainsKey(site);

    public void Observe(int site, TrainerMessage.Trained trained)
    {
        int rows = Math.Max(0, trained.LargestBatch);
        _own.AddOrUpdate(site, rows, (_, earlier) => Math.Max(earlier, rows));
    }

    /// <param name="site">The site's index; negative for all sites.</param>
    public int CountRows(int site)
    {
        int own = site < 0 ? OfOwnLoader ?? 0 : _own.GetValueOrDefault(site);
        return Limit(own > 0 ? own : OfRun());
    }
}
