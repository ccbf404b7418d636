using System.Text;
using System.Text.Json;

namespace FedActors.Cli.Tests;

/// <summary>Tests the warnings and the remedies for a rare event: one patient in 25, with weakly predictive columns.</summary>
public sealed class RareEventTests : IDisposable
{
    private readonly WorkDirectory _directory = new();

    public RareEventTests()
    {
        var random = new Random(5);
        double Gaussian() => Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(2 * Math.PI * random.NextDouble());
        var table = new StringBuilder("x1,x2,outcome\n");
        for (int i = 0; i < 2000; i++)
        {
            bool isEvent = i % 25 == 0;
            table.Append($"{Gaussian() + (isEvent ? 1.2 : 0):0.000},{Gaussian():0.000},{(isEvent ? "event" : "none")}\n");
        }

        File.WriteAllText(_directory["rare.csv"], table.ToString());
        File.WriteAllText(_directory["rare.conf"],
            "name = rare\nrun { rounds = 12, cohort = 2 }\ntraining.epochs = 1\nmodel.kind = softmax\ndata { source = csv, centres = 2, csv { file = rare.csv, label = outcome, test-share = 0.3 } }\n");
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void The_end_of_a_run_says_on_which_rows_it_was_measured_and_how_few_events_were_found()
    {
        string output = CliProcess.Run(_directory.Path, "run", "rare.conf").Output;
        Assert.Matches(
            "(?m)^accuracy 9[0-9.]+ %, loss 0[.][0-9]+ on 600 test rows that no site has, the model of round [0-9]+$", output);
        Assert.Matches("(?m)^AUC 0[.][6-9][0-9]+, F1 ", output);
        Assert.Matches("(?m)^ +event +[0-9]+ +[0-3] ", output);
    }

    [Fact]
    public void Balanced_classes_find_most_events_and_the_best_round_by_auc_is_what_is_left()
    {
        using JsonDocument plain = Json(), balanced = Json("training.class-weights=balanced", "run.best-by=auc");
        Assert.InRange(Recall(plain), 0, 0.2);
        Assert.InRange(Recall(balanced), 0.5, 1);
        JsonElement best = balanced.RootElement.GetProperty("best");
        Assert.Equal(best.GetProperty("value").GetDouble(), balanced.RootElement.GetProperty("metrics").GetProperty("auc").GetDouble());
        Assert.False(plain.RootElement.TryGetProperty("best", out _));
    }

    [Fact]
    public void Weights_for_classes_that_are_not_there_are_refused_before_anything_trains()
    {
        CliOutcome run = CliProcess.Run(_directory.Path, "run", "rare.conf", "--set", "training.class-weights=[1,2,3]");
        Assert.Equal(3, run.Code);
        Assert.Contains("training.class-weights has 3 weights, but there are 2 classes. Specify one weight per class.", run.Errors, StringComparison.Ordinal);
    }

    private JsonDocument Json(params string[] settings)
    {
        CliOutcome run = CliProcess.Run(_directory.Path, ["simulate", "rare.conf", "--json", .. settings.SelectMany(setting => (string[])["--set", setting])]);
        Assert.Equal(0, run.Code);
        return JsonDocument.Parse(run.Output);
    }

    private static double Recall(JsonDocument run) => run.RootElement.GetProperty("metrics").GetProperty("classes").EnumerateArray()
        .Single(one => one.GetProperty("name").GetString() == "event").GetProperty("recall").GetDouble();
}
