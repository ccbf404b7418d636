namespace FedActors.Core.Metrics;

/// <summary>
/// The aggregated predictions of a model on a set of examples, from which <see cref="ModelMetrics"/> are computed. All values
/// are integers, so the sum of several sites' counts, masked or not, equals the counts of their pooled examples.
/// </summary>
/// <remarks>
/// For classification: the confusion matrix, histograms of each class's predicted probability for positive and negative
/// examples, and the accuracy at each confidence level. For regression: the sums of the errors and of the true values, and of
/// their squares.
/// </remarks>
internal sealed class ScoreCounts
{
    /// <summary>
    /// The maximum number of classes. For a model with more classes, only the metrics in <see cref="Evaluation"/> are computed.
    /// </summary>
    public const int ClassesMax = 1000;

    /// <summary>
    /// The number of equal-width confidence bins ("confidence levels"), as in C. Guo et al., "On calibration of modern neural
    /// networks", ICML 2017.
    /// </summary>
    internal const int ConfidenceLevels = 15;

    /// <summary>The fixed-point scale of confidences: a confidence p is stored as round(p * 2^30).</summary>
    internal const double ConfidenceUnit = 1 << 30;

    // Histogram bins have equal width in log(p / (1 - p)), from -16 to 16, so that the small probabilities of rare events stay
    // distinguishable.
    private const int BinsMax = 1000, BinsMin = 40, BinsOfAll = 20_000;
    private const double LogitMax = 16;

    private readonly long[] _sums;

    private ScoreCounts(int classes, int outputs)
    {
        (Classes, Outputs) = (classes, outputs);
        _sums = new long[classes > 0 ? ConfidencesAt + (ConfidenceLevels * 3) : 1 + (outputs * 4 * WideSum.Length)];
        FourthPowers = classes > 0 ? null : new long[WideSum.Length];
    }

    public int Classes { get; }

    /// <summary>The number of regression outputs per example; 0 for classification.</summary>
    public int Outputs { get; }

    public long Examples => Classes == 0 ? _sums[0] : Math.Max(InConfusion, Sum(_sums.AsSpan(Classes * Classes, 2 * Bins)));

    /// <summary>Whether neighbouring bins were merged to hide small counts, so that AUC and calibration are approximate.</summary>
    internal bool IsMerged { get; set; }

    /// <summary>
    /// The <see cref="WideSum"/> of the errors' fourth powers, which gives the RMSE its interval; null if unknown. It is not part
    /// of <see cref="Sums"/>, whose layout earlier releases depend on.
    /// </summary>
    internal long[]? FourthPowers { get; set; }

    /// <summary>
    /// Whether the confusion matrix and the confidence levels cover every example. A site withholds both if any cell is below
    /// its disclosure threshold.
    /// </summary>
    internal bool HasConfusion => Classes > 0 && InConfusion == Examples;

    /// <summary>All sums as one flat vector. Vectors for the same model can be added element by element.</summary>
    public ReadOnlySpan<long> Sums => _sums;

    /// <summary>The number of histogram bins per class.</summary>
    internal int Bins => Math.Clamp(BinsOfAll / Classes, BinsMin, BinsMax);

    /// <summary>
    /// The number of classes with probability histograms. In binary classification, only the second class needs them.
    /// </summary>
    internal int ScoredClasses => Classes == 2 ? 1 : Classes;

    private long InConfusion => Sum(_sums.AsSpan(0, Classes * Classes));

    private int ConfidencesAt => (Classes * Classes) + (ScoredClasses * 2 * Bins);

