namespace FedActors.Seed.State;

/// <summary>Pools the latest evaluation of each site. Not thread-safe.</summary>
internal sealed class PooledScores
{
    private readonly Dictionary<ClientId, CentreReport> _last = [];
    private ReportPool _pool = new();

    public int Sites => _last.Count;

    /// <summary>Adds a site's evaluation, replacing that site's previous evaluation.</summary>
    /// <returns>
    /// The pooled metrics, or null if the report has no scores or is for an earlier round, such as the round of the best model.
    /// </returns>
    public ModelMetrics? Add(ClientId client, CentreReport report)
    {
        CentreReport? before = _last.GetValueOrDefault(client);
        if (report.Scores is null || report.Round < before?.Round)
        {
            return null;
        }

        if (!_pool.Add(report))
        {
            // The model's classes have changed, so discard the pooled scores.
            Clear();
            _pool.Add(report);
        }
        else if (before is not null)
        {
            _pool.Remove(before);
        }

        _last[client] = report;
        return _pool.Metrics()?.Whole;
    }

    public void Clear()
    {
        _last.Clear();
        _pool = new ReportPool();
    }
}
