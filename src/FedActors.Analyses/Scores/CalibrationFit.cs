using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.Scores;

/// <summary>
/// Newton's method for the logistic regression of the outcome on the logit of its prediction. With a free slope it gives the
/// calibration slope; with the slope fixed at 1, the calibration intercept.
/// </summary>
/// <param name="Next">The intercept and slope to evaluate next; null if the fit has finished.</param>
internal sealed record CalibrationFit(bool HasSlope, double[]? Next)
{
    /// <summary>The number of values in an answer: the deviance, the score and the packed information matrix.</summary>
    public const int Length = 6;

    private const int RoundsMax = 25;
    private const double Tolerance = 1e-6, StepMax = 4;

    public int Rounds { get; init; }

    /// <summary>The best coefficients so far.</summary>
    public double[]? Best { get; init; }

    public double Deviance { get; init; }

    /// <summary>The estimate, or null if there is no finite estimate.</summary>
    public Interval? Result { get; init; }

    public static CalibrationFit Start(bool hasSlope) => new(hasSlope, [0, 1]);

    public static void Answer(double[] coefficients, HeldOut rows, Span<double> sums)
    {
        for (int row = 0; row < rows.Rows; row++)
        {
            AddRows(coefficients, rows.Logit(row, 1), rows: 1, cases: rows.Outcomes[row], sums);
        }
    }

    /// <summary>Fits to the pooled bins of the predictions, which needs no further round.</summary>
    public static CalibrationFit FitBins(bool hasSlope, RankTable table)
    {
        CalibrationFit fit = Start(hasSlope);
        while (fit.Next is { } coefficients)
        {
            var sums = new double[Length];
            foreach ((int bin, long cases) in table.Cases.Index())
            {
                AddRows(coefficients, table.Logit(bin), cases + table.Others[bin], cases, sums);
            }

            fit = fit.Update(sums);
        }

        return fit;
    }

    private static void AddRows(double[] coefficients, double logit, double rows, double cases, Span<double> sums)
    {
        double eta = coefficients[0] + (coefficients[1] * logit), tail = Math.Exp(-Math.Abs(eta));
        double residual = cases - (rows * (eta > 0 ? 1 : tail) / (1 + tail)), weight = rows * tail / (1 + tail) / (1 + tail);
        sums[0] += 2 * ((rows * (Math.Max(eta, 0) + Math.Log(1 + tail))) - (cases * eta));
        sums[1] += residual;
        sums[2] += residual * logit;
        sums[3] += weight;
        sums[4] += weight * logit;
        sums[5] += weight * logit * logit;
    }

    public CalibrationFit Update(double[] sums)
    {
        double[] at = Next!;
        CalibrationFit next = this with { Rounds = Rounds + 1, Next = null };
        var information = new SymmetricSystem(sums.AsSpan(3), 2, dropped: [false, !HasSlope]);
        int wanted = HasSlope ? 1 : 0;
        double[] step = information.Solve(sums.AsSpan(1, 2));
        bool isSingular = information.IsDropped[0] || information.IsDropped[wanted];
        if (!isSingular && step.All(each => Math.Abs(each) < Tolerance))
        {
            return next with { Result = ScoreIntervals.Normal(at[wanted] + step[wanted], information.Inverse()[wanted][wanted]) };
        }

        // The first Newton steps can diverge if the model is overconfident. In that case, the fit restarts from a slope of 0.
        bool isWorse = Best is not null && sums[0] > Deviance * (1 + 1e-10);
        double scale = Math.Min(1, StepMax / step.Max(Math.Abs));
        return next.Rounds == RoundsMax ? next
            : HasSlope && Rounds == 0 && (isSingular || at[1] + step[1] < 0) ? next with { Next = [0, 0] }
            : isWorse ? next with { Next = [(at[0] + Best![0]) / 2, (at[1] + Best[1]) / 2] }
            : isSingular ? next
            : next with { Best = at, Deviance = sums[0], Next = [at[0] + (scale * step[0]), at[1] + (scale * step[1])] };
    }
}
