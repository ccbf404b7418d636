using FedActors.Analyses.SavedModels.Fitted;
using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Analyses.StatisticalMethods.Glm;
using FedActors.Analyses.StudyResults;
using FedActors.Core;
using FedActors.Core.Safetensors;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Predictions;
using FedActors.Learning.Tabular;
using FedActors.Learning.Tests.Onnx;

namespace FedActors.Analyses.Tests;

public sealed class FittedModelTests : IDisposable
{
    // R's predict(glm(e ~ a + log(z) + x, binomial), type = "response") for (q, 2.5, 1) and (r, 10, -3).
    private static readonly double[] Expected = [0.693652629812, 0.381484717220];

    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void An_untidy_table_gets_the_predictions_of_R_or_a_reason()
    {
        Prediction[] rows = Predict(
            Fit("binomial", "e ~ a + log(z) + x"),
            "id;X;A ;z\n1;1; Q;2,5\n2;-3;r;10\n3;NA;w;1\n4;1;p;0\n5;old;p;1\n6;-999;p;1\n");
        Assert.Equal(Expected, rows[..2].Select(row => row.Scores[1]), (left, right) => Math.Abs(left - right) < 1e-11);
        Assert.Equal([1, 0, -1], rows[..3].Select(row => row.Class));
        Assert.Equal(
            ["a: \"w\" is unknown to the model; x is missing", "log(z): a logarithm needs values above 0",
                "x: \"old\" is not a number", "x is missing"],
            rows[2..].Select(row => row.Problem));
    }

    [Fact]
    public void ONNX_gives_the_predictions_of_R_or_NaN()
    {
        var answers = OnnxAnswers.Of(Export(Fit("binomial", "e ~ a + log(z) + x")), 5,
            ("a", (string[])[" Q", "r", "w", "p", "p"]), ("z", (float[])[2.5f, 10, 1, 0, 1]),
            ("x", (float[])[1, -3, 1, 1, -999]));
        Assert.Equal(["1", "0", "", "", ""], answers.Labels);
        Assert.Equal([(float)Expected[0], (float)Expected[1], float.NaN, float.NaN, float.NaN],
            answers.Scores.Chunk(2).Select(row => row[1]));
    }

    [Theory]
    [InlineData("poisson", "k ~ site + a*x + I((x - 1)^2) + offset(log(z/2))")]
    [InlineData("gaussian", "y ~ 0 + site:sqrt(z) + relevel(a, 'r') + log2(z) + log10(z + 1) + log1p(z) + exp(-x/9)")]
    public void ONNX_and_predict_agree_on_interactions_functions_and_offsets(string family, string formula)
    {
        FittedModel model = Fit(family, formula);
        var answers = OnnxAnswers.Of(Export(model), 2,
            ("site", (string[])["s0", "s2"]), ("a", (string[])["q", "r"]), ("z", (float[])[2.5f, 10]), ("x", (float[])[1, -3]));
        Assert.Equal(Predict(model, "site,a,z,x\ns0,q,2.5,1\ns2,r,10,-3\n").Select(row => (float)row.Scores[0]), answers.Scores);
        Assert.Contains(
            "no column \"site\"", Assert.Throws<MalformedInputException>(() => Predict(model, "a,z,x\nq,2,1\n")).Message);
    }

    [Theory]
    [InlineData("poisson", "k ~ a*x*z + offset(log(z))")]
    [InlineData("gaussian", "y ~ ns(x, knots = c(-2, 1), Boundary.knots = c(-5, 5)) + scale(z) + I(x/z)")]
    [InlineData("binomial", "e ~ cut(x, c(-7, 0, 3, Inf)) + I(z > 4 & a != 'q') + pmin(z, 8)")]
    [InlineData("gaussian", "y ~ ifelse(is.na(x), 0, abs(x)) + ifelse(z %in% c(1, 2, 3) | !(x < 4), 'low', b)")]
    public void Any_formula_is_exported_and_explained(string family, string formula)
    {
        var random = new Random(1);
        TableModel model = FittedModels.Load(Fit(family, formula));
        double Draw(int levels) => levels > 0 ? random.Next(levels) : random.Next(-16, 25) / 2.0;

        TableModelTests.RequireAgreement(model, [.. model.Schema.Columns.Select(column =>
            Enumerable.Range(0, 300).Select(_ => random.Next(10) == 0 ? double.NaN : Draw(column.Categories.Count)).ToArray())]);
    }

    [Fact]
    public void A_timestamp_keeps_its_digits()
    {
        FittedModel model = Fit("gaussian", "y ~ stamp + x");
        Prediction[] rows = Predict(model, "stamp,x\n1700000001,0\n1700000002,0\n");
        Assert.Equal(model.Result.Terms![1].Estimate!.Value, rows[1].Scores[0] - rows[0].Scores[0], 1e-12);
        Assert.Equal(["stamp"], FittedModels.Load(model).Features.WideColumns);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(100, 1)]
    [InlineData(1, 0, "log(z)")]
    [InlineData(1000, 1, "log(z)")]
    [InlineData(1, 0, "scale(z)")]
    [InlineData(1000, 1, "scale(z)")]
    [InlineData(1, 0, "ns(z, knots = 5, Boundary.knots = c(2, 9))")]
    [InlineData(1000, 1, "ns(z, knots = 5, Boundary.knots = c(2, 9))")]
    public void A_column_in_another_unit_gets_a_question(int factor, int questions, string? term = null)
    {
        IEnumerable<string> rows = Enumerable.Range(0, term is null ? 6 : 30).Select(row => $"{(4 + (row % 6)) * factor}");
        Assert.Equal(
            questions, PredictorOf(Fit("poisson", $"k ~ {term ?? "z"}"), string.Join('\n', ["z", .. rows])).Questions.Count);
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("null")]
    [InlineData("[")]
    public void A_damaged_note_is_refused(string note)
    {
        var notes = new Dictionary<string, string> { [FittedModelFile.Note] = note };
        File.WriteAllBytes(
            $"{_folder}/damaged", SafetensorsWriter.ToArray(FittedModelFile.TensorOf(Fit("gaussian", "y ~ x")), notes));
        Assert.Contains("damaged or was written by a newer",
            Assert.Throws<MalformedInputException>(() => FittedModelFile.Open($"{_folder}/damaged")).Message);
    }

    private static byte[] Export(FittedModel model) => OnnxExport.Write(FittedModels.Load(model));

    private FittedModel Fit(string family, string formula)
    {
        var spec = new AnalysisSpec(
            "glm", "glm", new Dictionary<string, IReadOnlyList<string>> { ["family"] = [family], ["formula"] = [formula] });
        var settings = new AnalysisSettings(spec.Settings);
        var cohort = Cohort.Of(SmallTable.Rows(), new GlmMethod().Needs(settings));
        var result = new StudyResult(
            cohort.Study with { MissingWords = ["-999"] }, new Participants(60, 0), [cohort.Run(new GlmMethod(), settings)]);
        (string name, byte[] bytes) = Assert.Single(FittedModelFile.All(new StudyPlan([spec]), result, "run"));
        File.WriteAllBytes($"{_folder}/{name}", bytes);
        return FittedModelFile.Open($"{_folder}/{name}")!;
    }

    private Prediction[] Predict(FittedModel model, string table) => [.. PredictorOf(model, table).Run()];

    private TablePredictor PredictorOf(FittedModel model, string table)
    {
        File.WriteAllText($"{_folder}/new.csv", table);
        return new(
            FittedModels.Load(model), TablePredictor.OpenTable($"{_folder}/new.csv", model.Schema, new TableOptions()), []);
    }
}
