using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.Fitters.Trees;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Tests;

public sealed class ChangingTreesTests
{
    private const int SiteRows = 150, Last = 3;

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void Staggered_trees_depend_on_neither_the_division_of_the_rows_nor_restarts_nor_the_size_of_answers(int classes)
    {
        ChangingTrees run = Untidy(classes);
        string expected = Describe(run);

        Assert.Equal(expected, Describe(run with { Sites = [[.. run.Sites.SelectMany(rows => rows)]] }));
        Assert.Equal(
            expected, Describe(run with { Restarts = sums => sums % 7 == 0, Study = run.Study with { SideBySide = 100 } }));
    }

    [Fact]
    public void A_restart_changes_nothing_after_a_site_has_left_and_another_has_slowed()
    {
        ChangingTrees run = Untidy(2) with { Strides = (sums, site) => sums < 12 ? 1 : site % 3 };

        Assert.Equal(Describe(run), Describe(run with { Restarts = sums => sums is 16 or 22 }));
    }

    [Fact]
    public void Stated_settings_keep_the_sequential_model()
    {
        ChangingTrees run = Untidy(2);
        run = run with { Options = run.Options with { Depth = 3 } };

        Study ofFixedSites = run.Study with { Core = null };
        Assert.Equal(Describe(run with { Study = ofFixedSites }), Describe(run));
    }

