using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.SavedModels.Planned;
using FedActors.Analyses.SavedModels.TreeExports;
using FedActors.Analyses.SavedModels.TreeFiles;
using FedActors.Analyses.SavedModels.TreeModels;
using FedActors.Federation.Tests.Tasks;
using FedActors.Learning.Tabular;
using FedActors.Learning.Tests.Onnx;

namespace FedActors.Analyses.Tests;

/// <summary>Runs exported trees in XGBoost and ONNX Runtime, and compares training with XGBoost's.</summary>
public sealed class TreeExportTests
{
    // pandas numbers the categories in its own order and omits absent ones, so XGBoost must recode them by name.
    private const string Load = """
        def frame(case):
            return pandas.DataFrame({
                name: pandas.Series(cells, dtype="string").astype("category") if is_category else numpy.array(cells, float)
                for name, is_category, cells in zip(case["names"], case["categorical"], case["cells"])})

        def answer(case):
            model = xgboost.Booster(model_file=bytearray(case["model"].encode()))
            data = xgboost.DMatrix(frame(case), enable_categorical=True)
            return [model.predict(data, pred_contribs=shap).ravel().tolist() for shap in (False, True)]
        """;

    private const string Train = """
        def answer(case):
            table = numpy.array(case, float).T
            data = xgboost.DMatrix(table[:, :-1], table[:, -1])
            model = xgboost.train(dict(objective="binary:logistic", tree_method="hist", max_depth=5, eta=0.1, max_bin=64), data, 40)
            starts, cuts = data.get_quantile_cut()
            return [cuts[int(a) + 1:int(b) - 1].tolist() for a, b in zip(starts, starts[1:])] + [model.predict(data).tolist()]
        """;

    private static readonly JsonSerializerOptions Json = new() { NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals };

    [Fact]
    public void XGBoost_loads_the_export_with_the_same_predictions_and_SHAP_values()
    {
        (TreeModel Model, BoostTable Rows) binary = Trained(2);
        TreeModel[] models = [binary.Model, binary.Model with { BaseMargins = [13] }, Trained(0).Model, Trained(3).Model, Numeric(binary.Rows)];
        (TreeModel Model, BoostTable Rows)[] noisy = [PrivateTrees.Trained(0), PrivateTrees.Trained(2), PrivateTrees.Trained(3)];
        models = [.. models, .. noisy.Select(each => each.Model)];
        BoostTable RowsOf(TreeModel model) => Array.Find(noisy, each => each.Model == model).Rows ?? binary.Rows;

        double[][][] answers = Ask(Load, models.Select(model => new
        {
            model = System.Text.Encoding.UTF8.GetString(XGBoostJson.Write(new TreeModelFile(model, []))),
            names = XGBoostJson.FeatureNames(model), categorical = model.Features.Select(column => column.Levels is not null),
            cells = model.Features.Select((column, feature) => Enumerable.Range(0, binary.Rows.Rows).Select(row =>
                RowsOf(model).Row(row)[feature] is var value && float.IsNaN(value)
                    ? null : column.Levels?[(int)value] ?? (object)value)),
        }));

        Assert.Equal(["rate (%)_", "rate (%)", "größe \"_5\" 🙂"], XGBoostJson.FeatureNames(binary.Model).Take(3));
        Assert.All(models.Zip(answers), each =>
        {
            float[][] rows = [.. Enumerable.Range(0, binary.Rows.Rows).Select(RowsOf(each.First).Row)];
            var shap = new TreeShap(each.First);
            AssertClose(rows.SelectMany(row => Scores(each.First, row).TakeLast(each.First.Outputs)), each.Second[0]);
            AssertClose(rows.SelectMany(row => shap.Of(row).SelectMany(margin => margin)), each.Second[1]);
        });
    }

