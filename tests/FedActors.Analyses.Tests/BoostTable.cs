using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Trees;
using FedActors.Analyses.SavedModels.TreeModels;
using FedActors.Core.Vectors;

namespace FedActors.Analyses.Tests;

/// <summary>A table for boosted trees, with the label in the column "y".</summary>
internal sealed record BoostTable(StudyColumn[] Columns, double[][] Values)
{
    public int Rows => Values[0].Length;

    public Study Study => new(Columns, ["all"]) { IsMasked = true, Seed = 5 };

    /// <summary>Made-up rows with missing values, ties, infinities, a constant column and categories of several sizes.</summary>
    /// <param name="classes">The number of classes, or 0 for a numeric label.</param>
    public static BoostTable Untidy(int seed, int rows, int classes)
    {
        var random = new Random(seed);
        double[] Draw(Func<double> next, double missing = 0) =>
            [.. Enumerable.Range(0, rows).Select(_ => random.NextDouble() < missing ? double.NaN : next())];
        static StudyColumn Category(string name, int levels) => new(name, [.. Enumerable.Range(0, levels).Select(level => $"{level:000}")]);
        double[] smooth = Draw(() => (4 * random.NextDouble()) - 2), gaps = Draw(() => Math.Exp(5 * random.NextDouble()), 0.2);
        double[] small = Draw(() => random.Next(3), 0.1), wide = Draw(() => random.Next(300), 0.05), ties = Draw(() => random.Next(-3, 4));
        double[] extreme = Draw(() => random.Next(4) switch { 0 => double.PositiveInfinity, 1 => -1e300, 2 => -0.0, _ => 1e-42 }, 0.1);
        double[] signal = [.. Enumerable.Range(0, rows).Select(row => smooth[row] + Math.Sin(3 * smooth[row]) + (double.IsNaN(gaps[row]) ? 1 : 0)
            + (small[row] == 1 ? ties[row] / 2 : 0) + (wide[row] % 2 == 0 ? 1 : -1) + (extreme[row] > 1 ? 0.7 : 0) + random.NextDouble())];
        return new BoostTable(
            [new("smooth"), new("gaps"), Category("small", 3), Category("wide", 300), new("ties"), new("extreme"), new("constant"), new("empty"),
                classes == 0 ? new("y") : Category("y", classes)],
            [smooth, gaps, small, wide, ties, extreme, Draw(() => 7), Draw(() => 0, 1),
                classes == 0 ? signal : [.. signal.Select(value => Math.Clamp(Math.Floor(value - 0.7 + (classes / 2.0)), 0, classes - 1))]]);
    }

    public TreeOptions Options => new("y", Columns[^1].Levels is null) { Count = 6, Depth = 4, LearningRate = 0.3 };

    public ISiteData Site(IEnumerable<int> rows, int threads = 1)
    {
        int[] own = [.. rows];
        var columns = Columns.Zip(Values).ToDictionary(each => each.First.Name, each => Array.ConvertAll(own, row => each.Second[row]));
        return new SiteData(own.Length, columns)
        {
            IsMasked = true, Permissions = SitePermissions.TestScores, Threads = new PoolRangeRunner(threads),
        };
    }

    public ISiteData All() => Site(Enumerable.Range(0, Rows));

    public float[] Row(int row) => [.. Values[..^1].Select(column => TreeModel.FeatureValue(column[row]))];

    public BoostOutcome Train(TreeOptions options, Study? study = null, IReadOnlyList<ISiteData>? sites = null)
    {
        BoostOutcome? outcome = null;
        var computation = new BoostComputation(new TreeProblem(options, study ?? Study), result =>
        {
            outcome = result;
            return new AnalysisResult("trees");
        });
        LocalComputation.Run(Computation.Of(computation, TreeTrainingJson.Default), sites ?? [All()]);
        return outcome!;
    }

    public static float Margin(TreeModel model, float[] row, int output = 0) => model.Trees.Where((_, tree) => tree % model.Outputs == output)
        .Aggregate(model.BaseMargins[output], (margin, tree) => margin + tree.Predict(row));
}
