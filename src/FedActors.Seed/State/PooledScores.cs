namespace FedActors.Seed.State;

/// <summary>What all sites together find of the models, each with the latest one that it has evaluated. Used by one thread at a time.</summary>
internal sealed class PooledScores
{
    private readonly Dictionary<ClientId, CentreReport> _last = [];
    private ReportPool _pool = new();

    public int Sites => _last.Count;

    /// <summary>A site has evaluated a model.</summary>
    /// <returns>The figures over all sites; null if the report has no scores, or goes back to an earlier round such as the best one.</returns>
    public ModelMetrics? Add(ClientId client, CentreReport report)
    {
        CentreReport? before = _last.GetValueOrDefault(client);
        if (report.Scores is null || report.Round < before?.Round)
        {
            return null;
        }

        if (!_pool.Add(report))
        {
            // The model has other classes now.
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
