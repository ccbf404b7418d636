namespace FedActors.Analyses.Scores;

/// <summary>
/// A query that lists the bins to subdivide in a round. Each bin has width 2^<paramref name="Shift"/> and is split into 2^Bits
/// parts.
/// </summary>
internal sealed record RankQuery(long[] Starts, int Shift, int Bits)
{
    public int Length => 2 * (Starts.Length << Bits);
}

/// <summary>
/// The pooled counts of cases and non-cases in ascending, non-empty bins of the predicted probability. Pairs within a bin count
/// as ties, so bins that contain both cases and non-cases are split in further rounds.
/// </summary>
/// <param name="Shifts">The base-2 logarithm of each bin's width.</param>
/// <param name="Next">The next query, or null if the table is final.</param>
internal sealed record RankTable(long[] Starts, int[] Shifts, long[] Cases, long[] Others, RankQuery? Next)
{
    private const int KeyBits = 32, FirstBits = 14;
    private const double ErrorWanted = 1e-6;

    // The scale of the mapping from logits to bins. Half of all bins cover the logits whose magnitude is below this value.
    private const double LogitScale = 4;

    /// <param name="tables">The number of rank tables whose counts are sent in the same answer.</param>
    public static RankTable Start(int tables) =>
        new([], [], [], [], new RankQuery([0], KeyBits, Math.Max(8, FirstBits - int.Log2(tables))));

    /// <summary>Counts a site's rows in each subdivision of a bin: first the non-cases, then the cases.</summary>
    public static void Answer(RankQuery query, HeldOut rows, int label, Span<long> counts)
    {
        foreach (IGrouping<bool, int> side in Enumerable.Range(0, rows.Rows).GroupBy(row => rows.Outcomes[row] == label))
        {
            foreach (double logit in rows.Coarsened([.. side.Select(row => rows.Logit(row, label))]))
            {
                long key = (long)Math.ScaleB(1 + (logit / (LogitScale + Math.Abs(logit))), KeyBits - 1);
                if (Array.BinarySearch(query.Starts, key >> query.Shift << query.Shift) is >= 0 and var bin)
                {
                    int part = (int)((key - query.Starts[bin]) >> (query.Shift - query.Bits));
                    counts[(2 * ((bin << query.Bits) + part)) + (side.Key ? 1 : 0)]++;
                }
            }
        }
    }

    /// <param name="cellMin">
    /// The disclosure threshold. A bin with fewer rows is not split, because the query would reveal the position of those rows
    /// to the sites.
    /// </param>
    public RankTable Update(long[] counts, int cellMin)
    {
        RankQuery asked = Next!;
        int shift = asked.Shift - asked.Bits;
        var parts = Enumerable.Range(0, counts.Length / 2).Where(at => counts[2 * at] + counts[(2 * at) + 1] > 0).Select(at => (
            Start: asked.Starts[at >> asked.Bits] + ((long)(at & ((1 << asked.Bits) - 1)) << shift), Shift: shift,
            Cases: counts[(2 * at) + 1], Others: counts[2 * at])).ToList();
        var bins = Enumerable.Range(0, Starts.Length).Where(at => Array.BinarySearch(asked.Starts, Starts[at]) < 0)
            .Select(at => (Start: Starts[at], Shift: Shifts[at], Cases: Cases[at], Others: Others[at]))
            .Concat(parts).OrderBy(bin => bin.Start).ToList();
        var table = new RankTable(
            [.. bins.Select(bin => bin.Start)], [.. bins.Select(bin => bin.Shift)], [.. bins.Select(bin => bin.Cases)],
            [.. bins.Select(bin => bin.Others)], null);
        long[] mixed =
            [.. parts.Where(bin => bin is { Cases: > 0, Others: > 0 } && bin.Cases + bin.Others >= cellMin)
                .Select(bin => bin.Start)];
        int bits = mixed.Length == 0 ? 0 : Math.Min(shift, FirstBits - 1 - int.Log2(mixed.Length));
        return bits >= 2 && table.ErrorMax() > ErrorWanted ? table with { Next = new RankQuery(mixed, shift, bits) } : table;
    }

    /// <summary>Returns an upper bound on the AUC's binning error. Rows in the finest bins count as ties.</summary>
    public double ErrorMax() =>
        Enumerable.Range(0, Starts.Length).Sum(at => Shifts[at] > 1 ? (double)Cases[at] * Others[at] : 0)
        / 2 / Math.Max(1, Cases.Sum()) / Math.Max(1, Others.Sum());

    /// <summary>
    /// Returns the AUC with the confidence interval of DeLong et al. (Biometrics 1988), or null if a class is absent.
    /// </summary>
    public Interval? Auc() => DeLong(Cases, Others) is var (auc, variance) ? ScoreIntervals.Normal(auc, variance, 0, 1) : null;

    /// <summary>Returns the AUC of counts in ascending bins and its variance, which is NaN if a class has one row.</summary>
    public static (double Auc, double Variance)? DeLong(long[] caseBins, long[] otherBins)
    {
        if (RocArea.Compute<long>(caseBins, otherBins) is not { } auc)
        {
            return null;
        }

        double cases = caseBins.Sum(), others = otherBins.Sum(), casesAbove = cases, othersBelow = 0;
        double squaresOfCases = 0, squaresOfOthers = 0;
        foreach ((long own, long other) in caseBins.Zip(otherBins))
        {
            casesAbove -= own;
            double ofCase = (othersBelow + (other / 2.0)) / others, ofOther = (casesAbove + (own / 2.0)) / cases;
            squaresOfCases += own * ofCase * ofCase;
            squaresOfOthers += other * ofOther * ofOther;
            othersBelow += other;
        }

        double variance = (((squaresOfCases / cases) - (auc * auc)) / (cases - 1))
            + (((squaresOfOthers / others) - (auc * auc)) / (others - 1));
        return (auc, cases < 2 || others < 2 ? double.NaN : variance);
    }

    /// <summary>Returns the predicted probability at a position from 0 to 1 within a bin.</summary>
    public double Probability(int bin, double position = 0.5) => 1 / (1 + Math.Exp(-Logit(bin, position)));

    public double Logit(int bin, double position = 0.5)
    {
        double squashed = Math.ScaleB(Starts[bin] + Math.ScaleB(position, Shifts[bin]), 1 - KeyBits) - 1;
        return LogitScale * squashed / (1 - Math.Abs(squashed));
    }
}
