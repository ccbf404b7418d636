using System.Numerics;

namespace FedActors.Core.Metrics;

/// <summary>A model's metrics on a set of examples, computed from <see cref="ScoreCounts"/>.</summary>
internal sealed record ModelMetrics
{
    public required long Examples { get; init; }

    /// <summary>The mean loss per example; null if it was not reported.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Loss { get; init; }

    /// <summary>
    /// The fraction of examples classified correctly. This and the other classification metrics are null for regression.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Accuracy { get; init; }

    /// <summary>
    /// The area under the ROC curve; with more than two classes, the mean of the one-versus-rest areas. Null if only one class
    /// is present.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Auc { get; init; }

    /// <summary>
    /// The mean precision over the classes that are present. A class that the model never predicts counts as 0.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Precision { get; init; }

    /// <summary>The mean recall over the classes that are present, also known as balanced accuracy.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Recall { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? F1 { get; init; }

    /// <summary>The expected calibration error: the mean gap between confidence and accuracy, weighted by examples.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? CalibrationError { get; init; }

    /// <summary>The mean absolute error. This and the other regression metrics are null for classification.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? MeanAbsoluteError { get; init; }

    /// <summary>The mean squared error.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? MeanSquaredError { get; init; }

    /// <summary>
    /// The fraction of the true values' variance that the model explains. Negative if always predicting the mean would be
    /// better; null if the true values are constant.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? R2 { get; init; }

    /// <summary>
    /// The number of examples in the rarest class present, which limits the reliability of per-class metrics. Null for
    /// regression.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? RarestClassExamples { get; init; }

    /// <summary>
    /// Whether <see cref="Auc"/> and <see cref="CalibrationError"/> were computed from merged bins. The other overall metrics
    /// are exact or absent.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsApproximate { get; init; }

    /// <summary>The per-class metrics; null for regression, or if only overall metrics are disclosed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ClassMetrics>? Classes { get; init; }

    /// <summary>The multiple to which the errors in <see cref="Classes"/> are rounded; null if they are exact.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ErrorsRoundedTo { get; init; }

    /// <summary>
    /// The confusion matrix, indexed by true class and then predicted class; null for regression, or if it is not disclosed.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<IReadOnlyList<long>>? Confusion { get; init; }

    /// <summary>These metrics without the per-class details.</summary>
    [JsonIgnore]
    public ModelMetrics Whole => this with { Classes = null, ErrorsRoundedTo = null, Confusion = null };

    /// <summary>Computes the metrics from the counts.</summary>
    /// <param name="names">The class names in the data; null if unknown.</param>
    /// <exception cref="ArgumentException">The counts contain no examples.</exception>
    public static ModelMetrics Of(ScoreCounts counts, IReadOnlyList<string>? names = null)
    {
        if (counts.Examples < 1)
        {
            throw new ArgumentException("The counts contain no examples; add at least one.", nameof(counts));
        }

        return counts.Classes == 0 ? OfValues(counts) : counts.HasConfusion ? OfClasses(counts, names) : OfHistograms(counts);
    }

    private static ModelMetrics OfHistograms(ScoreCounts counts)
    {
        int[] scored = [.. Enumerable.Range(0, counts.ScoredClasses)];
        long[] sizes = [.. scored.Select(of => ScoreCounts.Sum(counts.HistogramOf(of, isOfClass: true)))];
        return new ModelMetrics
        {
            Examples = counts.Examples,
            Auc = scored.Average(of => AucOf(counts, of)),
            RarestClassExamples = sizes.Append(counts.Examples - sizes.Sum()).Where(size => size > 0).Min(),
            IsApproximate = true,
        };
    }

    private static ModelMetrics OfClasses(ScoreCounts counts, IReadOnlyList<string>? names)
    {
        int count = counts.Classes;
        long[][] confusion = [.. Enumerable.Range(0, count).Select(truth => counts.Sums.Slice(truth * count, count).ToArray())];
        ClassMetrics[] classes = [.. Enumerable.Range(0, count).Select(of => new ClassMetrics
        {
            Class = of,
            Name = names is not null && of < names.Count ? names[of] : null,
            Examples = confusion[of].Sum(),
            Predicted = confusion.Sum(truth => truth[of]),
            Found = confusion[of][of],
            Auc = AucOf(counts, count == 2 ? 0 : of),
        })];
        ClassMetrics[] there = [.. classes.Where(one => one.Examples > 0)];
        return new ModelMetrics
        {
            Examples = counts.Examples,
            Accuracy = (double)classes.Sum(one => one.Found) / counts.Examples,
            Auc = classes.Average(one => one.Auc),
            Precision = there.Average(one => one.Precision ?? 0),
            Recall = there.Average(one => one.Recall),
            F1 = there.Average(one => one.F1),
            CalibrationError = CalibrationOf(counts),
            RarestClassExamples = there.Min(one => one.Examples),
            IsApproximate = counts.IsMerged,
            Classes = classes,
            Confusion = confusion,
        };
    }

    private static double? AucOf(ScoreCounts counts, int scored) =>
        RocArea.Compute(counts.HistogramOf(scored, isOfClass: true), counts.HistogramOf(scored, isOfClass: false));

    private static double CalibrationOf(ScoreCounts counts)
    {
        double apart = 0;
        for (int i = 0; i < ScoreCounts.ConfidenceLevels; i++)
        {
            ReadOnlySpan<long> level = counts.ConfidenceLevel(i);
            apart += Math.Abs(level[1] - (level[2] / ScoreCounts.ConfidenceUnit));
        }

        return apart / counts.Examples;
    }

    private static ModelMetrics OfValues(ScoreCounts counts)
    {
        double examples = counts.Examples;
        int[] outputs = [.. Enumerable.Range(0, counts.Outputs)];
        return new ModelMetrics
        {
            Examples = counts.Examples,
            MeanAbsoluteError = outputs.Average(output => WideSum.Value(counts.ValueSum(output, 0)) / examples),
            MeanSquaredError = outputs.Average(output => WideSum.Value(counts.ValueSum(output, 1)) / examples),
            R2 = outputs.Average(output => R2Of(counts, output)),
        };
    }

    /// <summary>
    /// Computes R2 in integers until the final division, because the variance of values far from 0 is a small difference of two
    /// large sums.
    /// </summary>
    private static double? R2Of(ScoreCounts counts, int output)
    {
        BigInteger sum = WideSum.Scaled(counts.ValueSum(output, 2)), one = WideSum.Scaled(Unit());
        BigInteger variation = (WideSum.Scaled(counts.ValueSum(output, 3)) * counts.Examples * one) - (sum * sum);
        BigInteger errors = WideSum.Scaled(counts.ValueSum(output, 1)) * counts.Examples * one;
        return variation <= 0 ? null : 1 - Math.Exp(BigInteger.Log(BigInteger.Max(errors, 1)) - BigInteger.Log(variation));
    }

    private static long[] Unit()
    {
        var sum = new long[WideSum.Length];
        WideSum.Add(sum, 1);
        return sum;
    }
}
