using System.Globalization;
using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.Inference;
using FedActors.Analyses.SavedModels.Planned;
using FedActors.Analyses.SavedModels.TreeExports;
using FedActors.Analyses.SavedModels.TreeFiles;
using FedActors.Analyses.SavedModels.TreeModels;
using FedActors.Core;
using FedActors.Data.Schemas;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Models;
using FedActors.Learning.Predictions;
using FedActors.Learning.Tables;
using FedActors.Learning.Tabular;
using FedActors.Learning.Tests.Onnx;

namespace FedActors.Analyses.Tests;

/// <summary>What holds for every model in memory: its export and its explanation agree with its prediction.</summary>
public sealed class TableModelTests
{
    private const int Rows = 300;

    private static readonly StudyColumn[] Inputs = [new("x"), new("ward", ["a", "b", "c"]), new("seen") { IsDate = true }];

    private readonly Random _random = new(1);

    [Theory]
    [InlineData("Class", "Logit", 2, 0)]
    [InlineData("Class", "Logit", 4, 12)]
    [InlineData("Number", "Identity", 0, 5)]
    [InlineData("Amount", "Identity", 0, 5)]
    [InlineData("Count", "Log", 0, 100)]
    public void A_winner_is_predicted_as_in_training_and_exported_and_explained(string kind, string link, int classes, int trees)
    {
        AutoModelFile file = DrawWinner(Enum.Parse<LabelKind>(kind), Enum.Parse<Link>(link), classes, trees);
        double[][] columns = DrawColumns();
        var data = new SiteData(Rows, Inputs.Select(column => column.Name).Zip(columns).ToDictionary());
        double[] trained = new PlannedScorer(file.Plan, file.Model).Predict(PlannedRows.Compute(file.Plan, data));

        Prediction[] rows = RequireAgreement(SavedModel.FromBytes(file.ToBytes(), "model").Load(), columns);

        Assert.All(rows.Zip(trained.Chunk(file.Plan.Label.Outputs)).Where(each => each.First.Problem is null),
            each => Assert.Equal(each.Second, each.First.Scores.TakeLast(each.Second.Length)));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void A_network_is_exported_and_explained(int classes)
    {
        var schema = new Schema
        {
            Columns =
            [
                new("x", ColumnKind.Number) { Mean = 5, Deviation = 3, FillNumber = 4 },
                new("ward", ColumnKind.Category) { Categories = ["a", "b", "c"], FillCategory = "b" },
                new("seen", ColumnKind.Date) { Deviation = 30_000 },
            ],
            Label = new SchemaLabel("y") { Classes = NameClasses(classes)! },
        };
        ModelSpec spec = ModelSpec.Mlp([schema.FeatureCount, 16, classes], Activation.Relu, Loss.CrossEntropy);

        RequireAgreement(NetworkModel.Load(new TrainedModel(spec, spec.Initialise(1), new() { Schema = schema })), DrawColumns());
    }

    [Fact]
    public void Text_and_series_are_refused_by_name()
    {
        AutoModelFile file = DrawWinner(LabelKind.Number, Link.Identity, classes: 0, trees: 0);
        string Refuse(FeaturePlan plan) =>
            Assert.Throws<UsageException>(() => OnnxExport.Write(PlannedModels.Load(file with { Plan = plan }))).Message;

        Assert.Contains("text: \"remark\"", Refuse(file.Plan with { Words = [new("remark", [], [])] }));
        Assert.Contains("series: \"x\"", Refuse(file.Plan with { Features = [new(FeatureKind.Past, "x")] }));
    }

    [Fact]
    public void Exports_keep_the_privacy_statement()
    {
        var table = BoostTable.Untidy(1, 100, 2);
        var file = new TreeModelFile(table.Train(table.Options).Model, []) { Privacy = "epsilon is 3" };

        Assert.All([OnnxExport.Write(PlannedModels.Load(file)), XGBoostJson.Write(file)],
            export => Assert.True(export.AsSpan().IndexOf("epsilon is 3"u8) > 0));
    }

    [Theory]
    [InlineData(0.2, 0)]
    [InlineData(0.2, 0.3)]
    [InlineData(0.8, 0)]
    public void Another_unit_is_named_in_both_directions_and_like_rows_are_not(double skew, double missing)
    {
        double[] DrawAmounts(int rows) => Draw(() => 50 * Math.Exp(skew * DrawNormal()), missing, rows);
        double[] x = DrawAmounts(600), known = [.. x.Where(double.IsFinite)];
        var table = new BoostTable(
            [new("x"), new("y", ["no", "yes"])], [x, [.. x.Select(each => each > 100 * _random.NextDouble() ? 1 : 0)]]);
        TableModel trees = PlannedModels.Load(new TreeModelFile(table.Train(table.Options).Model, []));
        double mean = known.Average(), deviation = Math.Sqrt(known.Average(each => Math.Pow(each - mean, 2)));

        Assert.All([trees, trees with { Ranges = new(TrainedRange.ListForMoments("x", mean, deviation)) }], model =>
        {
            IReadOnlyList<string> Warn(int rows, double factor) =>
                new TablePredictor(model, Open(model.Schema, [[.. DrawAmounts(rows).Select(each => factor * each)]]), [])
                    .Questions;
            Assert.Empty(Enumerable.Range(1, 20).SelectMany(size => Warn(4 + (size * size), 1.1)));
            Assert.All([88, 1 / 88.0], factor => Assert.StartsWith("the mean of x", Assert.Single(Warn(60, factor))));
        });
    }

    [Theory]
    [InlineData(-999, "a code")]
    [InlineData(9999, "a code")]
    [InlineData(50 * 88, "another unit")]
    [InlineData(50 / 88.0, "another unit")]
    public void A_single_stray_number_gets_no_prediction_and_is_not_blamed_on_the_other_rows(double stray, string doubt)
    {
        double[] DrawAmounts(int rows) => Draw(() => 50 + (8 * DrawNormal()), missing: 0, rows);
        double[] x = DrawAmounts(600);
        var table = new BoostTable(
            [new("x"), new("y", ["no", "yes"])], [x, [.. x.Select(each => each > 30 + (40 * _random.NextDouble()) ? 1 : 0)]]);
        TableModel trees = PlannedModels.Load(new TreeModelFile(table.Train(table.Options).Model, []));

        Assert.All([trees, trees with { Ranges = new(TrainedRange.ListForMoments("x", 50, 8)) }], model =>
        {
            var predictor = new TablePredictor(model, Open(model.Schema, [[stray, .. DrawAmounts(6)]]), []);
            Prediction[] rows = [.. predictor.Run()];
            Assert.Empty(predictor.Questions);
            Assert.Contains($"looks like {doubt}", rows[0].Problem, StringComparison.Ordinal);
            Assert.All(rows[1..], row => Assert.Null(row.Problem));
        });
    }

    [Fact]
    public void Trees_raise_no_false_alarm_on_skewed_sparse_or_incomplete_columns() => Assert.All(Enumerable.Range(0, 24), at =>
    {
        (double skew, double zeros, double missing) = (1 + (at % 2), at / 2 % 2 * 0.8, at / 4 % 2 * 0.7);
        double[] DrawAmounts(int rows) =>
            Draw(() => _random.NextDouble() < zeros ? 0 : 50 * Math.Exp(skew * DrawNormal()), missing, rows);

        // The outcome occurs only in one tail, or only if the value is missing, so the splits need not span the column.
        Predicate<double>[] risks = [value => value < 10, value => value > 200, value => !(value > 20)];
        double[] x = DrawAmounts(1000), y = [.. x.Select(value => risks[at / 8](value) ? _random.Next(2) : 0)];
        var table = new BoostTable([new("x"), new("y", ["no", "yes"])], [x, y]);
        TableModel model = PlannedModels.Load(new TreeModelFile(table.Train(table.Options with { Count = 12 }).Model, []));

        Assert.All([20, 100, 1000],
            rows => Assert.Empty(new TablePredictor(model, Open(model.Schema, [DrawAmounts(rows)]), []).Questions));
    });

    [Fact]
    public void No_row_of_a_sound_column_is_stray_whatever_its_skew() => Assert.All(Enumerable.Range(0, 24), at =>
    {
        (double skew, double zeros) = (0.25 * (1 + (at % 6)), at / 6 % 2 * 0.8);
        double[] DrawAmounts(int rows) =>
            Draw(() => _random.NextDouble() < zeros ? 0 : Math.Round(50 * Math.Exp(skew * DrawNormal())), missing: 0, rows);
        double[] x = DrawAmounts(at < 12 ? 300 : 1000), y = [.. x.Select(value => value > 100 * _random.NextDouble() ? 1 : 0)];
        var table = new BoostTable([new("x"), new("y", ["no", "yes"])], [x, y]);
        TableModel model = PlannedModels.Load(new TreeModelFile(table.Train(table.Options with { Count = 12 }).Model, []));
        double mean = x.Average(), deviation = Math.Sqrt(x.Average(each => Math.Pow(each - mean, 2)));

        Assert.All([model.Ranges, new(TrainedRange.ListForMoments("x", mean, deviation))], ranges =>
        {
            var strays = new StrayNumbers(model.Schema, ranges);
            Assert.DoesNotContain(DrawAmounts(5000), value => strays.Find([value]) is not null);
        });
    });

    /// <param name="columns">For each of the schema's columns: numbers, indices of levels, or NaN.</param>
    internal static Prediction[] RequireAgreement(TableModel model, double[][] columns)
    {
        Prediction[] rows = [.. new TablePredictor(model, Open(model.Schema, columns), [], explains: true).Run()];
        Array Feed(SchemaColumn column, double[] values) => column switch
        {
            { HasCategories: true } => Array.ConvertAll(values, value => Format(column, value)),
            _ when model.Features.WideColumns.Contains(column.Name) => values,
            _ => Array.ConvertAll(values, value => (float)value),
        };
        var exported = OnnxAnswers.Of(OnnxExport.Write(model), rows.Length,
            [.. model.Schema.Columns.Zip(columns, (column, values) => (column.Name, Feed(column, values)))]);

        static bool IsClose(double left, double right) => Math.Abs(left - right) <= 1e-5 * Math.Max(1, Math.Abs(left));
        Assert.True(rows.Count(row => row.Problem is null) > rows.Length / 4);
        foreach ((Prediction row, float[] scores) in rows.Zip(exported.Scores.Chunk(model.Schema.OutputCount)))
        {
            Assert.Equal(row.Scores, scores.Where(score => !float.IsNaN(score)).Select(score => (double)score), IsClose);
            double[] sums = [.. row.Explanation?.Contributions.Select(parts => parts.Sum()) ?? []];
            double[] odds = [.. (sums is [var only] ? [0, only] : sums).Select(Math.Exp)];
            Assert.Equal(row.Scores, model.Schema.Label.IsClass ? odds.Select(each => each / odds.Sum()) : sums, IsClose);
        }

        return rows;
    }

    private static string[]? NameClasses(int count) => count == 0 ? null : [.. Enumerable.Range(0, count).Select(at => $"c{at}")];

    private static string Format(SchemaColumn column, double value) => column switch
    {
        _ when double.IsNaN(value) => "",
        { HasCategories: true } => column.Categories[(int)value],
        { Kind: ColumnKind.Date } => SeriesPlan.ToDate(value)!.Value.ToString("s", CultureInfo.InvariantCulture),
        _ => $"{value:R}",
    };

    private static Table Open(Schema schema, double[][] columns)
    {
        IEnumerable<string> lines = columns[0]
            .Select((_, row) => schema.Columns.Zip(columns, (column, values) => Format(column, values[row])))
            .Prepend(schema.Columns.Select(column => column.Name)).Select((cells, at) => $"r{at},{string.Join(',', cells)}");
        byte[] text = System.Text.Encoding.UTF8.GetBytes(string.Join('\n', lines));
        return TablePredictor.OpenTable("new.csv", schema, new TableOptions { OpenFile = _ => new MemoryStream(text) });
    }

    private double DrawNormal() => Math.Sqrt(-2 * Math.Log(1 - _random.NextDouble())) * Math.Cos(Math.Tau * _random.NextDouble());

    private double[] Draw(Func<double> next, double missing = 0.2, int rows = Rows) =>
        [.. Enumerable.Range(0, rows).Select(_ => _random.NextDouble() < missing ? double.NaN : next())];

    private double[][] DrawColumns()
    {
        // 1 March 1900, 29 February 2000, 31 December 2000, 31 December 2024 and 1 March 2100.
        double[] edges = [-25_508, 11_016, 11_322, 20_088, 47_541];
        double[] dates = Draw(() => _random.Next(-30_000, 50_000) + (_random.Next(128) / 128.0));
        return [Draw(() => 5 + (9 * DrawNormal())), Draw(() => _random.Next(3)), [.. edges, .. dates[edges.Length..]]];
    }

    private AutoModelFile DrawWinner(LabelKind kind, Link link, int classes, int trees)
    {
        PlannedFeature[] features =
        [
            new(FeatureKind.Value, "x") { Mean = 5, Deviation = 3, Knots = [0, 2.5f, 6, 11] },
            new(FeatureKind.Value, "ward") { Levels = 3 },
            .. CalendarParts.Plan("seen", days: 1000, hasTimes: true)
                .Select(part => part with { Deviation = 80, Knots = part.Levels > 0 ? null : [1, 9, 30] }),
        ];
        var plan = new FeaturePlan(new PlannedLabel(new("y", NameClasses(classes)), kind, Size: 1), Inputs, features, [], null);
        StudyColumn[] read = PlannedModel.ListTreeColumns(plan);
        float[] DrawWeights(int count) => [.. Draw(() => 0.3 * DrawNormal(), missing: 0, count).Select(weight => (float)weight)];
        Tree DrawStump(int at) => new(
        [
            new TreeNode(at % read.Length, _random.Next(1, 20), 1)
            {
                MissingGoesLeft = _random.Next(2) == 0,
                RightLevels = read[at % read.Length].Levels is null ? null : [1], Cover = 2,
            },
            .. DrawWeights(2).Select(value => TreeNode.Leaf(value / 3) with { Cover = 1 }),
        ]);
        int outputs = plan.Label.Outputs;
        return new AutoModelFile(plan, new PlannedModel(
            link, DrawWeights(outputs), DrawWeights(outputs * new AdditiveBasis(plan).Width),
            [.. Enumerable.Range(0, trees).Select(DrawStump)]), []);
    }
}
