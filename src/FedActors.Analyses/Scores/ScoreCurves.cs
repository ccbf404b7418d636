using static FedActors.Core.Metrics.Threshold;

namespace FedActors.Analyses.Scores;

/// <summary>A band of rows with similar predictions.</summary>
/// <param name="Cases">The number of rows with the outcome, or 0 for a numeric outcome.</param>
/// <param name="Predicted">The sum of the rows' predictions.</param>
internal readonly record struct ScoreBand(long Rows, long Cases, double Predicted)
{
    /// <summary>For a numeric outcome, the sum and the sum of squares of the deviations from the overall mean.</summary>
    public (double Sum, double Squares) Observed { get; init; }

    public static ScoreBand operator +(ScoreBand left, ScoreBand right) =>
        new(left.Rows + right.Rows, left.Cases + right.Cases, left.Predicted + right.Predicted)
        {
            Observed = (left.Observed.Sum + right.Observed.Sum, left.Observed.Squares + right.Observed.Squares),
        };
}

/// <summary>
/// Builds ROC and calibration curves in which the numbers of cases and non-cases in every step meet the disclosure threshold.
/// </summary>
internal static class ScoreCurves
{
    public const int CalibrationGroups = 10;
    private const int RocPointsMax = 200;

    /// <summary>
    /// Builds the ROC and calibration curves from the same groups of rows, so that comparing the two curves cannot isolate a
    /// smaller group.
    /// </summary>
    public static (RocPoint[] Roc, CalibrationPoint[] Calibration) Of(RankTable table, int cellMin)
    {
        double cases = table.Cases.Sum(), others = table.Others.Sum();
        List<ScoreBand> bands = Steps(
            [.. table.Cases.Select((own, at) =>
                new ScoreBand(own + table.Others[at], own, (own + table.Others[at]) * table.Probability(at)))], cellMin);
        List<RocPoint> roc = [new(0, 0)];
        ScoreBand above = default;
        foreach (ScoreBand band in Enumerable.Reverse(bands))
        {
            above += band;
            roc.Add(new RocPoint((above.Rows - above.Cases) / others, above.Cases / cases));
        }

        return ([.. roc], [.. Deciles(bands, cellMin).Select(group =>
            new CalibrationPoint(group.Rows, group.Predicted / group.Rows, ScoreIntervals.Share(group.Cases, group.Rows)))]);
    }

    /// <summary>Merges ascending bins into the steps of the ROC curve.</summary>
    public static List<ScoreBand> Steps(ScoreBand[] bins, int cellMin)
    {
        double cases = bins.Sum(bin => bin.Cases), others = bins.Sum(bin => bin.Rows) - cases;
        return Merged(
            bins, (band, _) => (band.Cases / cases) + ((band.Rows - band.Cases) / others) >= 2.0 / RocPointsMax, cellMin);
    }

    /// <summary>Merges bands into at most ten groups of similar size.</summary>
    public static List<ScoreBand> Deciles(IReadOnlyList<ScoreBand> bands, int cellMin)
    {
        long rows = bands.Sum(band => band.Rows);
        return Merged(bands, (band, before) =>
            (before + band.Rows) * CalibrationGroups / rows > before * CalibrationGroups / rows, cellMin);
    }

    /// <param name="isFull">Returns whether a merged band has enough rows, given the number of rows that precede it.</param>
    private static List<ScoreBand> Merged(IEnumerable<ScoreBand> bands, Func<ScoreBand, long, bool> isFull, int cellMin)
    {
        bool HasFew(ScoreBand band) => IsFew(band.Cases, cellMin) || IsFew(band.Rows - band.Cases, cellMin);
        List<ScoreBand> merged = [];
        (ScoreBand open, long before) = (default, 0);
        foreach (ScoreBand band in bands)
        {
            open += band;
            if (isFull(open, before) && !HasFew(open))
            {
                merged.Add(open);
                (open, before) = (default, before + open.Rows);
            }
        }

        while (HasFew(open) && merged.Count > 0)
        {
            open += merged[^1];
            merged.RemoveAt(merged.Count - 1);
        }

        return open.Rows > 0 ? [.. merged, open] : merged;
    }
}
