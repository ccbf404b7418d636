namespace FedActors.Analyses.Numerics;

/// <summary>
/// Each row's pair counts for Harrell's concordance. A pair is comparable if one row has its event while the other is still
/// under follow-up; two events at the same time are not comparable. Each pair is counted for both of its rows.
/// </summary>
/// <param name="Concordant">
/// The number of pairs in which the row with the earlier event has the higher risk. A pair with equal risks counts as half.
/// </param>
internal sealed record PairCounts(double[] Concordant, double[] Comparable)
{
    /// <summary>Counts the pairs in O(n log n) time.</summary>
    /// <param name="weights">The number of identical rows that each entry represents; empty if each entry is one row.</param>
    public static PairCounts Of(
        ReadOnlySpan<double> times, ReadOnlySpan<double> events, ReadOnlySpan<double> risks,
        ReadOnlySpan<double> weights = default)
    {
        int[] steps = Ranks(times), ranks = Ranks(risks), order = [.. Enumerable.Range(0, times.Length)];
        double[] sizes = weights.IsEmpty ? [.. Enumerable.Repeat(1.0, times.Length)] : weights.ToArray();
        for (int row = 0; row < steps.Length; row++)
        {
            // A row that is censored at the time of an event is ordered after that event.
            steps[row] = (2 * steps[row]) + (events[row] == 0 ? 1 : 0);
        }

        Array.Sort([.. steps], order);
        var counts = new PairCounts(new double[steps.Length], new double[steps.Length]);
        counts.Sweep(order, steps, ranks, sizes, isForward: true);
        Array.Reverse(order);
        counts.Sweep(order, steps, ranks, sizes, isForward: false);
        return counts;
    }

    /// <summary>
    /// A forward sweep pairs each row with the earlier events. A backward sweep pairs each event with the rows that survive
    /// longer.
    /// </summary>
    private void Sweep(int[] order, int[] steps, int[] ranks, double[] sizes, bool isForward)
    {
        var tree = new double[order.Length + 1];
        double seen = 0;
        for (int start = 0, end = 0; start < order.Length; start = end)
        {
            bool isEvent = steps[order[start]] % 2 == 0;
            for (; end < order.Length && steps[order[end]] == steps[order[start]]; end++)
            {
                int row = order[end];
                double lower = (Below(tree, ranks[row]) + Below(tree, ranks[row] + 1)) / 2;
                Concordant[row] += isForward ? seen - lower : isEvent ? lower : 0;
                Comparable[row] += isForward || isEvent ? seen : 0;
            }

            foreach (int row in isEvent || !isForward ? order.AsSpan(start..end) : [])
            {
                seen += sizes[row];
                for (int at = ranks[row] + 1; at < tree.Length; at += at & -at)
                {
                    tree[at] += sizes[row];
                }
            }
        }
    }

    // Returns the Fenwick tree's sum over the ranks below the given rank.
    private static double Below(double[] tree, int rank)
    {
        double sum = 0;
        for (int at = rank; at > 0; at -= at & -at)
        {
            sum += tree[at];
        }

        return sum;
    }

    private static int[] Ranks(ReadOnlySpan<double> values)
    {
        double[] sorted = values.ToArray();
        int[] order = [.. Enumerable.Range(0, sorted.Length)], ranks = new int[sorted.Length];
        Array.Sort(sorted, order);
        for (int i = 1; i < order.Length; i++)
        {
            ranks[order[i]] = ranks[order[i - 1]] + (sorted[i] > sorted[i - 1] ? 1 : 0);
        }

        return ranks;
    }
}
