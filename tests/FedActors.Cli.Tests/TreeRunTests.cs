using System.Text.Json;

namespace FedActors.Cli.Tests;

/// <summary><c>run</c>, <c>simulate</c> and <c>sweep</c> with boosted trees.</summary>
public sealed class TreeRunTests : IDisposable
{
    private const string Trees = """
        model { kind = trees, trees { count = 6, depth = 3, learning-rate = 0.3 } }
        data { label = y, csv { file = all.csv, ignored = [bank] } }
        """;

    // The shared split draws each site's test rows as its node would, so they depend on the key column.
    private const string SameTestRows = "data.split = stable";

    private readonly WorkDirectory _directory = new();

    public TreeRunTests()
    {
        var random = new Random(3);
        File.WriteAllLines(_directory["all.csv"], Enumerable.Range(0, 900).Select(row =>
        {
            (int debt, int age, int home) = (random.Next(100) + (row % 3 * 20), random.Next(18, 80), random.Next(4));
            bool fails = (debt > 80 && home != 1) || (age < 25 && random.Next(2) == 0) || random.Next(15) == 0;
            return $"b{row % 3},{(row % 11 == 0 ? "" : debt)},{age},{"wxyz"[home]},{(fails ? "yes" : "no")}";
        }).Prepend("bank,debt,age,home,y"));
    }

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("run", "data.csv.key = bank", true)]
    [InlineData("simulate", "data.centres = 9, cluster.regions = 3", true)]
    [InlineData("simulate", "data.centres = 2, partition.kind = pathological, partition.classes-per-centre = 1", false)]
    public void Any_division_of_the_rows_gives_the_pooled_model(string command, string settings, bool isMasked)
    {
        JsonElement pooled = Json("run", SameTestRows), divided = Json(command, $"{settings}, {SameTestRows}");

        Assert.Equal(pooled.GetProperty("modelDigest").GetString(), divided.GetProperty("modelDigest").GetString());
        Assert.Equal(pooled.GetProperty("loss").GetDouble(), divided.GetProperty("loss").GetDouble());
        Assert.Equal(isMasked, divided.GetProperty("study").GetProperty("isMasked").GetBoolean());
    }

    [Theory]
    [InlineData("centre-crash, centre = 1")]
    [InlineData("aggregator-crash")]
    public void A_simulated_crash_delays_the_run_and_changes_no_bit(string fault)
    {
        JsonElement calm = Json("simulate", "data.csv.key = bank");

        JsonElement crashed =
            Json("simulate", $"data.csv.key = bank, faults.script = [{{ at = 8 s, duration = 9 s, kind = {fault} }}]");

        Assert.Equal(calm.GetProperty("modelDigest").GetString(), crashed.GetProperty("modelDigest").GetString());
        Assert.True(crashed.GetProperty("virtualSeconds").GetDouble() > calm.GetProperty("virtualSeconds").GetDouble() + 1);
    }

    [Theory]
    [InlineData("faults.script = [{ at = 8 s, duration = 9 s, kind = centre-crash, centre = 1 }]")]
    [InlineData("faults.script = [{ at = 8 s, duration = 9 s, kind = aggregator-crash }]")]
    [InlineData("validation.folds = 2")]
    public void Automatic_trees_report_their_validation_curve_and_neither_crashes_nor_folds_change_them(string settings)
    {
        const string Automatic = "training.automatic = true, model.trees.count = null, data.csv.key = bank";

        JsonElement calm = Json("run", Automatic, "--progress", "progress.jsonl");

        Assert.Contains("the loss no longer fell", $"{calm}");
        Assert.Contains("\"validation\"", File.ReadLines(_directory["progress.jsonl"]).First());
        Assert.Contains("Validation loss", File.ReadAllText(_directory["runs/trees/report/index.html"]));
        Assert.Equal(
            calm.GetProperty("modelDigest").GetString(),
            Json("simulate", $"{Automatic}, {settings}").GetProperty("modelDigest").GetString());
    }

    [Fact]
    public void A_run_writes_its_model_progress_and_a_report_without_the_encoded_trees()
    {
        JsonElement result = Json("run", "data.csv.key = bank, run { best-by = auc, patience = 50 }", "--progress",
            "progress.jsonl");

        Assert.InRange(result.GetProperty("metrics").GetProperty("auc").GetDouble(), 0.75, 0.99);
        Assert.Equal("auc", result.GetProperty("best").GetProperty("by").GetString());
        Assert.Equal([1, 2, 3, 4, 5, 6],
            File.ReadLines(_directory["progress.jsonl"]).Select(line => JsonElement.Parse(line).GetProperty("round").GetInt32()));
        Assert.StartsWith("trees,debt,", File.ReadLines(_directory["runs/trees/report/importance.csv"]).ElementAt(1));
        Assert.All(["Feature importance", "Learning curve", "ROC curve", result.GetProperty("modelDigest").GetString()!],
            text => Assert.Contains(text, File.ReadAllText(_directory["runs/trees/report/index.html"])));
        Assert.All(Directory.GetFiles(_directory["runs/trees"], "*.json", SearchOption.AllDirectories).Select(File.ReadAllText)
            .Append($"{result}"),
            text => Assert.DoesNotContain("baseMargins", text));
        Assert.Equal(0, CliProcess.Run(_directory.Path, "verify", "--store", "sqlite:runs/trees").Code);
    }

    [Theory]
    [InlineData("data { label = debt, regression = true }", "r2")]
    [InlineData("data.label = home", "auc")]
    [InlineData("data.test-share = 0", null)]
    public void The_summary_has_the_metrics_that_apply_to_the_label(string settings, string? metric)
    {
        JsonElement result = Json("run", settings);

        Assert.Equal(metric == "auc", result.GetProperty("accuracy").ValueKind == JsonValueKind.Number);
        Assert.Equal(metric is not null, result.TryGetProperty("metrics", out JsonElement all) && all.TryGetProperty(metric!, out _));
    }

    [Fact]
    public void Continuing_from_a_model_equals_training_all_trees_at_once()
    {
        Json("run", $"model.trees.count = 2, {SameTestRows}", "--out", "first");

        JsonElement continued =
            Json("run", $"model {{ from = first/model.safetensors, trees.count = 4 }}, data.csv.key = bank, {SameTestRows}");

        Assert.Equal(
            Json("run", SameTestRows).GetProperty("modelDigest").GetString(), continued.GetProperty("modelDigest").GetString());
    }

    [Fact]
    public void The_suggested_command_finishes_a_run_that_exceeded_its_time_budget()
    {
        CliOutcome stopped = Run("run", "run.time-budget = 1 ms");
        string[] command = stopped.Errors.Split("to resume: ")[1].Trim().Split(' ');

        CliOutcome resumed = CliProcess.RunFresh(_directory.Path, [.. command[1..], "--json"]);

        Assert.Equal((1, 0), (stopped.Code, resumed.Code));
        Assert.Equal(
            Json("run", "").GetProperty("modelDigest").GetString(), JsonElement.Parse(resumed.Output).GetProperty("modelDigest").GetString());
    }

    [Fact]
    public void A_sweep_ranks_its_trials_by_the_scores_that_run_gives()
    {
        JsonElement sweep = Json("sweep", "", "--try", "model.trees.depth=1,3", "--by", "auc");

        Assert.Equal(Json("run", "").GetProperty("metrics").GetProperty("auc").GetDouble(),
            sweep.GetProperty("runs")[1].GetProperty("value").GetDouble());
        Assert.Equal(2, sweep.GetProperty("best").GetInt32());
    }

    [Fact]
    public void A_sweep_whose_trials_all_fail_reports_the_cause()
    {
        CliOutcome outcome = Run("sweep", "run.time-budget = 1 ms", "--try", "model.trees.depth=1,3");

        Assert.Equal(1, outcome.Code);
        Assert.Contains("every trial failed. The last failure: the time budget", outcome.Errors);
    }

    [Theory]
    [InlineData("model.trees.increasing = [home]", "trees.conf:3:26: model.trees.increasing: \"home\" is a category")]
    [InlineData("training.class-weights = [1, 2, 3]", "trees.conf:3:26: training.class-weights: expected 2 weights")]
    [InlineData("model.trees.levels.hmoe = [w, x]", "Did you mean \"home\"?")]
    public void A_setting_that_does_not_fit_the_table_is_refused_at_its_place(string setting, string message)
    {
        CliOutcome outcome = Run("run", setting);

        Assert.Contains(message, outcome.Errors);
        Assert.Equal((2, false), (outcome.Code, Directory.Exists(_directory["runs/trees"])));
    }

    [Theory]
    [InlineData("")]
    [InlineData("aggregation.encryption = none")]
    [InlineData("training.automatic = true")]
    [InlineData("person-privacy { epsilon = 5, bounds { debt = [0, 140], age = [18, 80] }, levels.y = [no, yes] }, "
        + "model.trees.depth = null")]
    public void Trees_that_lose_a_site_for_good_end_with_a_partial_model(string settings)
    {
        settings = $"data.csv.key = bank, model.trees.count = 20, run.wait-max = auto\n{settings}\n";
        int half = (int)(500 * Json("simulate", settings).GetProperty("virtualSeconds").GetDouble());

        CliOutcome cut = Run("simulate", settings + LoseSite(half), "--json");

        Assert.Contains("partial result: it waited longer than run.wait-max for b1", cut.Errors);
        JsonElement summary = JsonElement.Parse(cut.Output);
        Assert.Equal((5, "expired"), (cut.Code, summary.GetProperty("outcome").GetString()));
        Assert.InRange(summary.GetProperty("partial").GetProperty("trees").GetInt32(), 1, 19);
        Assert.Equal(!settings.Contains("person-privacy"), cut.Output.Contains("The learning curve gives these trees"));
    }

    [Theory]
    [InlineData("", 1, "ended without a result")]
    [InlineData("model = null, model.kind = logistic, data { source = csv, label = null, csv.label = y, centres = 3 }, "
        + "run { rounds = 9999, cohort = 3, uploads-min = 3 }", 9000, "this is a partial result")]
    public void An_expired_simulation_says_whether_it_has_a_model(string settings, int milliseconds, string message)
    {
        CliOutcome cut = Run("simulate", $"data.csv.key = bank, run.wait-max = 5 m\n{settings}\n{LoseSite(milliseconds)}");

        Assert.Contains(message, cut.Output + cut.Errors);
        Assert.Equal(5, cut.Code);
    }

    private static string LoseSite(int milliseconds) =>
        $"fleet.sites = [{{ name = b0 }}, {{ name = b1, outages = [\"{milliseconds}ms..\"] }}, {{ name = b2 }}]";

    private JsonElement Json(string command, string settings, params string[] more)
    {
        CliOutcome outcome = Run(command, settings, ["--json", .. more]);
        Assert.True(outcome.Code == 0, outcome.Errors);
        return JsonElement.Parse(outcome.Output);
    }

    private CliOutcome Run(string command, string settings, params string[] more)
    {
        File.WriteAllText(_directory["trees.conf"], $"{Trees}\n{settings}");
        return CliProcess.Run(_directory.Path, [command, "trees.conf", .. more]);
    }
}
