using System.Text.Json;
using FedActors.Analyses.SavedModels.TreeFiles;
using FedActors.Analyses.SavedModels.TreeModels;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;

namespace FedActors.Cli.Tests;

/// <summary><c>predict</c>, <c>model show</c> and <c>model export</c> with boosted trees.</summary>
public sealed class TreeModelCommandTests : IDisposable
{
    // A debt ratio from 0.4 adds 1 to the log odds, otherwise -1. The job "jobless" or a missing job adds 0.5, otherwise -0.5.
    private static readonly TreeModelFile Loans = new(
        new TreeModel(
            TreeObjective.Logistic, new("outcome", ["repaid", "unpaid"]), [new("debt ratio"), new("job", ["clerk", "jobless"])], [0],
            [Stump(new(0, 0.4f, 1) { MissingGoesLeft = true, Gain = 3 }, 1), Stump(new(1, 0, 1) { RightLevels = [1], Gain = 1 }, 0.5f)]),
        ["-999"]);

    private readonly WorkDirectory _directory = new();

    public TreeModelCommandTests()
    {
        File.WriteAllBytes(_directory["model.safetensors"], Loans.ToBytes());
        File.WriteAllText(
            _directory["new.csv"], "id;JOB;Debt_Ratio;outcome\na;Jobless;0,62;unpaid\nb;clerk;-999;repaid\nc;pilot;0,1;repaid\nd;;;repaid\n");
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Rows_are_predicted_explained_and_scored_whatever_their_spelling()
    {
        CliOutcome outcome = Run("predict", "--model", ".", "--data", "new.csv", "--keep", "id", "--explain");

        Assert.Equal(
            [
                "id,prediction,P(repaid),P(unpaid),reasons(repaid),reasons(unpaid),SHAP(debt ratio),SHAP(job),bias,problem",
                "a,unpaid,0.18242553,0.8175745,,debt ratio = 0.62 (+1); job = jobless (+0.5),1,0.5,0,",
                "b,repaid,0.8175745,0.18242553,debt ratio is missing (+1); job = clerk (+0.5),,-1,-0.5,0,",
                "c,repaid,0.62245935,0.37754068,debt ratio = 0.1 (+1),job is missing (+0.5),-1,0.5,0,",
                "d,,,,,,,,,the row has no value in any column that the model uses",
            ],
            outcome.Output.TrimEnd().Split('\n'));
        Assert.Contains("treated as missing: job \"pilot\" 1", outcome.Errors, StringComparison.Ordinal);
        Assert.Contains("add up to the log odds of outcome = unpaid", outcome.Errors, StringComparison.Ordinal);
        Assert.Contains("on 3 rows with a known label: accuracy 100.0 %", outcome.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_of_three_classes_has_its_own_contributions()
    {
        TreeModel model = Loans.Model with
        {
            Objective = TreeObjective.Softmax, Label = new("grade", ["A", "B", "C"]), BaseMargins = [0, 0, 0.25f],
            Trees = [.. Loans.Model.Trees, new Tree([TreeNode.Leaf(0.5f)])],
        };
        File.WriteAllBytes(_directory["model.safetensors"], (Loans with { Model = model }).ToBytes());

        JsonElement row = JsonElement.Parse(Run("predict", "--model", ".", "--data", "new.csv", "--explain", "--json").Output)
            .GetProperty("predictions")[0];

        Assert.Equal("""[{"column":"job","value":"jobless","contribution":0.5}]""", row.GetProperty("reasons").GetProperty("B").GetRawText());
        Assert.Equal("""{"class":"C","bias":0.75,"contributions":{"debt ratio":0,"job":0}}""", row.GetProperty("shap")[2].GetRawText());
        Assert.Contains(
            ",SHAP(A: job),bias(A),SHAP(B: debt ratio),", Run("predict", "--model", ".", "--data", "new.csv", "--explain").Output,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_column_without_any_known_level_gets_a_warning()
    {
        File.WriteAllText(_directory["new.csv"], "job,debt ratio\npilot,0.1\n");

        CliOutcome outcome = Run("predict", "--model", ".", "--data", "new.csv");

        Assert.StartsWith("prediction,P(repaid),P(unpaid),problem\nrepaid,0.62", outcome.Output, StringComparison.Ordinal);
        Assert.Contains("warning: the model recognises none of the values of job", outcome.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void The_ensemble_is_described_and_exported_by_the_extension()
    {
        string shown = Run("model", "show", "model.safetensors").Output;
        string[] files = ["copy.safetensors", "x.json", "x.onnx"];

        Assert.All(files, file => Assert.Equal(0, Run("model", "export", "--model", ".", "--to", file).Code));

        Assert.Contains($"model {Loans.Digest}\ngradient-boosted trees: 2 trees, depth at most 1, 4 leaves", shown, StringComparison.Ordinal);
        Assert.Matches(@"debt ratio +75\.0 % +1 +number", shown);
        Assert.Equal(Loans.ToBytes(), File.ReadAllBytes(_directory[files[0]]));
        Assert.Contains("binary:logistic", File.ReadAllText(_directory[files[1]]), StringComparison.Ordinal);
        Assert.Contains("TreeEnsembleRegressor", File.ReadAllText(_directory[files[2]]), StringComparison.Ordinal);
    }

    [Fact]
    public void Other_models_are_neither_explained_nor_exported_to_XGBoost()
    {
        File.WriteAllBytes(_directory["model.safetensors"], SafetensorsWriter.ToArray(new ModelVector(ModelShape.Flat(2))));

        CliOutcome explained = Run("predict", "--model", ".", "--data", "new.csv", "--explain");
        CliOutcome exported = Run("model", "export", "--model", ".", "--format", "xgboost", "--to", "x.json");

        Assert.Contains("--explain needs a built-in model of a table", explained.Errors, StringComparison.Ordinal);
        Assert.Contains("model.kind = trees", exported.Errors, StringComparison.Ordinal);
        Assert.Equal((2, 2), (explained.Code, exported.Code));
    }

    private static Tree Stump(TreeNode split, float right) =>
        new([split with { Cover = 2 }, TreeNode.Leaf(-right) with { Cover = 1 }, TreeNode.Leaf(right) with { Cover = 1 }]);

    private CliOutcome Run(params string[] arguments) => CliProcess.Run(_directory.Path, arguments);
}
