using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.PrivateMethods;

/// <summary>
/// The last query of a private model. The test rows have answered no training query, so they spend their budget on this one:
/// the model's score, and how far its loss is below a constant's.
/// </summary>
/// <param name="classes">The number of classes, or 0 for regression.</param>
/// <param name="unit">See <see cref="NoisyScores"/>.</param>
internal sealed class NoisyTest(int classes, double unit, MarginRanks? ranks = null)
{
    // The bounds on one row's gain in log loss, and in squared error.
    private const double LogGainMax = 3, SquaredGainMax = 0.25;

    // The gain has the weight 1. Its square and the constant's squared error matter less, so they take less of the norm.
    private const double MinorWeight = 0.5;

    // In standard errors. A useless model has such a lead once in 200 runs.
    private const double ClearLead = 2.58;

    // A model that removes this part of a constant's loss would be worth more budget.
    private const double UsefulLead = 0.1;

    private static readonly double Norm = Math.Sqrt(2 + (2 * MinorWeight * MinorWeight));

    private readonly NoisyScores _scores = new(classes, unit, ranks);

    public SumLayout Layout(double share = 1) =>
        NoisySums.Declare(SumTopic.NoisyChecks, _scores.Length + 3, Norm, share).From(AskedPeople.Test);

    /// <param name="margins">The model's outputs: one for regression and for two classes, and otherwise one per class.</param>
    /// <param name="constant">The same for the best constant.</param>
    public void Add(double[] margins, double[] constant, double label, PersonContribution sum)
    {
        (int cell, double part) = _scores.CellOf(margins, constant[^1], label);
        sum.Add(cell, part);
        sum.Add(cell ^ 1, 1 - part);

        double baseline = ComputeLoss(constant, label);
        double gain = Math.Clamp((baseline - ComputeLoss(margins, label)) / (classes == 0 ? SquaredGainMax : LogGainMax), -1, 1);
        sum.Add(_scores.Length, gain);
        sum.Add(_scores.Length + 1, MinorWeight * gain * gain);
        sum.Add(_scores.Length + 2, classes == 0 ? MinorWeight * ((2 * Math.Min(1, baseline)) - 1) : 0);
    }

    public NoisyVerdict Conclude(NoisySums sums, double[] constant)
    {
        if (_scores.Read(sums with { Values = sums.Values[.._scores.Length] }) is not { Rows: { } rows } test)
        {
            return NoisyVerdict.Hidden(sums);
        }

        // The gain over the constant has far less noise than the AUC, so it shows a leak sooner.
        FitScore fit = classes == 0 ? ScoreValues(sums, rows) : ScoreClasses(sums, rows, constant);
        return new(Summarise(sums, test, constant), test)
        {
            Fit = [fit with { Rows = rows, IsHeldOut = true, IsApproximate = true }],
        };
    }

    /// <inheritdoc cref="NoisyScores.Errors"/>
    public IEnumerable<(string Figure, double Margin)> Errors(double testRows, Func<SumLayout, double> deviationOf) =>
        testRows == 0 ? [] : _scores.Errors(Distributions.Normal95 * deviationOf(Layout()) / testRows);

    /// <summary>Returns the mean gain as a share of its bound, and its standard error from sampling and noise.</summary>
    private static (double Gain, double Error) MeasureGain(NoisySums sums, double rows)
    {
        double gain = sums.Values[^3] / rows;
        double spread = Math.Max(0, ((sums.Values[^2] + sums.Deviation) / MinorWeight / rows) - (gain * gain));
        return (gain, Math.Sqrt((spread / rows) + (sums.Variance() / rows / rows)));
    }

    private static double MeasureVariance(NoisySums sums, double rows) =>
        Math.Max(0, (1 + (sums.Values[^1] / MinorWeight / rows)) / 2);

    private static FitScore ScoreValues(NoisySums sums, double rows)
    {
        double error = Math.Max(0, sums.Values[0]) / rows, margin = Distributions.Normal95 * sums.Deviation / rows;
        double variance = MeasureVariance(sums, rows);
        return new(FitMeasure.R2, 1 - (error / variance)) { Worst = 1 - ((error + margin) / variance) };
    }

    private FitScore ScoreClasses(NoisySums sums, double rows, double[] constant)
    {
        (double gain, double error) = MeasureGain(sums, rows);
        double entropy = ComputeEntropy(constant);
        double loss = Math.Max(0, entropy - (LogGainMax * gain));
        return new(FitMeasure.Loss, loss) { Constant = entropy, Worst = loss + (Distributions.Normal95 * LogGainMax * error) };
    }

    private ModelSummary Summarise(NoisySums sums, HeldOutScores test, double[] constant)
    {
        double rows = test.Rows!.Value, noise = sums.Deviation / rows, variance = MeasureVariance(sums, rows);
        (double gain, double error) = MeasureGain(sums, rows);
        ModelSummary summary = ModelSummaries.OfNoisy(test);
        double? guess = classes switch
        {
            0 => EstimateConstantError(test.Rmse!.Estimate, variance, gain),
            2 => summary.Scores[0].Constant,
            _ => Math.Exp(constant.Max()) / constant.Sum(Math.Exp),
        };

        // The noise is to blame if it is most of the error, and if that error leaves room for a useful model.
        double constantLoss = classes == 0 ? variance / SquaredGainMax : ComputeEntropy(constant) / LogGainMax;
        double usefulGain = test.Auc?.Lower > 0.5 ? 0 : UsefulLead * constantLoss;
        bool isClear = gain > ClearLead * error;
        bool isHidden = !isClear && 2 * noise * noise > error * error && gain + (ClearLead * error) > usefulGain;
        ConstantComparison doubt = gain > 0 || isHidden ? ConstantComparison.Unclear : ConstantComparison.NoBetter;
        return summary with
        {
            Scores = [summary.Scores[0] with { Constant = guess }],
            AgainstConstant = isClear ? ConstantComparison.Better : doubt,
            Privacy = summary.Privacy! with { NoiseHidesLead = isHidden },
        };
    }

    /// <summary>The gain has the least noise, so the two errors are shown at least that far apart, and in its order.</summary>
    private double? EstimateConstantError(double rmse, double variance, double gain)
    {
        double implied = Math.Pow(rmse / unit, 2) + (SquaredGainMax * gain);
        double square = gain > 0 ? Math.Max(variance, implied) : implied;
        return square > 0 ? unit * Math.Sqrt(square) : null;
    }

    private double ComputeEntropy(double[] constant) =>
        Enumerable.Range(0, classes).Select(label => ComputeLoss(constant, label)).Sum(own => own * Math.Exp(-own));

    private double ComputeLoss(double[] margins, double label)
    {
        if (classes == 0)
        {
            return Math.Pow(margins[0] - label, 2);
        }

        double[] logits = classes == 2 ? [0, margins[0]] : margins;
        double highest = logits.Max();
        return highest + Math.Log(logits.Sum(logit => Math.Exp(logit - highest))) - logits[(int)label];
    }
}
