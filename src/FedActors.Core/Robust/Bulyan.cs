namespace FedActors.Core.Robust;

/// <summary>
/// Selects n - 2f updates by applying Krum repeatedly. Each coordinate of the result is the mean of the n - 4f selected values
/// that are closest to the median for that coordinate.
/// </summary>
/// <remarks>
/// E. M. El Mhamdi, R. Guerraoui, S. Rouault, "The hidden vulnerability of distributed learning in Byzantium", ICML 2018,
/// section 4. If two values are equally far from the median, the larger one is dropped.
/// </remarks>
/// <param name="Attackers">f: the number of malicious updates to tolerate; at least 1.</param>
internal sealed record Bulyan(int Attackers) : IRobustRule
{
    public string Name => "bulyan";

    public int UpdatesMin => UpdatesFor(Attackers);

    public string UpdatesMinReason => $"4f + 3 for f = {Attackers}";

    /// <summary>Returns 4f + 3, the minimum number of updates with which Bulyan tolerates f attackers.</summary>
    public static int UpdatesFor(int attackers) => (4 * attackers) + 3;

    public void Combine(KeptUpdates updates, double[] aggregate)
    {
        var scores = new KrumScores(updates.SquaredDistances(), Attackers);
        int[] chosen = [.. Enumerable.Range(0, updates.Count - (2 * Attackers)).Select(_ => scores.TakeBest())];
        updates.Only(chosen).ByColumn(aggregate, MeanAroundMedian);
    }

    /// <summary>
    /// In sorted order, the values closest to the median are contiguous, so only the start of that window must be found.
    /// </summary>
    private void MeanAroundMedian(SortedColumns sorted, Span<double> result)
    {
        int kept = sorted.Count - (2 * Attackers);
        for (int column = 0; column < result.Length; column++)
        {
            double median = ((double)sorted[(sorted.Count - 1) / 2, column] + sorted[sorted.Count / 2, column]) / 2;
            int first = 0;
            while (first + kept < sorted.Count && median - sorted[first, column] > sorted[first + kept, column] - median)
            {
                first++;
            }

            for (int rank = first; rank < first + kept; rank++)
            {
                result[column] += sorted[rank, column];
            }

            result[column] /= kept;
        }
    }
}