    [Fact]
    public void Staggered_trees_need_a_fraction_of_the_sums()
    {
        ChangingTrees run = Clusters(2, (_, random) => random.Next(2));

        Study ofFixedSites = run.Study with { Core = null };
        Assert.InRange(run.Train().Sums, 1, 0.25 * (run with { Study = ofFixedSites }).Train().Sums);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Trees_finish_although_the_sites_change_after_every_four_sums(bool isStated)
    {
        ChangingTrees run = Clusters(2, (_, random) => random.Next(2));
        run = isStated ? run with { Options = run.Table.Options with { Depth = 6, TestShare = 0.2, BestBy = "loss" } } : run;
        var changing = (run with { Strides = (sums, site) => sums / 4 % 4 == site ? 0 : 1 }).Train();

        Assert.InRange(changing.Sums, 1, 2 * run.Train().Sums);
        Assert.All(Enumerable.Range(0, 2), level => Assert.InRange(MeasureRecall(run, changing.Model, level), 0.8, 1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_join_and_then_a_death_keep_the_classes_of_both_sites(bool isAppended)
    {
        ChangingTrees run = Clusters(3, (site, random) => random.Next(2) * Math.Max(0, site - 1));
        run = run with
        {
            Strides = (sums, site) => (site, sums) is (Last, < 28) or (Last - 1, > 29) ? 0 : 1,
            FirstColumns = isAppended ? [.. run.Table.Columns[..^1], new("y", ["0", "1"])] : run.Table.Columns,
        };
        TreeModel model = run.Train().Model;

        Assert.All(Enumerable.Range(0, 3), level => Assert.InRange(MeasureRecall(run, model, level), 0.5, 1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_shift_that_arrives_after_the_last_tree_adds_its_class_to_those_of_the_first(bool isStated)
    {
        ChangingTrees run = Clusters(3, (site, random) => random.Next(2) * (1 + (site / 2)));
        run = run with { Strides = (_, site) => 1 - (site / 2), LastShift = site => site / 2 };
        TreeModel model = (isStated ? run with { Options = run.Table.Options with { Count = 20 } } : run).Train().Model;

        Assert.All(Enumerable.Range(0, 3), level => Assert.InRange(MeasureRecall(run, model, level), 0.5, 1));
    }

    [Fact]
    public void A_newcomer_with_huge_labels_and_many_rows_overflows_no_sum()
    {
        const int First = 100, Rows = BinFormat.PackedRowsMax + 1000;
        double[] x = [.. Enumerable.Range(0, Rows).Select(row => row % 2.0)];
        var table = new BoostTable([new("x"), new("y")], [x, [.. x.Select((value, row) => value * (row < First ? 1 : 1e6))]]);
        int[][] sites = [[.. Enumerable.Range(0, First)], [.. Enumerable.Range(First, Rows - First)]];
        var run = new ChangingTrees(table, sites, table.Options with { LearningRate = 1 })
        {
            Strides = (_, site) => 1 - site, LastShift = _ => 1,
        };

        Assert.Equal(1e6 * (Rows - First) / Rows, BoostTable.Margin(run.Train().Model, [1]), tolerance: 10);
    }

    [Fact]
    public void The_leaves_of_stragglers_have_enough_real_rows()
    {
        ChangingTrees run = Untidy(0) with { Strides = (_, _) => 8 };

        Assert.All(run.Train().Model.Trees, tree => Assert.All(
            Enumerable.Range(0, run.Table.Rows).CountBy(row => tree.Predict(run.Table.Row(row))),
            leaf => Assert.InRange(leaf.Value, run.Study.CellMin, run.Table.Rows - 1)));
    }

    [Fact]
    public void Bin_edges_from_the_samples_of_stragglers_still_divide_a_narrow_column()
    {
        // The first round finds all these values in one interval.
        var random = new Random(1);
        double[] x = [.. Enumerable.Range(0, 4 * SiteRows).Select(_ => 1030 + random.NextDouble())];
        var table = new BoostTable([new("x"), new("y")], [x, [.. x.Select(value => value - 1030)]]);
        TreeModel model = (Divide(table, count: 60) with { Strides = (_, _) => 4 }).Train().Model;

        Assert.All([0.2, 0.5, 0.8], y => Assert.Equal(y, BoostTable.Margin(model, [(float)(1030 + y)]), tolerance: 0.05));
    }

    [Fact]
    public void A_packed_bin_holds_all_rows_even_if_each_is_rounded_up_and_weighted()
    {
        var random = new Random(1);
        for (int draw = 0; draw < 1000; draw++)
        {
            long rows = random.Next(1, 2 << random.Next(17)), each = random.Next(1, 2 << random.Next(29));
            var packing = BinPacking.Choose(rows, 8 * rows * each, 8 * rows * each);
            long sum = 8 * rows * (((each - 1) | ~(-1L << packing.HessianShift)) + 1), sign = (2 * random.Next(2)) - 1;

            Assert.Equal(new GradientSum(sign * sum, sum, rows), packing.Unpack(packing.Pack(sign * sum, sum, rows)));
        }
    }

    private static string Describe(ChangingTrees run) => run.Train().Model.ToJson().GetRawText();

    private static ChangingTrees Untidy(int classes) => Divide(BoostTable.Untidy(1, 4 * SiteRows, classes), count: 12);

    /// <summary>Each class has a column in which it stands out. The second half of the table holds fresh rows.</summary>
    private static ChangingTrees Clusters(int classes, Func<int, Random, int> drawClass)
    {
        var random = new Random(1);
        double[] labels = [.. Enumerable.Range(0, 8 * SiteRows).Select(row => drawClass(row / SiteRows % 4, random))];
        double Draw(bool isOwn) => random.Next(10) + random.Next(10) + (isOwn ? 9 : 0);
        string[] names = [.. Enumerable.Range(0, classes).Select(level => $"{level}")];
        double[][] columns = [.. names.Select((_, level) => Array.ConvertAll(labels, label => Draw(label == level)))];
        return Divide(new([.. names.Select(name => new StudyColumn(name)), new("y", names)], [.. columns, labels]), count: 1000);
    }

    private static ChangingTrees Divide(BoostTable table, int count) => new(
        table, [.. Enumerable.Range(0, 4 * SiteRows).Chunk(SiteRows)],
        new TreeOptions("y", table.Options.IsRegression) { IsAutomatic = true, Count = count });

    private static double MeasureRecall(ChangingTrees run, TreeModel model, int level)
    {
        int[] fresh = [.. Enumerable.Range(4 * SiteRows, 4 * SiteRows).Where(row => run.Table.Values[^1][row] == level)];
        return TreePredictions.Of(model, run.Table.All(), fresh).Values.Chunk(model.Outputs)
            .Select(shares => shares is [var second] ? [1 - second, second] : shares)
            .Average(shares => shares[level] == shares.Max() ? 1 : 0);
    }
}
