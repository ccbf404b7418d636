using System.Globalization;
using System.Text.Json;
using FedActors.Learning.Predictions;
using FedActors.Learning.Tabular;

namespace FedActors.Cli.Tests;

/// <summary>Regressions that are trained by gradient steps: their coefficients, and the notice that they are approximate.</summary>
public sealed class CoefficientTests : IDisposable
{
    private readonly WorkDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_linear_model_shows_the_coefficients_that_made_its_data()
    {
        JsonElement summary = Train("linear", (dose, ward) => $"{100 + (0.02 * dose) - (7 * ward)}", "data.csv.regression = true");

        IReadOnlyList<LinearTerm> terms = LinearTerm.AllOf(TrainedModel.Open(_directory["out/model.safetensors"]))!;
        Assert.Equal(["(Intercept)", "dose", "ward: b vs a"], terms.Select(term => term.Name));
        Assert.All(terms.Zip([100, 0.02, -7]), each => Assert.Equal(1, each.First.Coefficients[0] / each.Second, 1e-3));
        Assert.Contains("family = gaussian, formula = \"y ~ .\"", summary.GetProperty("approximate").GetString());
    }

    [Theory]
    [InlineData("logistic", 2)]
    [InlineData("softmax", 2)]
    [InlineData("softmax", 3)]
    public void The_coefficients_of_classes_give_the_log_odds_that_predict_gives(string kind, int classes)
    {
        Train(kind, (dose, ward) => $"c{(dose % 7 == 0 ? dose : (dose / 400) + ward) % classes}", "run.rounds = 3");
        File.WriteAllText(_directory["new.csv"], "dose,ward\n1300,b\n");

        double[] chances = [.. Run("predict", "--model", "out/model.safetensors", "--data", "new.csv").Split('\n')[1].Split(',')
            .Skip(1).Take(classes).Select(cell => double.Parse(cell, CultureInfo.InvariantCulture))];

        IReadOnlyList<LinearTerm> terms = LinearTerm.AllOf(TrainedModel.Open(_directory["out/model.safetensors"]))!;
        Assert.All(Enumerable.Range(1, classes - 1), one => Assert.Equal(
            Math.Log(chances[one] / chances[0]), terms.Zip([1, 1300, 1]).Sum(t => t.First.Coefficients[one - 1] * t.Second), 1e-2));
        string shown = Run("model", "show", "out/model.safetensors");
        Assert.Contains("ward: b vs a", shown);
        Assert.Contains("this model is approximate", shown);
    }

    [Fact]
    public void A_network_has_neither_coefficients_nor_the_notice()
    {
        JsonElement summary = Train("mlp", (dose, _) => $"c{dose % 2}", "run.rounds = 1");

        Assert.False(summary.TryGetProperty("approximate", out _));
        Assert.DoesNotContain("coefficients", Run("model", "show", "out/model.safetensors"));
    }

    private JsonElement Train(string kind, Func<int, int, string> outcome, string setting)
    {
        File.WriteAllText(_directory["t.csv"], "dose,ward,y\n" + string.Concat(Enumerable.Range(0, 120)
            .Select(row => (Dose: 1000 + (row * 37 % 101 * 9), Ward: row % 3 / 2))
            .Select(row => $"{row.Dose},{"ab"[row.Ward]},{outcome(row.Dose, row.Ward)}\n")));
        File.WriteAllText(_directory["run.conf"], $$"""
            name = r, model.kind = {{kind}}, run.cohort = 2, {{setting}}
            data { source = csv, centres = 2, csv { file = t.csv, label = y } }
            """);
        return JsonElement.Parse(Run("run", "run.conf", "--out", "out", "--json"));
    }

    private string Run(params string[] arguments)
    {
        CliOutcome outcome = CliProcess.Run(_directory.Path, arguments);
        Assert.True(outcome.Code == 0, outcome.Errors);
        return outcome.Output;
    }
}
