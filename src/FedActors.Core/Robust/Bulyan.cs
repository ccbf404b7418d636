namespace FedActors.Core.Robust;

/// <summary>
/// Krum chooses n - 2f updates, one after the other; then each coordinate is the mean of the n - 4f of their values that lie closest to their
/// median.
/// </summary>
/// <remarks>
/// E. M. El Mhamdi, R. Guerraoui, S. Rouault, "The hidden vulnerability of distributed learning in Byzantium", ICML 2018, section 4. Of two
/// values equally far from the median the greater one is left out.
/// </remarks>
/// <param name="Attackers">f: how many updates may be an attacker's, one or more.</param>
internal sealed record Bulyan(int Attackers) : IRobustRule
{
    public string Name => "bulyan";

    public int UpdatesMin => UpdatesFor(Attackers);

    public string UpdatesMinReason => $"4f + 3 for f = {Attackers}";

    /// <summary>4f + 3: the fewest updates with which Bulyan bears f attackers.</summary>
    public static int UpdatesFor(int attackers) => (4 * attackers) + 3;

    public void Combine(KeptUpdates updates, double[] aggregate)
    {
        var scores = new KrumScores(updates.SquaredDistances(), Attackers);
        int[] chosen = [.. Enumerable.Range(0, updates.Count - (2 * Attackers)).Select(_ => scores.TakeBest())];
        updates.Only(chosen).ByColumn(aggregate, MeanAroundMedian);
    }

    /// <summary>In rising order the values closest to the median stand side by side: only where they begin is to be found.</summary>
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
