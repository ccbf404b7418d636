namespace FedActors.Core.Metrics;

/// <summary>
/// What a model's answers to a set of examples add up to: counts and sums from which <see cref="ModelMetrics"/> follow. They are whole numbers, so that the
/// counts of several sites, added in any order and masked or not, are exactly those of all their examples.
/// </summary>
/// <remarks>
/// For classes: the confusion matrix; how often each class was given which probability, by examples that are of it and others; and what came true of each
/// level of confidence. For values: sums of the errors and of the true values, with their squares.
/// </remarks>
public sealed class ScoreCounts
{
    /// <summary>With more classes than this nothing is counted but what <see cref="Evaluation"/> has.</summary>
    public const int ClassesMax = 1000;

    /// <summary>Levels of confidence, equally wide, as in C. Guo et al., "On calibration of modern neural networks", ICML 2017.</summary>
    internal const int ConfidenceLevels = 15;

    /// <summary>A confidence p counts as round(p 2^30).</summary>
    internal const double ConfidenceUnit = 1 << 30;

    // Bins are equally wide in log(p / (1 - p)), from -16 to 16: of rare events all probabilities are small, and still differ.
    private const int BinsMax = 1000, BinsMin = 40, BinsOfAll = 20_000;
    private const double LogitMax = 16;

    private readonly long[] _sums;

    private ScoreCounts(int classes, int outputs)
    {
        (Classes, Outputs) = (classes, outputs);
        _sums = new long[classes > 0 ? ConfidencesAt + (ConfidenceLevels * 3) : 1 + (outputs * 4 * WideSum.Length)];
    }

    public int Classes { get; }

    /// <summary>How many values the model gives for each example; 0 where it tells classes.</summary>
    public int Outputs { get; }

    public long Examples => Classes == 0 ? _sums[0] : Math.Max(InConfusion, Sum(_sums.AsSpan(Classes * Classes, 2 * Bins)));

    /// <summary>Whether neighbouring bins were merged to hide small counts, so that AUC and calibration are approximate.</summary>
    internal bool IsMerged { get; set; }

    /// <summary>Whether the confusion matrix and the confidence levels hold every example. A site withholds them if a cell is small.</summary>
    internal bool HasConfusion => Classes > 0 && InConfusion == Examples;

    /// <summary>The flat vector of sums; vectors of the same model may be added element by element.</summary>
    public ReadOnlySpan<long> Sums => _sums;

    /// <summary>How many bins the probabilities of one class fall into.</summary>
    internal int Bins => Math.Clamp(BinsOfAll / Classes, BinsMin, BinsMax);

    /// <summary>The classes whose probabilities are counted: of two the second says it all.</summary>
    internal int ScoredClasses => Classes == 2 ? 1 : Classes;

    private long InConfusion => Sum(_sums.AsSpan(0, Classes * Classes));

    private int ConfidencesAt => (Classes * Classes) + (ScoredClasses * 2 * Bins);

    /// <summary>Counts of a model that tells classes, all zero.</summary>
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
    /// <param name="probabilities">What the model gives each class, in [0, 1]; the greatest is its answer, and a tie is a wrong one.</param>
    /// <exception cref="ArgumentException">The class is none, or the probabilities are not one for each class.</exception>
    public void Add(int truth, ReadOnlySpan<double> probabilities)
    {
        ThrowUnless(Classes > 0 && probabilities.Length == Classes, $"There are {probabilities.Length} probabilities; {Classes} classes are counted.");
        ThrowUnless(truth >= 0 && truth < Classes, $"The true class is {truth}; 0 to {Classes - 1} are counted.");
        int answer = 0;
        for (int i = 0; i < probabilities.Length; i++)
        {
            ThrowUnless(probabilities[i] is >= 0 and <= 1, $"The probability of class {i} is {probabilities[i]}; it must lie in 0 to 1.");
            answer = probabilities[i] > probabilities[answer] || (probabilities[i] == probabilities[answer] && answer == truth) ? i : answer;
        }

        _sums[(truth * Classes) + answer]++;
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

    /// <summary>Counts one example whose values are known.</summary>
    /// <exception cref="ArgumentException">There are more or fewer values than <see cref="Outputs"/>, or one is beyond float32.</exception>
    public void Add(ReadOnlySpan<float> truth, ReadOnlySpan<float> predicted)
    {
        ThrowUnless(Outputs > 0 && truth.Length == Outputs && predicted.Length == Outputs, $"There are {truth.Length} true values and {predicted.Length} predicted ones; {Outputs} are counted.");
        _sums[0]++;
        for (int i = 0; i < truth.Length; i++)
        {
            double value = truth[i], error = predicted[i] - value;
            ThrowUnless(double.IsFinite(error), $"The model gives {predicted[i]} where {truth[i]} is true; both must be finite.");
            WideSum.Add(ValueSum(i, 0), Math.Abs(error));
            WideSum.Add(ValueSum(i, 1), error * error);
            WideSum.Add(ValueSum(i, 2), value);
            WideSum.Add(ValueSum(i, 3), value * value);
        }
    }

    /// <summary>Adds what was counted elsewhere, of the same kind of model.</summary>
    /// <exception cref="ArgumentException">It has another length.</exception>
    public void Add(ReadOnlySpan<long> sums)
    {
        ThrowUnless(sums.Length == _sums.Length, $"There are {sums.Length} sums; these counts have {_sums.Length}.");
        for (int i = 0; i < sums.Length; i++)
        {
            _sums[i] += sums[i];
        }
    }

    /// <summary>How many examples of a class the model took for each class.</summary>
    internal Span<long> ConfusionRow(int truth) => _sums.AsSpan(truth * Classes, Classes);

    /// <summary>How many examples of that class, or of all others, were given which probability of it, the smallest first.</summary>
    internal Span<long> HistogramOf(int scored, bool isOfClass) => _sums.AsSpan((Classes * Classes) + (((2 * scored) + (isOfClass ? 0 : 1)) * Bins), Bins);

    /// <summary>Whether that sum is more than a count, and may exceed the number of examples by far.</summary>
    internal bool IsWide(int at) => Classes == 0 ? at > 0 : at >= ConfidencesAt && (at - ConfidencesAt) % 3 == 2;

    /// <summary>How many answers had this confidence, how many of them were right, and the sum of their confidences.</summary>
    internal Span<long> ConfidenceLevel(int level) => _sums.AsSpan(ConfidencesAt + (3 * level), 3);

    /// <summary>Of one output: sums of the errors' magnitudes and squares, and of the true values and their squares.</summary>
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

    private static void ThrowUnless(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new ArgumentException(otherwise);
        }
    }
}
