using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.Scores;

/// <summary>
/// How the test losses vary between independent units: groups, or else consecutive blocks of time. Rows of one unit have similar
/// errors, so they say less than as many independent rows.
/// </summary>
/// <param name="Groups">The number of groups; null if the units are blocks of time.</param>
/// <param name="Units">The effective number of units, which is lower if their sizes differ.</param>
/// <param name="DesignEffect">The variance of the mean loss over that of independent rows.</param>
internal sealed record UnitTotals(long? Groups, double Units, double DesignEffect)
{
    private const string Sums = "sums over units", Blocks = "sums over time";

    // Few long blocks, because errors stay correlated for long. A block covers the same part of every site's test period.
    private const int BlockCount = 6, BlockLength = 3;

    // Sums over the rows of a loss L and its square, and over the groups of their total T, its square and their size N.
    private enum Sum { L, LL, TT, TN, Length }

    private enum Size { Rows, Groups, NN, Length }

    /// <summary>The factor by which an interval for independent rows must widen; infinite if there is only one unit.</summary>
    [JsonIgnore]
    public double Widening => Units < 1.5 ? double.PositiveInfinity
        : Math.Sqrt(Math.Max(1, DesignEffect)) * Distributions.Student95(Math.Min(Units - 1, 1000)) / Distributions.Normal95;

    /// <summary>Whether the figures are the worst case for groups of a known size, and not measured.</summary>
    [JsonIgnore]
    public bool IsBound { get; private init; }

    public static UnitTotals Bound(long rows, int groupSize) =>
        new((long)Math.Max(1, Math.Round((double)rows / groupSize)), (double)rows / groupSize, groupSize) { IsBound = true };

    public static SumLayout AddTo(SumLayout layout) =>
        layout.Exact(SumTopic.Scores, Sums, (int)Size.Length + (2 * (int)Sum.Length))
            .Exact(SumTopic.Scores, Blocks, BlockCount * BlockLength);

    public static void Answer(HeldOut rows, SumWriter sum)
    {
        Span<double> sums = sum.Values(Sums);
        double[] sizes = rows.SumByPerson(_ => 1);
        sums[(int)Size.Rows] = rows.Rows;
        sums[(int)Size.Groups] = sizes.Length;
        sums[(int)Size.NN] = PackedMatrix.Dot(sizes, sizes);
        for (int loss = 0; loss < 2; loss++)
        {
            double[] values = [.. Enumerable.Range(0, rows.Rows).Select(row => Measure(rows, row, loss))];
            double[] totals = rows.SumByPerson(row => values[row]);
            Span<double> own = sums[((int)Size.Length + (loss * (int)Sum.Length))..];
            own[(int)Sum.L] = values.Sum();
            own[(int)Sum.LL] = values.Sum(value => value * value);
            own[(int)Sum.TT] = totals.Sum(total => Math.Pow(total, 2));
            own[(int)Sum.TN] = PackedMatrix.Dot(totals, sizes);
        }

        if (rows.Order is { } times)
        {
            AddBlocks(rows, times, sum.Values(Blocks));
        }
    }

    /// <summary>Returns null if there are no rows, or if they are independent after all.</summary>
    public static UnitTotals? Read(SumReader total)
    {
        (double[] sums, double[][] blocks) =
            (total.Values(Sums), [.. total.Values(Blocks).Chunk(BlockLength).Where(block => block[0] > 0)]);
        (double rows, double groups) = (sums[(int)Size.Rows], sums[(int)Size.Groups]);
        double[][] losses = [.. sums.Skip((int)Size.Length).Chunk((int)Sum.Length)];
        List<UnitTotals> found = [];
        if (groups < rows)
        {
            double squares = sums[(int)Size.NN];
            double effect = losses.Max(own => Compare(own, rows, own[(int)Sum.TT], own[(int)Sum.TN], squares));
            found.Add(new UnitTotals((long)groups, rows * rows / squares, effect));
        }

        if (blocks.Length > 1 && blocks.Sum(block => block[0]) == rows)
        {
            double squares = blocks.Sum(block => block[0] * block[0]);
            double effect = losses.Select((own, loss) => Compare(
                own, rows, blocks.Sum(block => Math.Pow(block[1 + loss], 2)), blocks.Sum(block => block[0] * block[1 + loss]),
                squares)).Max();
            found.Add(new UnitTotals(groups < rows ? (long)groups : null, rows * rows / squares, effect));
        }

        return found.MaxBy(each => each.Widening);
    }

    /// <summary>Widens a summary's intervals, and says on which units they rest.</summary>
    public ModelSummary Apply(ModelSummary summary)
    {
        if (summary is not { Rows: { } rows, Scores: [_, ..] })
        {
            return summary;
        }

        SummaryScore[] scores = [.. summary.Scores.Select(score => Widen(score, rows))];
        summary = summary with { Scores = scores, Groups = Groups,
            AgainstConstant = Reconsider(summary.AgainstConstant, scores, rows) };
        return summary.WithNote(Explain());
    }

