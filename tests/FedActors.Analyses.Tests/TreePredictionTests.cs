using System.Numerics;
using FedActors.Analyses.SavedModels.Planned;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Tests;

public sealed class TreePredictionTests
{
    [Theory]
    [InlineData(0, 9, 1)]
    [InlineData(2, 4, 64)]
    [InlineData(2, 1, 333)]
    [InlineData(4, 6, 333)]
    public void Blocks_of_rows_get_the_bits_of_one_row_at_a_time(int classes, int depth, int count)
    {
        var training = BoostTable.Untidy(depth, 800, classes);
        TreeModel model = training.Train(training.Options with { Depth = depth }).Model;
        var table = BoostTable.Untidy(99, 400, classes);
        int[] rows = [.. Enumerable.Range(0, count).Select(row => row * 7 % table.Rows)];
        float[][] margins = [.. model.BaseMargins.Select(margin => Enumerable.Repeat(margin, count).ToArray())];

        SiteMargins.Add(model.Trees, model.Features, table.All(), rows, margins);

        Assert.All(margins.Index(), each => Assert.Equal(rows.Select(row => BoostTable.Margin(model, table.Row(row), each.Index)), each.Item));
    }

    [Fact]
    public void Values_at_a_threshold_go_right_and_an_unlisted_level_is_missing()
    {
        float[] thresholds = [-TreeModel.MagnitudeMax, -1, -0f, float.Epsilon, 1, float.MaxValue];
        double[] cells = [double.NegativeInfinity, -1, -1e-60, 0, float.Epsilon, 0.99999999999, double.PositiveInfinity, double.NaN];
        static Tree Stump(TreeNode split, int bit) => new([split, TreeNode.Leaf(0), TreeNode.Leaf(1 << bit)]);
        Tree[] trees = [.. thresholds.Select((value, bit) => Stump(new(0, value, 1), bit)), Stump(new(1, 0, 1) { RightLevels = [31] }, 6)];
        var data = new SiteData(8, new Dictionary<string, double[]> { ["x"] = cells, ["c"] = [0, 31, -1, 30, 0, 0, 0, double.NaN] });

        float[][] margins = new BatchPredictor(trees, [new("x"), new("c", new string[32])]).Margins(data, [0]);

        Assert.Equal([1, 3 + 64, 7 + 64, 7, 15, 31, 31, 63 + 64], margins[0]);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void Contributions_are_the_Shapley_values_by_their_definition(int classes)
    {
        var table = BoostTable.Untidy(3, 500, classes);
        TreeModel model = table.Train(table.Options with { Count = 3, Depth = 6 }).Model;
        int features = model.Features.Count, output = model.Outputs - 1;
        static double Factorial(int n) => n == 0 ? 1 : n * Factorial(n - 1);
        foreach (float[] row in Enumerable.Range(0, 8).Select(table.Row))
        {
            double[] worth = [.. Enumerable.Range(0, 1 << features).Select(known => model.BaseMargins[output]
                + model.Trees.Where((_, tree) => tree % model.Outputs == output).Sum(tree => Expectation(tree.Nodes, 0, row, known)))];
            double Shapley(int feature) => Enumerable.Range(0, 1 << features).Where(known => (known & (1 << feature)) == 0).Sum(known =>
                Factorial(BitOperations.PopCount((uint)known)) * Factorial(features - 1 - BitOperations.PopCount((uint)known))
                * (worth[known | (1 << feature)] - worth[known])) / Factorial(features);

            double[] contributions = new TreeShap(model).Of(row)[output];

            Assert.Equal(Enumerable.Range(0, features).Select(Shapley).Append(worth[0]), contributions, (a, b) => Math.Abs(a - b) < 1e-6);
            Assert.Equal(BoostTable.Margin(model, row, output), contributions.Sum(), 1e-5);
        }
    }

    private static double Expectation(TreeNode[] nodes, int index, float[] row, int known) => nodes[index] switch
    {
        { IsLeaf: true } leaf => leaf.Value,
        var split when (known & (1 << split.Feature)) != 0 =>
            Expectation(nodes, split.Left + (split.GoesLeft(row[split.Feature]) ? 0 : 1), row, known),
        var split => Enumerable.Range(split.Left, 2).Sum(child => Expectation(nodes, child, row, known) * nodes[child].Cover) / split.Cover,
    };
}
