using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>
/// The test metrics after each iteration, for the learning curve and early stopping. Each row's contribution is rounded to an
/// integer, so the stopping point does not depend on how rows are divided among sites.
/// </summary>
internal sealed class TestMetrics
{
    // The AUC is computed from a histogram of logits between -12 and 12.
    private const int LogitBins = 4096, LogitMax = 12, Bits = 30;
    private const double LossMax = 64, ProbabilityMin = 1e-16;

    private readonly TreeProblem _problem;
    private readonly int _classes, _curves;

    /// <exception cref="AnalysisException"><see cref="TreeOptions.BestBy"/> is not a metric of this objective.</exception>
    public TestMetrics(TreeProblem problem)
    {
        string? bestBy = problem.Options.BestBy;
        (_problem, _classes, _curves) = (problem, problem.Classes, bestBy == "auc" ? problem.Outputs : 0);
        string[] all = _classes == 0 ? ["loss", "mean-absolute-error", "r2"] : ["loss", "accuracy", "precision", "recall", "f1", "auc"];
        Names = [.. all.Where(name => name != "auc" || name == bestBy)];
        if (bestBy is not null && !all.Contains(bestBy))
        {
            throw new AnalysisException($"expected one of {string.Join(", ", all)} for this label, found \"{bestBy}\".")
            {
                Setting = "best-by",
            };
        }
    }

    /// <summary>
    /// The metric names, in the order in which <see cref="Read"/> returns their values. The loss is the log-loss or the mean
    /// squared error.
    /// </summary>
    public string[] Names { get; }

    /// <summary>The number of int64 values: a row count, four sums (two values each), class counts and logit histograms.</summary>
    public int Length => CurvesAt + (_curves * 2 * LogitBins);

    private static int ClassesAt => 9;

    private int CurvesAt => ClassesAt + (3 * _classes);

    /// <summary>Returns 1 if larger values of a metric are better, otherwise -1.</summary>
    public static int DirectionOf(string name) => name is "loss" or "mean-absolute-error" ? -1 : 1;

    public void Add(Shard rows, float[][] margins, BoostSetup setup, Span<long> sums)
    {
        sums[0] += rows.Count;
        Span<double> probabilities = stackalloc double[_classes];
        for (int row = 0; row < rows.Count; row++)
        {
            if (_classes > 0)
            {
                Probabilities(margins, row, probabilities);
                AddClass(probabilities, (int)rows.Labels[row], sums);
                continue;
            }

            if (setup.IsPoisson)
            {
                // Only the loss is measured. 
                double mean = Math.Exp(Math.Clamp(margins[0][row], -80, 80));
                AddFraction(sums, 0, Math.Min(1, PoissonLoss.Deviance(mean, rows.Labels[row]) / setup.GradientBound / LossMax));
                continue;
            }

            double error = Math.Min(1, Math.Abs((double)margins[0][row] - rows.Labels[row]) / setup.GradientBound);
            double deviation = Math.Clamp(((double)rows.Labels[row] - setup.BaseMargins[0]) / setup.GradientBound, -1, 1);
            AddFraction(sums, 0, error * error);
            AddFraction(sums, 1, error);
            AddFraction(sums, 2, deviation);
            AddFraction(sums, 3, deviation * deviation);
        }
    }

