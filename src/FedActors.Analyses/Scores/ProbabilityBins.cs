using static FedActors.Core.Metrics.Threshold;

namespace FedActors.Analyses.Scores;

/// <summary>The test rows whose predicted probability of an event lies between two values.</summary>
internal readonly record struct ProbabilityBin(double Low, double High, long Cases, long Others)
{
    public long Rows => Cases + Others;
}

/// <summary>Computes the figures of a rare event from ascending, non-empty bins.</summary>
internal static class ProbabilityBins
{
    private const int DigitsMax = 6;
    private static readonly double[] Recalls = [0.2, 0.4, 0.6, 0.8, 0.95];

    /// <summary>Returns the bins of the opposite event.</summary>
    public static ProbabilityBin[] Opposite(ProbabilityBin[] bins) =>
        [.. Enumerable.Reverse(bins).Select(bin => new ProbabilityBin(1 - bin.High, 1 - bin.Low, bin.Others, bin.Cases))];

    /// <summary>Returns the average precision, with a binomial interval over the cases (Boyd et al., ECML 2013).</summary>
    public static Interval AveragePrecision(ProbabilityBin[] bins)
    {
        double flagged = 0, found = 0, sum = 0;
        foreach (ProbabilityBin bin in Enumerable.Reverse(bins))
        {
            (flagged, found) = (flagged + bin.Rows, found + bin.Cases);
            sum += bin.Cases * found / flagged;
        }

        return ScoreIntervals.Share(sum, found);
    }

    /// <summary>Merges bins as the published ROC curve does, so that cut-offs between them isolate no small count.</summary>
    public static ProbabilityBin[] Steps(ProbabilityBin[] bins, int cellMin)
    {
        List<ProbabilityBin> steps = [];
        int next = 0;
        foreach (ScoreBand band in ScoreCurves.Steps([.. bins.Select(bin => new ScoreBand(bin.Rows, bin.Cases, 0))], cellMin))
        {
            double low = bins[next].Low;
            for (long rows = 0; rows < band.Rows; next++)
            {
                rows += bins[next].Rows;
            }

            steps.Add(new(low, bins[next - 1].High, band.Cases, band.Rows - band.Cases));
        }

        return [.. steps];
    }

    /// <summary>Returns up to five cut-offs that find from a fifth to nearly all of the cases, highest first.</summary>
    /// <param name="steps">The bins as merged by <see cref="Steps"/>.</param>
    public static CutOff[] CutOffs(ProbabilityBin[] bins, ProbabilityBin[] steps, int cellMin)
    {
        // A published confusion matrix is one more cut-off, at a half.
        ProbabilityBin[] likely = [.. bins.Where(bin => bin.Low >= 0.5)];
        (long Cases, long Others) half = (likely.Sum(bin => bin.Cases), likely.Sum(bin => bin.Others));
        bool hasMatrix = !IsFew(half.Cases, cellMin) && !IsFew(half.Others, cellMin);
        List<CutOff> all = [];
        (long cases, long others, long total) = (0, 0, bins.Sum(bin => bin.Cases));
        for (int at = steps.Length - 1; at > 0; at--)
        {
            (cases, others) = (cases + steps[at].Cases, others + steps[at].Others);
            bool isNearHalf = IsFew(Math.Abs(cases - half.Cases), cellMin) || IsFew(Math.Abs(others - half.Others), cellMin);
            if (cases > 0 && !(hasMatrix && isNearHalf))
            {
                all.Add(new(Shortest(steps[at - 1].High, steps[at].Low), cases + others, cases));
            }
        }

        return [.. Recalls.Select(recall => all.MinBy(cut => Math.Abs(cut.Found - (recall * total))))
            .OfType<CutOff>().Distinct()];
    }

    /// <summary>Returns the number with the fewest digits in a range.</summary>
    private static double Shortest(double low, double high)
    {
        double Rounded(int digits) =>
            double.Parse(((low + high) / 2).ToString($"G{digits}", CultureInfo.InvariantCulture), CultureInfo.InvariantCulture);
        return Enumerable.Range(1, DigitsMax).Select(Rounded)
            .FirstOrDefault(value => value >= low && value <= high, Rounded(DigitsMax));
    }
}