    /// <summary>Widens an interval on the scale on which it is symmetric.</summary>
    /// <param name="isShare">Whether the score lies between 0 and 1. Otherwise it is a positive loss.</param>
    public Interval? Widen(Interval? score, long rows, bool isShare)
    {
        if (score is not { Lower: { } lower, Upper: { } upper } || !double.IsFinite(Widening))
        {
            return score is null ? null : new Interval(score.Estimate);
        }

        double estimate = score.Estimate;
        if (!isShare)
        {
            double factor = Math.Pow(upper / estimate, Widening);
            return double.IsFinite(factor * estimate)
                ? new Interval(estimate, estimate / factor, estimate * factor)
                : new Interval(estimate);
        }

        // The number of independent trials whose Wilson interval has this width.
        double centre = (lower + upper) / 2, half = (upper - lower) / 2;
        double trials = half > 0 ? Math.Pow(Distributions.Normal95 / half, 2) * centre * (1 - centre) : rows;
        trials /= Widening * Widening;
        Interval wide = ScoreIntervals.Share(estimate * trials, trials);
        return new Interval(estimate, Math.Min(lower, wide.Lower!.Value), Math.Max(upper, wide.Upper!.Value));
    }

    private static double Measure(HeldOut rows, int row, int loss)
    {
        if (rows.Target.Kind == PredictionKind.Mean)
        {
            return loss == 0 ? rows.SquaredError(row) : 0;
        }

        return loss == 0 ? rows.LogLoss(row) : rows.Correct(row);
    }

    /// <summary>A site with too few rows for its threshold spreads its totals evenly over the blocks.</summary>
    private static void AddBlocks(HeldOut rows, double[] times, Span<double> blocks)
    {
        int[] order = [.. Enumerable.Range(0, rows.Rows).OrderBy(row => times[row]).ThenBy(row => Measure(rows, row, 0))];
        bool hasEnough = order.Length >= BlockCount * rows.CellMin;
        for (int block = 0; block < BlockCount; block++)
        {
            (int first, int end) =
                ((int)((long)block * order.Length / BlockCount), (int)((block + 1L) * order.Length / BlockCount));
            int[] members = hasEnough ? order[first..end] : order;
            blocks[block * BlockLength] = end - first;
            for (int loss = 0; loss < 2 && end > first; loss++)
            {
                blocks[(block * BlockLength) + 1 + loss] = members.Average(row => Measure(rows, row, loss)) * (end - first);
            }
        }
    }

    /// <summary>Returns the cluster-robust variance of a mean over its variance for independent rows.</summary>
    private static double Compare(double[] loss, double rows, double totalSquares, double totalsBySize, double sizeSquares)
    {
        double mean = loss[(int)Sum.L] / rows, independent = loss[(int)Sum.LL] - (rows * mean * mean);
        double clustered = totalSquares - (2 * mean * totalsBySize) + (mean * mean * sizeSquares);
        double correction = 1 - (sizeSquares / rows / rows);
        return independent > 1e-12 * loss[(int)Sum.LL] && correction > 0 ? clustered / correction / independent : 1;
    }

    private string? Explain() => this switch
    {
        { Widening: double.PositiveInfinity } => null,
        { IsBound: true } =>
            $"The intervals count the test rows as about {Groups} groups, whose rows may all have the same error.",
        { Groups: not null } => $"The intervals allow for the test rows' belonging to {Groups} groups.",
        _ => "The intervals allow for similar errors at neighbouring times.",
    };

    private SummaryScore Widen(SummaryScore score, long rows)
    {
        bool isShare = score.Metric is not (SummaryMetric.Rmse or SummaryMetric.LogLoss);
        Interval wide = Widen(new Interval(score.Estimate, score.Lower, score.Upper), rows, isShare)!;
        return score with { Lower = wide.Lower, Upper = wide.Upper };
    }

    private ConstantComparison? Reconsider(ConstantComparison? verdict, SummaryScore[] scores, long rows)
    {
        SummaryScore? loss = scores.FirstOrDefault(score => score.Metric is SummaryMetric.Rmse or SummaryMetric.LogLoss);
        if (verdict != ConstantComparison.Better || loss?.Constant is not { } constant)
        {
            return verdict;
        }

        double gain = rows * (loss.Metric == SummaryMetric.Rmse ? Math.Log(constant / loss.Estimate) : constant - loss.Estimate);
        bool isClear = Math.Sqrt(2 * gain) > Distributions.Normal95 * Widening || ModelSummary.SeparatesClasses(scores);
        return isClear ? verdict : ConstantComparison.Unclear;
    }
}