    /// <summary>
    /// Computes the metrics from the summed answers. With three or more classes, the metrics are averaged over the classes.
    /// </summary>
    public double[] Read(long[] sums, BoostSetup setup)
    {
        double rows = sums[0], bound = setup.GradientBound;
        double Mean(int index) => Math.ScaleB(sums[1 + (2 * index)] + Math.ScaleB(sums[2 + (2 * index)], -Bits), -Bits) / rows;
        if (setup.IsPoisson)
        {
            return [Mean(0) * bound * LossMax, double.NaN, double.NaN];
        }

        if (_classes == 0)
        {
            double variance = Mean(3) - (Mean(2) * Mean(2));
            return [Mean(0) * bound * bound, Mean(1) * bound, variance > 0 ? 1 - (Mean(0) / variance) : 0];
        }

        ClassMetrics[] all = [.. Enumerable.Range(0, _classes).Select(level => ReadClass(sums, level))];
        ClassMetrics[] scored = _classes == 2 ? all[1..] : [.. all.Where(each => each.Examples > 0)];
        double[] metrics =
        [
            Mean(0) * LossMax,
            all.Sum(each => each.Found) / rows,
            scored.Average(each => each.Precision ?? 0),
            scored.Average(each => each.Recall ?? 0),
            scored.Average(each => each.F1 ?? 0),
        ];
        return _curves == 0 ? metrics : [.. metrics, Enumerable.Range(0, _curves).Select(curve => Auc(sums, curve)).Average()
            ?? throw new AnalysisException("the AUC needs test rows of at least two classes. Raise data.csv.test-share.")];
    }

    /// <summary>Whether enough rows were scored for <see cref="Read"/>. The sites that had them may have left.</summary>
    public bool CanRead(long[] sums) => sums[0] > 0 && (_curves == 0 || ClassesIn(sums).Count() > 1);

    /// <summary>Returns the classes that a scored row has.</summary>
    public IEnumerable<int> ClassesIn(long[] sums) =>
        Enumerable.Range(0, _classes).Where(level => sums[ClassesAt + (3 * level) + 2] > 0);

    /// <summary>Converts the margins of a row to one probability per class.</summary>
    public static void Probabilities(float[][] margins, int row, Span<double> probabilities)
    {
        double max = double.NegativeInfinity, sum = 0;
        for (int level = 0; level < probabilities.Length; level++)
        {
            probabilities[level] = margins.Length > 1 ? margins[level][row] : level * margins[0][row];
            max = Math.Max(max, probabilities[level]);
        }

        foreach (ref double value in probabilities)
        {
            sum += value = Math.Exp(value - max);
        }

        foreach (ref double value in probabilities)
        {
            value /= sum;
        }
    }

    /// <summary>
    /// Adds a value between -1 and 1 as a fixed-point number with 60 fraction bits. The number is split over two int64 sums so
    /// that neither can overflow.
    /// </summary>
    private static void AddFraction(Span<long> sums, int index, double value)
    {
        long scaled = (long)(value * (1L << (2 * Bits)));
        sums[1 + (2 * index)] += scaled >> Bits;
        sums[2 + (2 * index)] += scaled & ((1 << Bits) - 1);
    }

    private void AddClass(ReadOnlySpan<double> probabilities, int label, Span<long> sums)
    {
        int predicted = System.Numerics.Tensors.TensorPrimitives.IndexOfMax(probabilities);
        AddFraction(sums, 0, (float)-Math.Log(Math.Max(ProbabilityMin, probabilities[label])) / LossMax);
        sums[ClassesAt + (3 * label)] += predicted == label ? 1 : 0;
        sums[ClassesAt + (3 * predicted) + 1]++;
        sums[ClassesAt + (3 * label) + 2]++;
        for (int curve = 0; curve < _curves; curve++)
        {
            int level = _problem.Objective == TreeObjective.Logistic ? 1 : curve;
            double logit = Math.Log(probabilities[level] / (1 - probabilities[level]));
            int bin = (int)Math.Clamp((logit + LogitMax) * LogitBins / (2 * LogitMax), 0, LogitBins - 1);
            sums[CurvesAt + (2 * ((curve * LogitBins) + bin)) + (level == label ? 1 : 0)]++;
        }
    }

    private static ClassMetrics ReadClass(long[] sums, int level)
    {
        int at = ClassesAt + (3 * level);
        return new ClassMetrics { Class = level, Found = sums[at], Predicted = sums[at + 1], Examples = sums[at + 2] };
    }

    private double? Auc(long[] sums, int curve)
    {
        long[][] bins = [.. sums.Skip(CurvesAt + (2 * curve * LogitBins)).Take(2 * LogitBins).Chunk(2)];
        return RocArea.Compute<long>(cases: [.. bins.Select(bin => bin[1])], others: [.. bins.Select(bin => bin[0])]);
    }
}
