using FedActors.Core.Randomness;
using FedActors.Core.Vectors;
using FedActors.Data.Names;
using FedActors.Data.Schemas;
using FedActors.Learning.Models;
using FedActors.Learning.Predictions;
using FedActors.Learning.Tables;
using FedActors.Learning.Tabular;

namespace FedActors.Learning.Tests.Onnx;

public sealed class OnnxExportTests
{
    private const int Rows = 300;

    public static IEnumerable<ITheoryDataRow> Kinds
    {
        get
        {
            var kinds = new TheoryData<string, Activation, Normalisation>
            {
                { "softmax", Activation.Relu, Normalisation.None },
                { "logistic", Activation.Relu, Normalisation.None },
                { "linear", Activation.Relu, Normalisation.None },
            };
            foreach (Activation activation in Enum.GetValues<Activation>())
            {
                foreach (Normalisation normalisation in Enum.GetValues<Normalisation>())
                {
                    kinds.Add("mlp", activation, normalisation);
                }
            }

            return kinds;
        }
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    internal void The_file_gives_the_numbers_of_the_model_for_every_kind(string kind, Activation activation, Normalisation normalisation)
    {
        const int Features = 7;
        ModelSpec spec = kind switch
        {
            "softmax" => ModelSpec.SoftmaxRegression(Features, 3),
            "logistic" => ModelSpec.LogisticRegression(Features),
            "linear" => ModelSpec.LinearRegression(Features, 2),
            _ => ModelSpec.Mlp([Features, 12, 8, 3], activation, Loss.CrossEntropy, normalisation: normalisation, groups: 2),
        };
        var random = new SeededRandom(1, 0, 0, RandomPurpose.DataGeneration);
        float[] features = Drawn(random, Rows * Features);
        TrainedModel model = ModelOf(spec, random, null);

        OnnxAnswers answers = OnnxAnswers.Of(OnnxExport.Write(model), Rows, ("features", features));

        RequireSame(Scores(model, features), answers.Scores);
    }

    [Fact]
    public void Raw_columns_are_filled_scaled_and_told_apart_as_the_schema_says()
    {
        Schema schema = Patients;
        TrainedModel model = ModelOf(ModelSpec.SoftmaxRegression(schema.FeatureCount, 3), new SeededRandom(2, 0, 0, RandomPurpose.DataGeneration), schema);
        float[] features =
        [
            1, 0, 1, 0, 0, 1, 0, 2,
            -1, 0, 0, 1, 0, 0, 1, 0,
            0.5f, 0, 0, 0, 1, 0, 1, 1,
        ];

        OnnxAnswers answers = OnnxAnswers.Of(OnnxExport.Write(model), 3,
            ("age", new[] { 60f, 40f, float.NaN }), ("pulse", new[] { 70f, 70f, 70f }),
            ("ward", new[] { "A", "  Not_done", "" }), ("smoker", new[] { "no", "TRUE", "y" }), ("admitted", new[] { 20_020f, 20_000f, 20_010f }));

        double[] expected = Scores(model, features);
        RequireSame(expected, answers.Scores);
        Assert.Equal(Enumerable.Range(0, 3).Select(row => schema.Label.Classes[Array.IndexOf(expected, expected.Skip(row * 3).Take(3).Max()) % 3]), answers.Labels);
    }

    [Fact]
    public void Words_are_the_same_in_the_file_where_they_are_the_same_in_tables()
    {
        string[] values = ["Not_done", "A-", "A", "a b", "a  (b)", "é/ß", "x.y", "1", "emoji 🚀", "tab\tin"];
        string[] written = [.. values, " not done\u00A0", "NOT - DONE", "notdone", "a -", "a\u2003b", "a (b)", "É/ß", "xzy", "01", "EMOJI_🚀", "tab in", "1.0", ""];
        SchemaColumn column = new("word", ColumnKind.Category) { Categories = values, FillCategory = null };
        var schema = new Schema { Columns = [column], Label = new SchemaLabel("place") };
        ModelSpec spec = ModelSpec.LinearRegression(values.Length);
        var parameters = new ModelVector(spec.Shape);
        float[] places = [.. Enumerable.Range(1, values.Length).Select(place => (float)place)];
        places.CopyTo(parameters.Values);

        OnnxAnswers answers = OnnxAnswers.Of(OnnxExport.Write(new TrainedModel(spec, parameters, new ModelCard { Schema = schema })), written.Length, ("word", written));

        int[] expected = [.. written.Select(word => Array.FindIndex(values, value => CategoryKey.Of(value) == CategoryKey.Of(word)) + 1)];
        Assert.Equal(expected, answers.Scores.Select(place => float.IsNaN(place) ? 0 : (int)place));
        Assert.Equal(6, expected.Skip(values.Length).Count(place => place > 0));
    }

    [Fact]
    public void A_row_that_lacks_a_value_for_which_nothing_stands_has_no_answer()
    {
        Schema schema = Patients with { Columns = [new SchemaColumn("age", ColumnKind.Number), new SchemaColumn("ward", ColumnKind.Category) { Categories = ["a", "b"] }] };
        TrainedModel model = ModelOf(ModelSpec.Mlp([3, 4, 3], Activation.Relu, Loss.CrossEntropy), new SeededRandom(3, 0, 0, RandomPurpose.DataGeneration), schema);

        OnnxAnswers answers = OnnxAnswers.Of(OnnxExport.Write(model), 3, ("age", new[] { float.NaN, 1f, 1f }), ("ward", new[] { "a", "c", "b" }));

        Assert.Equal(["", ""], answers.Labels[..2]);
        Assert.All(answers.Scores[..6], score => Assert.True(float.IsNaN(score)));
        Assert.Equal(1, answers.Scores[6..].Sum(), 1e-6);
    }

    [Fact]
    public void Values_come_in_their_own_units_and_columns_may_have_any_name()
    {
        var schema = new Schema
        {
            Columns = [new SchemaColumn("value", ColumnKind.Number), new SchemaColumn("Größe in cm", ColumnKind.Number)],
            Label = new SchemaLabel("weight") { Mean = 70, Deviation = 12 },
        };
        TrainedModel model = ModelOf(ModelSpec.LinearRegression(2), new SeededRandom(4, 0, 0, RandomPurpose.DataGeneration), schema);

        OnnxAnswers answers = OnnxAnswers.Of(OnnxExport.Write(model), 2, ("value", new[] { 1f, 2f }), ("Größe in cm", new[] { 0f, 3f }));

        ReadOnlySpan<float> weights = model.Parameters.Values;
        RequireSame([((weights[0] + weights[2]) * 12) + 70, (((2 * weights[0]) + (3 * weights[1]) + weights[2]) * 12) + 70], answers.Scores);
    }

    private static Schema Patients => new()
    {
        Columns =
        [
            new SchemaColumn("age", ColumnKind.Number) { Mean = 50, Deviation = 10, FillNumber = 55 },
            new SchemaColumn("pulse", ColumnKind.Number) { Mean = 70 },
            new SchemaColumn("ward", ColumnKind.Category) { Categories = ["a", "not done", "c++ (old)"], FillCategory = "c++ (old)" },
            new SchemaColumn("smoker", ColumnKind.YesNo) { Categories = ["no", "yes"] },
            new SchemaColumn("admitted", ColumnKind.Date) { Mean = 20_000, Deviation = 10 },
        ],
        Label = new SchemaLabel("outcome") { Classes = ["home", "transferred", "died"] },
    };

    private static TrainedModel ModelOf(ModelSpec spec, SeededRandom random, Schema? schema)
    {
        var parameters = new ModelVector(spec.Shape);
        Drawn(random, spec.Shape.Dimension).CopyTo(parameters.Values);
        foreach (TensorShape variance in spec.Shape.Tensors.Where(tensor => tensor.Name.EndsWith("running_var", StringComparison.Ordinal)))
        {
            foreach (ref float value in parameters[variance])
            {
                value = Math.Abs(value) + 0.1f;
            }
        }

        return new TrainedModel(spec, parameters, new ModelCard { Architecture = ModelArchitecture.Of(spec), Schema = schema });
    }

    private static double[] Scores(TrainedModel model, float[] features)
    {
        using var scorer = new Scorer(model);
        var scores = new double[features.Length / model.Spec.Features * model.AnswerCount];
        scorer.Score(features, scores);
        return scores;
    }

    private static float[] Drawn(SeededRandom random, int count) => [.. Enumerable.Range(0, count).Select(_ => (float)random.NextGaussian())];

    private static void RequireSame(double[] expected, float[] found)
    {
        Assert.Equal(expected.Length, found.Length);
        Assert.All(expected.Zip(found), pair => Assert.Equal(pair.First, pair.Second, 1e-5));
    }
}
