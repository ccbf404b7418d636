namespace FedActors.Analyses.Scores;

/// <summary>
/// The centring values for the second round's sums, and the standard deviation of the predictions. All values are 0 in the
/// first round.
/// </summary>
internal sealed record MeanScoringQuery(bool IsFirst, double Outcome, double Prediction, double Deviation);

/// <param name="Result">The result, or null until the second round has ended.</param>
internal sealed record MeanScoringState(MeanScoringQuery Next, ValidationResult? Result, ValueTotals? Totals = null);

/// <summary>Scores held-out predictions of a numeric or count outcome in two rounds.</summary>
/// <param name="cellMin">The disclosure threshold for published values.</param>
internal sealed class MeanScoring(int cellMin, Func<ISiteData, HeldOut> heldOut)
    : IComputation<MeanScoringState, MeanScoringQuery>
{
    // The number of bins into which predictions are grouped. Each bin is 0.1 standard deviations wide.
    private const int Bands = 60;

    // Sums over the rows. P and Y are the centred prediction and outcome, and E is the error.
    private enum Sum { P, Y, PP, PY, YY, EE, EEEE, YYYY, EEYY, Count }

    public MeanScoringState Start() => new(new MeanScoringQuery(true, 0, 0, 0), null);

    public MeanScoringQuery? Ask(MeanScoringState state) => state.Result is null ? state.Next : null;

    public SumLayout Layout(MeanScoringQuery query) => query.IsFirst
        ? new SumLayout().Count(SumTopic.Scores, "rows").Exact(SumTopic.Scores, "sums", (int)Sum.Count)
        : new SumLayout().Count(SumTopic.Scores, "rows", Bands).Exact(SumTopic.Scores, "sums", (int)Sum.Count)
            .Exact(SumTopic.Scores, "bands", 3 * Bands);

    public void Answer(MeanScoringQuery query, ISiteData data, SumWriter sum)
    {
        HeldOut rows = heldOut(data);
        double[] coarse = query.IsFirst ? [] : rows.Coarsened(rows.Values);
        Span<long> counts = sum.Integers("rows");
        Span<double> sums = sum.Values("sums"), bands = query.IsFirst ? [] : sum.Values("bands");
        for (int row = 0; row < rows.Rows; row++)
        {
            double p = rows.Values[row] - query.Prediction, y = rows.Outcomes[row] - query.Outcome;
            double squared = rows.SquaredError(row);
            ReadOnlySpan<double> terms = [p, y, p * p, p * y, y * y, squared, squared * squared, y * y * y * y, squared * y * y];
            for (int at = 0; at < terms.Length; at++)
            {
                sums[at] += terms[at];
            }

            int band = query.Deviation == 0 ? 0
                : (int)Math.Clamp((10 * (coarse[row] - query.Prediction) / query.Deviation) + (Bands / 2), 0, Bands - 1);
            counts[band]++;
            for (int at = 0; at < 3 && !query.IsFirst; at++)
            {
                bands[(3 * band) + at] += at == 0 ? rows.Values[row] : at == 1 ? y : y * y;
            }
        }
    }

    public MeanScoringState Update(MeanScoringState state, SumReader total)
    {
        long[] counts = total.Integers("rows");
        double[] sums = total.Values("sums");
        long rows = counts.Sum();
        double Mean(Sum which) => sums[(int)which] / rows;
        if (rows < cellMin)
        {
            return state with { Result = new ValidationResult("", HeldOutScoring.TooFew) };
        }

        if (state.Next.IsFirst)
        {
            double deviation = Math.Sqrt(Math.Max(0, Mean(Sum.PP) - (Mean(Sum.P) * Mean(Sum.P))));
            return state with { Next = new MeanScoringQuery(false, Mean(Sum.Y), Mean(Sum.P), deviation) };
        }

        var result = new ValidationResult("", ScoresOf(Mean, rows, state.Next));
        return state with
        {
            Result = result with { Calibration = Curve(counts, total.Values("bands"), state.Next.Outcome) },
            Totals = new ValueTotals(rows, Mean(Sum.EE), Mean(Sum.YY), Mean(Sum.EEEE)),
        };
    }

    public AnalysisResult Finish(MeanScoringState state) => HeldOutScoring.Result(state.Result!);

    private static HeldOutScores ScoresOf(Func<Sum, double> mean, long rows, MeanScoringQuery centres)
    {
        double error = mean(Sum.EE), spread = mean(Sum.YY), ratio = error / spread, bias = centres.Outcome - centres.Prediction;
        double slope = mean(Sum.PY) / mean(Sum.PP);
        Interval squared = ScoreIntervals.Mean(error * rows, mean(Sum.EEEE) * rows, rows, min: 0);

        // Estimate the variance of the ratio of two means with the delta method.
        double ofRatio = (mean(Sum.EEEE) - (2 * ratio * mean(Sum.EEYY)) + (ratio * ratio * mean(Sum.YYYY))) / (spread * spread);
        bool Varies(double variance, double centre) => variance > 1e-24 * centre * centre;
        return new HeldOutScores(null, rows)
        {
            Rmse = new Interval(Math.Sqrt(error), Root(squared.Lower), Root(squared.Upper)),
            R2 = Varies(spread, centres.Outcome) ? ScoreIntervals.Normal(1 - ratio, ofRatio / (rows - 1), max: 1) : null,
            CalibrationIntercept = ScoreIntervals.Mean(bias * rows, error * rows, rows),
            CalibrationSlope = rows > 2 && Varies(mean(Sum.PP), centres.Prediction)
                ? ScoreIntervals.Normal(slope, (spread - (slope * mean(Sum.PY))) / (rows - 2) / mean(Sum.PP)) : null,
        };
    }

    private static double? Root(double? value) => value is { } known ? Math.Sqrt(known) : null;

    private CalibrationPoint[] Curve(long[] counts, double[] sums, double centre)
    {
        ScoreBand[] bands = [.. counts.Select((rows, at) =>
            new ScoreBand(rows, 0, sums[3 * at]) { Observed = (sums[(3 * at) + 1], sums[(3 * at) + 2]) })];
        return [.. ScoreCurves.Deciles(bands, cellMin).Select(group =>
        {
            Interval observed = ScoreIntervals.Mean(group.Observed.Sum, group.Observed.Squares, group.Rows);
            return new CalibrationPoint(group.Rows, group.Predicted / group.Rows,
                new Interval(observed.Estimate + centre, observed.Lower + centre, observed.Upper + centre));
        })];
    }
}