    [Fact]
    public void Training_with_the_bin_edges_of_XGBoost_gives_its_probabilities()
    {
        var untidy = BoostTable.Untidy(7, 2000, 2);
        double[][] values = [.. untidy.Values.Select(column => Array.ConvertAll(column, cell => (double)(float)Math.Clamp(cell, -1e30, 1e30)))];
        var table = new BoostTable([.. untidy.Columns[..^1].Select(column => new StudyColumn(column.Name)), untidy.Columns[^1]], values);

        double[][] answer = Ask(Train, [values])[0];

        Dictionary<string, float[]> edges = table.Columns.Zip(answer[..^1]).Where(each => each.Second.Length > 0)
            .ToDictionary(each => each.First.Name, each => Array.ConvertAll(each.Second, edge => (float)edge));
        ISiteData[] sites = [.. Enumerable.Range(0, table.Rows).Chunk(700).Select(rows => table.Site(rows))];
        TreeModel model = table.Train(new TreeOptions("y", false) { Count = 40, Depth = 5, Edges = edges }, sites: sites).Model;
        AssertClose(Enumerable.Range(0, table.Rows).Select(row => Scores(model, table.Row(row))[1]), answer[^1]);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(0, true)]
    [InlineData(2, true)]
    [InlineData(3, true)]
    public void ONNX_Runtime_gives_the_same_predictions_from_raw_columns(int classes, bool isPrivate = false)
    {
        (TreeModel model, BoostTable table) = isPrivate ? PrivateTrees.Trained(classes) : Trained(classes);
        Array.ForEach(table.Values, column => column[0] = double.NaN);
        (string, Array)[] columns = [.. model.Features.Zip(table.Values, (column, cells) => (column.Name, column.Levels is { } levels
            ? (Array)cells.Select((cell, row) => !double.IsNaN(cell) ? $" {levels[(int)cell]}" : row % 2 == 0 ? "" : "unknown").ToArray()
            : cells.Select((cell, row) => double.IsNaN(cell) && row % 2 == 0 ? -999 : (float)cell).ToArray()))];

        var answers = OnnxAnswers.Of(
            OnnxExport.Write(PlannedModels.Load(new TreeModelFile(model, ["-999"]))), table.Rows, columns);

        double[][] expected = [.. Enumerable.Range(1, table.Rows - 1).Select(row => Scores(model, table.Row(row)))];
        Assert.All(answers.Scores[..expected[0].Length], score => Assert.True(float.IsNaN(score)));
        AssertClose(expected.SelectMany(row => row), [.. answers.Scores[expected[0].Length..]]);
        Assert.Equal(classes == 0 ? [] : ["", .. expected.Select(row => model.Label.Levels![Array.IndexOf(row, row.Max())])], answers.Labels);
    }

    /// <summary>Returns a model with awkward names, and other rows than it was trained on.</summary>
    private static (TreeModel Model, BoostTable Rows) Trained(int classes)
    {
        var table = BoostTable.Untidy(1, 900, classes);
        (table.Columns[0], table.Columns[1]) = (new("rate [%]"), new("rate (%)"));
        table.Columns[2] = new("größe \"<5\" 🙂", ["zé", "b\\", "Ärzte"]);
        return (table.Train(table.Options).Model, BoostTable.Untidy(2, 150, classes));
    }

    private static TreeModel Numeric(BoostTable table) =>
        (table with { Columns = [.. table.Columns[..^1].Select(column => new StudyColumn(column.Name)), table.Columns[^1]] })
        .Train(table.Options).Model;

    private static double[] Scores(TreeModel model, float[] row)
    {
        float[][] margins = [.. model.BaseMargins.Select((_, output) => (float[])[BoostTable.Margin(model, row, output)])];
        var probabilities = new double[model.Label.Levels?.Count ?? 0];
        TestMetrics.Probabilities(margins, 0, probabilities);
        return probabilities.Length > 0 ? probabilities : [margins[0][0]];
    }

    private static void AssertClose(IEnumerable<double> expected, double[] actual) =>
        Assert.Equal(expected, actual, (a, b) => Math.Abs(a - b) < 1e-5);

    /// <summary>Calls the script's function <c>answer</c> for each case.</summary>
    private static double[][][] Ask<T>(string script, IEnumerable<T> cases)
    {
        string program = $"import json, sys, numpy, pandas, xgboost\n{script}\nprint(json.dumps([answer(case) for case in json.load(sys.stdin)]))";
        using Process python = Process.Start(new ProcessStartInfo(Python.With("xgboost"), ["-c", program])
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true,
            Environment = { ["OMP_NUM_THREADS"] = "1" },
        })!;
        Task<string> errors = python.StandardError.ReadToEndAsync();
        python.StandardInput.Write(JsonSerializer.Serialize(cases, Json));
        python.StandardInput.Close();
        string output = python.StandardOutput.ReadToEnd();
        python.WaitForExit();
        Assert.True(python.ExitCode == 0, errors.Result);
        return JsonSerializer.Deserialize<double[][][]>(output)!;
    }
}
