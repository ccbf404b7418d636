using FedActors.Core.Randomness;
using FedActors.Data.Schemas;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Models;
using FedActors.Learning.Onnx;
using FedActors.Learning.Predictions;
using FedActors.Learning.Tables;
using FedActors.Learning.Tabular;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Onnx;

/// <summary>Compares <c>predict</c> with ONNX Runtime on the same table.</summary>
public sealed class OnnxTableTests : IDisposable
{
    private const int Rows = 400;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("softmax")]
    [InlineData("logistic")]
    [InlineData("linear")]
    [InlineData("mlp")]
    [InlineData("softmax", true)]
    public void Predict_and_the_exported_file_agree_on_every_row(string kind, bool hasOther = false)
    {
        var random = new SeededRandom(11, 0, 0, RandomPurpose.DataGeneration);
        string Some(params string[] words) => words[random.NextInt(words.Length)];
        string[][] table =
        [
            [.. Draw(() => random.NextInt(10) is < 2 and var gap ? gap == 0 ? "" : "-99.9" : $"{Math.Round(40 + (10 * random.NextGaussian()), 1)}")],
            [.. Draw(() => Some("Icu", "icu ", "night_ward", "Night ward", "2", "2.0", "garden", "?", "", "NA", "-"))],
            [.. Draw(() => Some("yes", "No", "TRUE", "0", "n", ""))],
            [.. Draw(() => Some("2024-02-29", "2021-12-31", "1969-12-31"))],
        ];
        string path = Path.Combine(_directory.Path, "table.csv");
        File.WriteAllLines(path, ["age,ward,smoker,admitted", .. Enumerable.Range(0, Rows).Select(row => string.Join(',', table.Select(column => column[row])))]);
        TrainedModel model = ModelOf(kind, hasOther);

        Prediction[] predicted = [.. new TablePredictor(NetworkModel.Load(model),
            Table.Open(path, new TableOptions { Categorical = ["ward", "smoker"] }.By(model.Card.Schema!)), []).Run()];
        OnnxAnswers answers = OnnxAnswers.Of(OnnxExport.Write(model), Rows,
            ("age", table[0].Select(cell => cell.Length > 0 ? float.Parse(cell) : float.NaN).ToArray()), ("ward", table[1]), ("smoker", table[2]),
            ("admitted", table[3].Select(day => (float)(DateOnly.Parse(day).DayNumber - DateOnly.Parse("1970-01-01").DayNumber)).ToArray()));

        Assert.All(predicted.SelectMany(row => row.Scores).Zip(answers.Scores), pair => Assert.Equal(pair.First, pair.Second, 1e-4));
        Assert.Equal(predicted.Where(row => row.Class >= 0).Select(row => model.Card.Schema!.Label.Classes[row.Class]), answers.Labels);
        Assert.Equal(Rows, predicted.Count(row => row.Problem is null));
    }

    [Fact]
    public void Each_level_is_accepted_as_the_training_file_spells_it()
    {
        // The spellings in a line are one level. Some lines differ only in what the reader tells apart.
        string[][] levels =
        [
            ["Ａ型", "A型", "ａ型", "\u3000a型"], ["B（+）", "ｂ(＋)"], ["Zürich", "Zu\u0308rich", "ZU\u0308RICH", "ｚｕ\u0308rich"],
            ["Việt", "Vie\u0323\u0302t", "VIẸ\u0302T"], ["한국", "\u1112\u1161\u11AB\u1100\u116E\u11A8", "하\u11AB국"],
            ["がん", "か\u3099ん"], ["Йод", "и\u0306од"], ["𠮷田"], ["night ward", "night＿ward", "Night．Ward", "night\u3000ward"],
            ["02139", "=\"02139\"", "'02139", "０２１３９"], ["7", "7.00", "７"], ["1-2", "1－2", "1 2"], ["1.2", "１．２"],
            ["\u00B5g"], ["\u03BCg"], ["a|b*"],
        ];
        string[] cells = [.. levels.SelectMany(spellings => spellings)];
        string[] answers = [.. cells.Select((_, row) => ((string[])["ＹＥＳ", "Ｎｏ", "si\u0301", "０"])[row % 4])];
        var schema = new Schema
        {
            Columns =
            [
                new SchemaColumn("kind", ColumnKind.Category)
                {
                    Categories = ["usual", .. levels.Select(spellings => spellings[0])], FillCategory = "usual",
                },
                new SchemaColumn("smoker", ColumnKind.YesNo) { Categories = ["no", "yes"], FillCategory = "no" },
            ],
            Label = new SchemaLabel("days"),
        };
        TableModel model = CreateLinear(schema);

        double[] predicted = Predict(model, ["kind,smoker", .. cells.Zip(answers, (kind, smoker) => $"{kind},{smoker}")]);
        OnnxAnswers exported = OnnxAnswers.Of(OnnxExport.Write(model), cells.Length, ("kind", cells), ("smoker", answers));

        Assert.Empty(cells.Where((_, row) => Math.Abs(predicted[row] - exported.Scores[row]) > 1e-5));
        Assert.InRange(predicted.Distinct().Count(), levels.Length, 2 * levels.Length);
    }

    [Fact]
    public void A_linear_model_rounds_a_float64_input_as_predict_does()
    {
        double[] latitudes = [.. Enumerable.Range(0, 50).Select(row => Math.Round(39.9 + (row * 0.000137), 6))];
        var column = new SchemaColumn("latitude", ColumnKind.Number) { Mean = 39.903, Deviation = 0.002, FillNumber = 39.903 };
        TableModel model = CreateLinear(new Schema { Columns = [column], Label = new SchemaLabel("price") });

        double[] predicted = Predict(model, ["latitude", .. latitudes.Select(latitude => $"{latitude:0.000000}")]);
        byte[] file = OnnxExport.Write(model with { Features = new WideFeatures(model.Features) });

        Assert.All(
            predicted.Zip(OnnxAnswers.Of(file, latitudes.Length, ("latitude", latitudes)).Scores),
            pair => Assert.Equal(pair.First, pair.Second, 1e-5));
    }

    private static TableModel CreateLinear(Schema schema)
    {
        var spec = ModelSpec.LinearRegression(schema.FeatureCount, 1, Initialisation.PyTorch);
        return NetworkModel.Load(new TrainedModel(spec, spec.Initialise(3), new ModelCard { Schema = schema }));
    }

    private double[] Predict(TableModel model, string[] lines)
    {
        string path = Path.Combine(_directory.Path, "table.csv");
        File.WriteAllLines(path, lines);
        return [.. new TablePredictor(model, Table.Open(path, new TableOptions().By(model.Schema)), []).Run()
            .Select(row => (double)row.Scores.Single())];
    }

    private static IEnumerable<string> Draw(Func<string> cell) => Enumerable.Range(0, Rows).Select(_ => cell());

    private static TrainedModel ModelOf(string kind, bool hasOther)
    {
        var schema = new Schema
        {
            Columns =
            [
                new SchemaColumn("age", ColumnKind.Number) { Mean = 41.25, Deviation = 9.5, Limit = 1.5, FillNumber = 41.25 },
                new SchemaColumn("ward", ColumnKind.Category)
                {
                    Categories = hasOther ? ["2", "icu", "night ward", "other"] : ["2", "icu", "night ward"], FillCategory = "icu", OtherCategory = hasOther ? "other" : null,
                },
                new SchemaColumn("smoker", ColumnKind.YesNo) { Categories = ["no", "yes"], FillCategory = "no" },
                new SchemaColumn("admitted", ColumnKind.Date) { Mean = 19_000, Deviation = 400 },
            ],
            MissingWords = ["-99.9"],
            Label = kind == "linear" ? new SchemaLabel("days") { Mean = 12, Deviation = 3 } : new SchemaLabel("outcome") { Classes = kind == "logistic" ? ["home", "died"] : ["home", "moved", "died"] },
        };
        ModelSpec spec = kind switch
        {
            "softmax" => ModelSpec.SoftmaxRegression(schema.FeatureCount, 3, Initialisation.PyTorch),
            "logistic" => ModelSpec.LogisticRegression(schema.FeatureCount, Initialisation.PyTorch),
            "linear" => ModelSpec.LinearRegression(schema.FeatureCount, 1, Initialisation.PyTorch),
            _ => ModelSpec.Mlp([schema.FeatureCount, 16, 3], Activation.Tanh, Loss.CrossEntropy, normalisation: Normalisation.Layer),
        };
        return new TrainedModel(spec, spec.Initialise(3), new ModelCard { Schema = schema });
    }

    /// <summary>Takes float64 inputs, as a site's combined model does.</summary>
    private sealed class WideFeatures(ModelFeatures narrow) : ModelFeatures(narrow.Schema, narrow.Gaps)
    {
        public override IEnumerable<string> WideColumns => Sources;

        public override string[] Export(OnnxGraph graph, string[] columns) => narrow.Export(graph, columns);
    }
}
