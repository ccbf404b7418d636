using System.Numerics;
using System.Text.Json;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Tests;

public sealed class BoostingTests
{
    public static TheoryData<int, int> Tables => new() { { 1, 0 }, { 2, 2 }, { 3, 4 }, { 4, 0 }, { 5, 2 }, { 6, 3 } };

    [Theory]
    [MemberData(nameof(Tables))]
    public void The_model_is_the_same_however_rows_are_divided_and_nodes_are_batched(int seed, int classes)
    {
        var table = BoostTable.Untidy(seed, 1500, classes);
        TreeOptions options = table.Options with { TestShare = seed % 2 * 0.2, ColumnShare = seed > 3 ? 0.6 : 1, MinRows = seed };
        var random = new Random(seed);
        ISiteData[] byLabel = [.. Enumerable.Range(0, table.Rows).OrderBy(row => table.Values[^1][row]).Chunk(random.Next(100, 900))
            .Select(rows => table.Site(rows.OrderBy(_ => random.Next()))), table.Site([])];

        BoostOutcome pooled = table.Train(options), divided = table.Train(options, table.Study with { SideBySide = 600 }, byLabel);

        Assert.Equal(Text(pooled), Text(divided));
        Assert.Equal(pooled.History, divided.History);
        Assert.True(pooled.Model.Trees.Sum(tree => tree.Nodes.Length) > 40);
    }

    [Fact]
    public void The_model_is_the_same_at_any_thread_count()
    {
        var table = BoostTable.Untidy(1, 140_000, 2);
        TreeOptions options = table.Options with { Count = 2, MinRows = 3, RowShare = 0.99 };
        Assert.Equal(Text(table.Train(options)), Text(table.Train(options, sites: [table.Site(Enumerable.Range(0, table.Rows), threads: 3)])));
    }

    [Theory]
    [MemberData(nameof(Tables))]
    public void Restarts_of_a_site_and_of_the_seed_node_do_not_change_the_model(int seed, int classes)
    {
        var table = BoostTable.Untidy(seed, 800, classes);
        var problem = new TreeProblem(table.Options with { TestShare = 0.1, RowShare = 0.7 }, table.Study with { Pages = new PageStore() });
        BoostComputation Process() => new(problem, _ => new AnalysisResult("trees"));
        (BoostComputation leader, BoostComputation site, ISiteData data) = (Process(), Process(), table.All());
        var random = new Random(seed);
        BoostState state = leader.Start(), checkpoint = state;
        int resent = 0;
        while (leader.Ask(state) is { } query)
        {
            site = random.Next(5) == 0 ? Process() : site;
            resent += query.Level is { Ensemble.Length: > 0 } ? 1 : 0;
            state = leader.Update(state, Answer(site, query, data));
            checkpoint = state.Step % 8 == 0 ? state : checkpoint;
            (leader, state) = random.Next(12) == 0 ? (Process(), checkpoint) : (leader, state);
        }

        Assert.Equal(Text(table.Train(problem.Options)), Text(leader.Outcome(state)));
        Assert.NotEqual(0, resent);
    }

    [Fact]
    public void Sites_receive_no_statistics_and_a_site_without_the_trees_answers_with_noise()
    {
        var table = BoostTable.Untidy(1, 500, 2);
        var problem = new TreeProblem(table.Options, table.Study);
        BoostComputation leader = new(problem, _ => new AnalysisResult("trees")), late = new(problem, _ => new AnalysisResult("trees"));
        (ISiteData data, int levels) = (table.All(), 0);
        for (BoostState state = leader.Start(); leader.Ask(state) is { } query; state = leader.Update(state, Answer(leader, query, data)))
        {
            if (query.Level is { Setup: null } level)
            {
                levels++;
                Assert.All(TreeCodec.Decode([.. level.Growing, .. level.Previous ?? []]).SelectMany(tree => tree.Nodes),
                    node => Assert.Equal((0, 0), (node.Cover, node.Gain)));
                long[] noise = Answer(late, query, data).Integers("histograms");
                Assert.DoesNotContain(0, noise);
                Assert.Equal(noise, Answer(late, query, data).Integers("histograms"));
            }
        }

        Assert.Equal((problem.Options.Count * problem.Options.Depth) - 1, levels);
    }

    [Theory]
    [MemberData(nameof(Tables))]
    public void No_leaf_has_fewer_rows_than_the_disclosure_threshold(int seed, int classes)
    {
        var table = BoostTable.Untidy(seed, 600, classes);
        TreeOptions options = table.Options with { MinChildWeight = 0, Depth = 7 };
        int Smallest(BoostOutcome outcome) => outcome.Model.Trees.Min(tree =>
        {
            var numbered = new Tree([.. tree.Nodes.Select((node, index) => node.IsLeaf ? TreeNode.Leaf(index) : node)]);
            return Enumerable.Range(0, table.Rows).CountBy(row => numbered.Predict(table.Row(row))).Min(leaf => leaf.Value);
        });

        BoostOutcome limited = table.Train(options, table.Study with { CellMin = 11 });

        Assert.Equal(11, Smallest(limited));
        Assert.Equal(11, Smallest(table.Train(options with { MinRows = 11 })));
        Assert.True(Smallest(table.Train(options)) < 11);
    }

