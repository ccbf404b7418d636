using System.Numerics;

namespace FedActors.Core.Metrics;

/// <summary>How good a model's answers to a set of examples are; follows from <see cref="ScoreCounts"/>.</summary>
internal sealed record ModelMetrics
{
    public required long Examples { get; init; }

    /// <summary>The mean loss of an example; null where nobody says.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Loss { get; init; }

    /// <summary>The share of examples whose class is right; null for values, as all that follows down to calibration.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Accuracy { get; init; }

    /// <summary>The area under the receiver's operating curve: of two classes, or the mean over classes of one against the rest; null where one class only is there.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Auc { get; init; }

    /// <summary>The mean over the classes that are there; a class that the model never tells counts as 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Precision { get; init; }

    /// <summary>The mean over the classes that are there: balanced accuracy.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Recall { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? F1 { get; init; }

    /// <summary>Expected calibration error: by how much confidence and the share of right answers are apart, on average over examples.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? CalibrationError { get; init; }

    /// <summary>The mean distance from the true value; null for classes, as the two that follow.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? MeanAbsoluteError { get; init; }

    /// <summary>The mean squared distance from the true value.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? MeanSquaredError { get; init; }

    /// <summary>The share of the true values' variance that the model explains, below 0 where their mean would do better; null where they do not vary.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? R2 { get; init; }

    /// <summary>How many examples the rarest class has of those that are there: what is said of classes rests on so few. Null for values.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? RarestClassExamples { get; init; }

    /// <summary>Whether <see cref="Auc"/> and <see cref="CalibrationError"/> come from merged bins. All other figures are exact or absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsApproximate { get; init; }

    /// <summary>Class by class; null for values, and where only the whole is told.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ClassMetrics>? Classes { get; init; }

    /// <summary>The confusion matrix: for each true class how many examples the model took for which class; null as above.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<IReadOnlyList<long>>? Confusion { get; init; }

    /// <summary>The same without what is said class by class.</summary>
    [JsonIgnore]
    public ModelMetrics Whole => this with { Classes = null, Confusion = null };

    /// <summary>What follows from these counts.</summary>
    /// <param name="names">What the data call the classes; null where nobody says.</param>
    /// <exception cref="ArgumentException">No example is counted.</exception>
    public static ModelMetrics Of(ScoreCounts counts, IReadOnlyList<string>? names = null)
    {
        if (counts.Examples < 1)
        {
            throw new ArgumentException("No example is counted; add one or more.", nameof(counts));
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

    /// <summary>Mann and Whitney's statistic; two examples in one bin count as equal.</summary>
    private static double? AucOf(ScoreCounts counts, int scored)
    {
        ReadOnlySpan<long> own = counts.HistogramOf(scored, isOfClass: true), others = counts.HistogramOf(scored, isOfClass: false);
        double pairs = (double)ScoreCounts.Sum(own) * ScoreCounts.Sum(others), won = 0, below = 0;
        for (int bin = 0; bin < own.Length; bin++)
        {
            won += own[bin] * (below + (others[bin] / 2.0));
            below += others[bin];
        }

        return pairs == 0 ? null : won / pairs;
    }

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

    /// <summary>In whole numbers up to the last division: the variance of values far from 0 is the small difference of two large sums.</summary>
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
