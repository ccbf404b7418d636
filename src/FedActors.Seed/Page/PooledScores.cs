namespace FedActors.Seed.Page;

/// <summary>What all sites together find of the models, each with the last one that it has judged. Used by one thread at a time.</summary>
internal sealed class PooledScores
{
    private readonly Dictionary<ClientId, PackedScores> _last = [];
    private ScoreCounts? _sum;

    public int Sites => _last.Count;

    /// <summary>A site has judged a model.</summary>
    /// <returns>How models do on the test rows of all sites that have judged one; null where the scores are none.</returns>
    public ModelMetrics? Add(ClientId client, PackedScores scores)
    {
        if (scores.Open() is not { } counts)
        {
            return null;
        }

        if (_sum is null || (_sum.Classes, _sum.Outputs) != (counts.Classes, counts.Outputs))
        {
            _last.Clear();
            _sum = counts;
        }
        else
        {
            _sum.Add(counts.Sums);
            if (_last.TryGetValue(client, out PackedScores? before))
            {
                _sum.Add([.. before.Open()!.Sums.ToArray().Select(sum => -sum)]);
            }
        }

        _last[client] = scores;
        return ModelMetrics.Of(_sum).Whole;
    }

    public void Clear()
    {
        _last.Clear();
        _sum = null;
    }
}
