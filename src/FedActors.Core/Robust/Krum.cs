namespace FedActors.Core.Robust;

/// <summary>Selects the one update that is closest to its n - f - 2 nearest neighbours.</summary>
/// <remarks>
/// P. Blanchard, E. M. El Mhamdi, R. Guerraoui, J. Stainer, "Machine learning with adversaries: Byzantine tolerant gradient
/// descent", NeurIPS 2017, section 4. Ties go to the lower slot.
/// </remarks>
/// <param name="Attackers">f: the number of malicious updates to tolerate; at least 1.</param>
internal sealed record Krum(int Attackers) : IRobustRule
{
    public string Name => "krum";

    public int UpdatesMin => UpdatesFor(Attackers);

    public string UpdatesMinReason => $"2f + 3 for f = {Attackers}";

    /// <summary>Returns 2f + 3, the minimum number of updates with which Krum tolerates f attackers.</summary>
    public static int UpdatesFor(int attackers) => (2 * attackers) + 3;

    public void Combine(KeptUpdates updates, double[] aggregate)
    {
        int best = new KrumScores(updates.SquaredDistances(), Attackers).Best();
        updates.Mean([best], aggregate);
    }
}

/// <summary>Averages the m updates with the best Krum scores. The scores are computed once, not after each selection.</summary>
/// <remarks>
/// P. Blanchard, E. M. El Mhamdi, R. Guerraoui, J. Stainer, "Machine learning with adversaries: Byzantine tolerant gradient descent", NeurIPS
/// 2017, section 6.
/// </remarks>
/// <param name="Attackers">f: the number of malicious updates to tolerate; at least 1.</param>
/// <param name="Chosen">
/// m: the number of updates to average, from 1 to n - f - 2; null for n - f - 2, the largest safe value.
/// </param>
internal sealed record MultiKrum(int Attackers, int? Chosen = null) : IRobustRule
{
    public string Name => "multi-krum";

    public int UpdatesMin => Math.Max(Krum.UpdatesFor(Attackers), (Chosen ?? 1) + Attackers + 2);

    public string UpdatesMinReason => "2f + 3 for f = "
        + $"{Attackers}{(Chosen is null ? "" : $", and at least f + 2 updates besides the {Chosen} that are selected")}";

    public void Combine(KeptUpdates updates, double[] aggregate)
    {
        var scores = new KrumScores(updates.SquaredDistances(), Attackers);
        int[] ranking = [.. Enumerable.Range(0, updates.Count).OrderBy(scores.Of)];
        updates.Mean(ranking[..(Chosen ?? (updates.Count - Attackers - 2))], aggregate);
    }
}

/// <summary>Scores updates by the distances to their nearest neighbours, ignoring updates that have been removed.</summary>
internal sealed class KrumScores
{
    private readonly double[,] _distances;
    private readonly int[][] _nearest;
    private readonly bool[] _isOut;
    private readonly int _attackers;
    private int _left;

    /// <param name="distances">Squared distances between all updates.</param>
    public KrumScores(double[,] distances, int attackers)
    {
        (_distances, _attackers, _left) = (distances, attackers, distances.GetLength(0));
        _isOut = new bool[_left];
        _nearest = new int[_left][];
        for (int update = 0; update < _left; update++)
        {
            int from = update;
            _nearest[update] = [.. Enumerable.Range(0, _left).Where(other => other != from).OrderBy(other => distances[from, other])];
        }
    }

    /// <summary>
    /// Returns the sum of the squared distances from an update to its n - f - 2 nearest remaining neighbours. At least one
    /// neighbour is always included.
    /// </summary>
    public double Of(int update)
    {
        int wanted = Math.Max(1, _left - _attackers - 2);
        double score = 0;
        foreach (int other in _nearest[update])
        {
            if (!_isOut[other])
            {
                score += _distances[update, other];
                if (--wanted == 0)
                {
                    break;
                }
            }
        }

        return score;
    }

    /// <summary>Returns the remaining update with the lowest score; the first one in a tie.</summary>
    public int Best() => Enumerable.Range(0, _isOut.Length).Where(update => !_isOut[update]).MinBy(Of);

    public int TakeBest()
    {
        int best = Best();
        _isOut[best] = true;
        _left--;
        return best;
    }
}