    /// <summary>Creates empty counts for a classifier.</summary>
    public static ScoreCounts ForClasses(int classes)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(classes, 2);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(classes, ClassesMax);
        return new ScoreCounts(classes, 0);
    }

    public static ScoreCounts ForValues(int outputs = 1)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(outputs, 1);
        return new ScoreCounts(0, outputs);
    }

    /// <summary>Counts one example of a known class.</summary>
    /// <param name="probabilities">
    /// The predicted probability of each class, in [0, 1]. The largest is the prediction, and a tie counts as wrong.
    /// </param>
    /// <exception cref="ArgumentException">
    /// The class is out of range, or there is not exactly one probability per class.
    /// </exception>
    public void Add(int truth, ReadOnlySpan<double> probabilities) => Add(truth, probabilities, predicted: null);

    /// <param name="predicted">The predicted class, or null for the most probable one.</param>
    internal void Add(int truth, ReadOnlySpan<double> probabilities, int? predicted)
    {
        if (Classes == 0 || probabilities.Length != Classes)
        {
            throw new ArgumentException(
                $"There are {probabilities.Length} probabilities; expected one for each of {Classes} classes.");
        }

        if (truth < 0 || truth >= Classes)
        {
            throw new ArgumentException($"The true class is {truth}; expected 0 to {Classes - 1}.");
        }

        int answer = 0;
        for (int i = 0; i < probabilities.Length; i++)
        {
            if (probabilities[i] is not (>= 0 and <= 1))
            {
                throw new ArgumentException($"The probability of class {i} is {probabilities[i]}; it must be from 0 to 1.");
            }

            answer = probabilities[i] > probabilities[answer] || (probabilities[i] == probabilities[answer] && answer == truth) ? i : answer;
        }

        _sums[(truth * Classes) + (predicted ?? answer)]++;
        for (int scored = 0; scored < ScoredClasses; scored++)
        {
            int of = Classes == 2 ? 1 : scored;
            HistogramOf(scored, isOfClass: truth == of)[BinOf(probabilities[of])]++;
        }

        Span<long> level = ConfidenceLevel(LevelOf(probabilities[answer]));
        level[0]++;
        level[1] += answer == truth ? 1 : 0;
        level[2] += (long)Math.Round(probabilities[answer] * ConfidenceUnit);
    }

    /// <summary>Counts one regression example.</summary>
    /// <exception cref="ArgumentException">
    /// The number of values differs from <see cref="Outputs"/>, or a value is not finite.
    /// </exception>
    public void Add(ReadOnlySpan<float> truth, ReadOnlySpan<float> predicted)
    {
        if (Outputs == 0 || truth.Length != Outputs || predicted.Length != Outputs)
        {
            throw new ArgumentException(
                $"There are {truth.Length} true values and {predicted.Length} predicted ones; expected {Outputs} of each.");
        }

        _sums[0]++;
        double squared = 0;
        for (int i = 0; i < truth.Length; i++)
        {
            double value = truth[i], error = predicted[i] - value;
            if (!double.IsFinite(error))
            {
                throw new ArgumentException(
                    $"The model predicts {predicted[i]} and the true value is {truth[i]}; both must be finite.");
            }

            WideSum.Add(ValueSum(i, 0), Math.Abs(error));
            WideSum.Add(ValueSum(i, 1), error * error);
            WideSum.Add(ValueSum(i, 2), value);
            WideSum.Add(ValueSum(i, 3), value * value);
            squared += error * error / Outputs;
        }

        if (FourthPowers is not null)
        {
            WideSum.Add(FourthPowers, Math.Min(squared * squared, WideSum.ValueMax));
        }
    }

    /// <summary>Adds the sums of another set of counts for the same kind of model.</summary>
    /// <exception cref="ArgumentException">The two vectors of sums differ in length.</exception>
    public void Add(ReadOnlySpan<long> sums)
    {
        if (sums.Length != _sums.Length)
        {
            throw new ArgumentException($"Found {sums.Length} sums; expected {_sums.Length}.");
        }

        for (int i = 0; i < sums.Length; i++)
        {
            _sums[i] += sums[i];
        }

        FourthPowers = null;
    }

    /// <summary>Adds another set of counts, including its <see cref="FourthPowers"/>.</summary>
    internal void Include(ScoreCounts other)
    {
        long[]? own = FourthPowers;
        Add(other.Sums);
        FourthPowers = own is null ? null : other.FourthPowers?.Zip(own, (left, right) => left + right).ToArray();
    }

    /// <summary>Returns the confusion matrix row of a true class: the number of its examples assigned to each class.</summary>
    internal Span<long> ConfusionRow(int truth) => _sums.AsSpan(truth * Classes, Classes);

    /// <summary>
    /// Returns the histogram of a class's predicted probability, in ascending order, over either the examples of that class or
    /// all other examples.
    /// </summary>
    internal Span<long> HistogramOf(int scored, bool isOfClass) => _sums.AsSpan((Classes * Classes) + (((2 * scored) + (isOfClass ? 0 : 1)) * Bins), Bins);

    /// <summary>
    /// Whether the element at this index is a sum of values instead of a count, and may therefore far exceed the number of
    /// examples.
    /// </summary>
    internal bool IsWide(int at) => Classes == 0 ? at > 0 : at >= ConfidencesAt && (at - ConfidencesAt) % 3 == 2;

    /// <summary>
    /// Returns a confidence level's three cells: the number of predictions, the number of correct ones, and the sum of their
    /// confidences.
    /// </summary>
    internal Span<long> ConfidenceLevel(int level) => _sums.AsSpan(ConfidencesAt + (3 * level), 3);

    /// <summary>
    /// Returns one of an output's four sums: absolute errors, squared errors, true values and squared true values.
    /// </summary>
    internal Span<long> ValueSum(int output, int which) => _sums.AsSpan(1 + (((4 * output) + which) * WideSum.Length), WideSum.Length);

    internal static long Sum(ReadOnlySpan<long> counts)
    {
        long total = 0;
        foreach (long count in counts)
        {
            total += count;
        }

        return total;
    }

    internal static int LevelOf(double confidence) => Math.Min(ConfidenceLevels - 1, (int)(confidence * ConfidenceLevels));

    internal int BinOf(double probability) =>
        Math.Clamp((int)((Math.Log(probability / (1 - probability)) + LogitMax) * Bins / (2 * LogitMax)), 0, Bins - 1);

    /// <summary>Returns the probability at a position in a histogram. Bin i extends from position i to i + 1.</summary>
    internal double ProbabilityAt(double position) => 1 / (1 + Math.Exp(LogitMax - (position * 2 * LogitMax / Bins)));
}