    [Theory]
    [InlineData(BinFormat.PackedRowsMax)]
    [InlineData(BinFormat.PackedRowsMax + 1)]
    public void Row_counts_are_exact_on_both_sides_of_the_limit_for_packed_counts(int rows)
    {
        // In regression every row has the largest Hessian, and a node's cover is its number of rows.
        var table = BoostTable.Untidy(5, 600, classes: 0);
        ISiteData site = table.Site(Enumerable.Range(0, rows).Select(row => row % table.Rows));
        TreeNode[] NodesWith(int rowsMin) =>
            [.. table.Train(table.Options with { Count = 1, Depth = 1, MinRows = rowsMin }, sites: [site]).Model.Trees[0].Nodes];

        TreeNode[] free = NodesWith(1);
        int smaller = (int)Math.Min(free[1].Cover, free[2].Cover);

        Assert.Equal(rows, free[0].Cover);
        Assert.Equal(free.Select(node => node.Cover), NodesWith(smaller).Select(node => node.Cover));
        Assert.All(NodesWith(smaller + 1), node => Assert.True(node.Cover > smaller));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(2, 1)]
    [InlineData(2, -1)]
    public void A_monotone_constraint_holds_for_every_row(int classes, int direction)
    {
        var table = BoostTable.Untidy(7, 1500, classes);
        bool Holds(TreeOptions options)
        {
            TreeModel model = table.Train(options with { Count = 15 }).Model;
            return Enumerable.Range(0, 60).All(row => Enumerable.Range(-25, 50)
                .Select(step => direction * BoostTable.Margin(model, [step / 10f, .. table.Row(row)[1..]])).ToArray() is var margins
                && margins.Zip(margins.Skip(1)).All(pair => pair.First <= pair.Second));
        }

        Assert.False(Holds(table.Options));
        Assert.True(Holds(direction > 0 ? table.Options with { Increasing = ["Smooth"] } : table.Options with { Decreasing = ["smooth"] }));
    }

    [Theory]
    [MemberData(nameof(Tables))]
    public void Continuing_from_a_model_equals_one_longer_run(int seed, int classes)
    {
        var table = BoostTable.Untidy(seed, 700, classes);
        var pages = new PageStore();
        string key = pages.Put(JsonSerializer.SerializeToUtf8Bytes(table.Train(table.Options with { Count = 2 }).Model.ToJson()));

        Assert.Equal(Text(table.Train(table.Options)), Text(table.Train(table.Options with { Count = 4, From = key }, table.Study with { Pages = pages })));
    }

    [Fact]
    public void An_earlier_model_must_satisfy_the_constraints_and_treats_new_levels_as_missing()
    {
        var table = BoostTable.Untidy(1, 900, 2);
        BoostTable fewer = table with
        {
            Columns = [.. table.Columns.Select(column => column.Name == "wide" ? column with { Levels = [.. column.Levels!.Take(200)] } : column)],
            Values = [.. table.Values.Select((values, at) => at == 3 ? [.. values.Select(level => level < 200 ? level : double.NaN)] : values)],
        };
        TreeOptions constrained = table.Options with { Decreasing = ["smooth"] };
        TreeModel free = fewer.Train(table.Options).Model, monotone = fewer.Train(constrained).Model;

        Assert.Contains("monotone", Assert.Throws<AnalysisException>(() => EarlierModel.Translate(free, new(constrained, table.Study))).Message);
        TreeModel translated = EarlierModel.Translate(monotone, new(constrained, table.Study));
        Assert.All(Enumerable.Range(0, 900), row => Assert.Equal(BoostTable.Margin(monotone, fewer.Row(row)), BoostTable.Margin(translated, table.Row(row))));
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(3, true)]
    public void The_learning_curve_needs_three_sites_under_a_threshold(int sites, bool hasCurve)
    {
        var table = BoostTable.Untidy(1, 600, 2);
        ISiteData[] divided = [.. Enumerable.Range(0, 600).Chunk(600 / sites).Select(rows => table.Site(rows))];
        Assert.Equal(hasCurve, table.Train(table.Options with { TestShare = 0.2 }, table.Study with { CellMin = 5 }, divided).History.Length > 0);
    }

    [Theory]
    [InlineData(2, "auc")]
    [InlineData(3, "loss")]
    [InlineData(0, "r2")]
    public void Early_stopping_keeps_the_best_iteration(int classes, string metric)
    {
        var table = BoostTable.Untidy(3, 600, classes);
        BoostOutcome outcome = table.Train(table.Options with { Count = 200, LearningRate = 0.6, TestShare = 0.3, BestBy = metric, Patience = 4 });

        double[] curve = [.. outcome.History.Select(values => TestMetrics.DirectionOf(metric) * values[Array.IndexOf(outcome.Metrics, metric)])];
        Assert.Equal((Array.IndexOf(curve, curve.Max()), outcome.Kept + 4), (outcome.Kept, outcome.Trained));
        Assert.Equal(outcome.Kept * outcome.Model.Outputs, outcome.Model.Trees.Count);
    }

