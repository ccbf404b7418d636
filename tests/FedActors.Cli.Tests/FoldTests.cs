using System.Text.Json;

namespace FedActors.Cli.Tests;

/// <summary><c>validation.folds</c> for models that are trained in rounds.</summary>
public sealed class FoldTests : IDisposable
{
    private readonly WorkDirectory _directory = new();

    public FoldTests()
    {
        // Each person has four identical rows and a random label, so only a model trained on that person can predict the label.
        var random = new Random(3);
        IEnumerable<string> persons = Enumerable.Range(0, 60).Select(person =>
        {
            int[] x = [.. Enumerable.Range(0, 8).Select(_ => random.Next(100))];
            return $"p{person},{"ab"[person % 2]},{string.Join(',', x)},c{random.Next(2)},k{x[0] / 34},{500 + (2 * x[0])}\n";
        });
        File.WriteAllText(_directory["t.csv"], "person,site,a,b,c,d,e,f,g,h,noise,third,amount\n"
            + string.Concat(persons.SelectMany(row => Enumerable.Repeat(row, 4))));
        File.WriteAllText(_directory["run.conf"], """
            name = r, model.kind = softmax, run.rounds = 30, validation.folds = 3, partition.kind = natural
            data { source = csv, centres = 2, columns = [a, b, c, d, e, f, g, h] }
            data.csv { file = t.csv, label = third, key = site, test-share = 0 }
            """);
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Run_and_simulate_give_the_same_scores_and_the_model_of_a_run_without_folds()
    {
        JsonElement run = Json("run", "--out", "out", "--report", "report");
        JsonElement plain = Json("simulate", "--set", "validation.folds=0");

        Assert.Equal(plain.GetProperty("modelDigest").GetString(), run.GetProperty("modelDigest").GetString());
        Assert.Equal(Json("simulate").GetProperty("validation").GetRawText(), run.GetProperty("validation").GetRawText());
        Assert.InRange(Score(run, "auc"), 0.85, 1);
        Assert.Equal(
            ["a", "b"], run.GetProperty("comparisons").EnumerateArray().Select(site => site.GetProperty("site").GetString()));
        Assert.Contains("3-fold cross-validation", File.ReadAllText(_directory["report/index.html"]));
        Assert.False(plain.TryGetProperty("validation", out _));
    }

    [Fact]
    public void A_group_is_never_scored_by_a_model_that_has_seen_it()
    {
        // Automatic training would keep the network from memorising.
        string[] memoriser =
        [
            "--set", "model { kind = mlp, hidden = [64] }", "--set", "data.csv.label=noise", "--set", "training.automatic=false",
        ];

        Assert.InRange(Score(Json("simulate", memoriser), "auc"), 0.85, 1);
        Assert.InRange(Score(Json("simulate", [.. memoriser, "--set", "data.csv.group=person"]), "auc"), 0, 0.7);
    }

    [Fact]
    public void Errors_of_a_number_are_in_its_own_unit()
    {
        JsonElement summary =
            Json("simulate", "--set", "model.kind=linear", "--set", "data.csv { label = amount, regression = true }");

        Assert.Equal(1, Score(summary, "r2"), 1e-3);
        Assert.InRange(
            summary.GetProperty("validation")[0].GetProperty("calibration")[0].GetProperty("predicted").GetDouble(), 500, 550);
    }

    [Theory]
    [InlineData("training.example-privacy { noise-multiplier = 1, clip-norm = 1 }", "spend the privacy budget again")]
    [InlineData("validation.leave-one-site-out = true", "support only folds within sites")]
    public void What_cannot_be_validated_is_refused_with_the_reason(string setting, string reason)
    {
        CliOutcome outcome = CliProcess.Run(_directory.Path, ["simulate", "run.conf", "--set", setting]);

        Assert.NotEqual(0, outcome.Code);
        Assert.Contains(reason, outcome.Errors);
    }

    private static double Score(JsonElement summary, string name) =>
        summary.GetProperty("validation")[0].GetProperty("all").GetProperty(name).GetProperty("estimate").GetDouble();

    private JsonElement Json(string command, params string[] arguments)
    {
        CliOutcome outcome = CliProcess.Run(_directory.Path, [command, "run.conf", "--json", .. arguments]);
        Assert.True(outcome.Code == 0, outcome.Errors);
        return JsonElement.Parse(outcome.Output);
    }
}