    [Theory]
    [InlineData(2, null, false)]
    [InlineData(80, null, true)]
    [InlineData(80, "loss", false)]
    public void A_rising_test_loss_is_reported_unless_the_best_iteration_is_kept(int count, string? bestBy, bool isReported)
    {
        var table = BoostTable.Untidy(3, 600, 2);
        TreeOptions options = table.Options with { Count = count, LearningRate = 0.4, TestShare = 0.3, BestBy = bestBy };

        var result = Fitters.Trees.TreeResult.Of(new TreeProblem(options, table.Study), table.Train(options), test: null);

        Assert.Equal(isReported, (result.Warnings ?? []).Any(warning => warning.StartsWith("The model overfits", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_class_weight_of_three_equals_three_copies_of_the_rows()
    {
        var table = BoostTable.Untidy(2, 200, 2);
        TreeOptions options = table.Options with { Depth = 2 };
        TreeModel weighted = table.Train(options with { ClassWeights = [1, 3] }).Model, copied = table.Train(
            options, sites: [table.Site(Enumerable.Range(0, 200).SelectMany(row => Enumerable.Repeat(row, table.Values[^1][row] == 1 ? 3 : 1)))]).Model;

        Assert.All(Enumerable.Range(0, 200), row => Assert.Equal(BoostTable.Margin(copied, table.Row(row)), BoostTable.Margin(weighted, table.Row(row)), 1e-5));
    }

    [Theory]
    [InlineData(-40)]
    [InlineData(40)]
    public void The_scale_of_a_numeric_label_does_not_change_the_splits(int exponent)
    {
        var table = BoostTable.Untidy(2, 500, 0);
        BoostTable scaled = table with { Values = [.. table.Values[..^1], [.. table.Values[^1].Select(y => Math.ScaleB(y, exponent))]] };
        TreeModel usual = table.Train(table.Options).Model, other = scaled.Train(table.Options).Model;

        Assert.All(Enumerable.Range(0, 500), row =>
            Assert.Equal(BoostTable.Margin(usual, table.Row(row)), MathF.ScaleB(BoostTable.Margin(other, table.Row(row)), -exponent)));
    }

    [Theory]
    [InlineData(0, double.PositiveInfinity, "infinite or above")]
    [InlineData(2, 1, "the same class")]
    public void Labels_that_allow_no_model_are_refused(int classes, double label, string message)
    {
        var table = BoostTable.Untidy(1, 50, classes);
        Array.Fill(table.Values[^1], label);
        Assert.Contains(message, Assert.Throws<AnalysisException>(() => table.Train(table.Options)).Message);
    }

    [Theory]
    [InlineData(nameof(TreeObjective.SquaredError), 1)]
    [InlineData(nameof(TreeObjective.Logistic), 1)]
    [InlineData(nameof(TreeObjective.Softmax), 3)]
    public void Sums_of_a_billion_extreme_rows_fit_int64(string objective, int outputs)
    {
        float[] extremes = [float.MaxValue, float.MinValue, float.PositiveInfinity, 0, 1e-30f, 90, -90, 1];
        float[][] margins = [.. Enumerable.Range(0, outputs).Select(output => Enumerable.Range(0, 64).Select(row => extremes[(row >> output) % 8]).ToArray())];
        ulong[][] pairs = [.. margins.Select(_ => new ulong[64])];
        Gradients.Compute(
            Enum.Parse<TreeObjective>(objective), margins, [.. Enumerable.Range(0, 64).Select(row => row / 32f)], [.. Enumerable.Repeat(4e9f, 64)], pairs);

        long gradient = pairs.SelectMany(each => each).Max(pair => Math.Abs((long)(int)pair)), hessian = pairs.SelectMany(each => each).Max(pair => (long)(pair >> 32));
        Assert.Equal((1L << BoostSetup.GradientBits, 1L << BoostSetup.HessianBits), (gradient, hessian));
        Assert.True((Int128)gradient * BoostSetup.RowsMax <= long.MaxValue);
        Assert.InRange(BoostSetup.RowsMax, 1_000_000_000, long.MaxValue);
    }

    [Fact]
    public void The_portable_exponential_is_within_two_units_in_the_last_place()
    {
        for (float x = -80; x <= 80; x += 0.0137f)
        {
            Assert.Equal(1, Gradients.Exp(new Vector<float>(x))[0] / Math.Exp(x), 1.5e-7);
        }
    }

    private static string Text(BoostOutcome outcome) => outcome.Model.ToJson().GetRawText();

    private static SumReader Answer(BoostComputation site, BoostQuery query, ISiteData data)
    {
        SumLayout layout = site.Layout(query);
        var sum = new SumWriter(layout);
        site.Answer(query, data, sum);
        return new SumReader(layout, sum.Encode(data));
    }
}
