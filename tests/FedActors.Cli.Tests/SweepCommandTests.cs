using System.Text.Json;

namespace FedActors.Cli.Tests;

public sealed class SweepCommandTests : IDisposable
{
    private readonly WorkDirectory _directory = new();

    private static string[] Command => ["sweep", ScenarioFile("quickstart"), "--rounds", "3", "--set", "data.source=blobs", "--set", "data.blobs.examples=40"];

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void The_best_of_all_combinations_is_the_run_that_its_settings_give()
    {
        CliOutcome run = CliProcess.Run(_directory.Path, [.. Command, "--try", "training.learning-rate=0.0001,0.3", "--try", "training.epochs=1,3", "--report", "report", "--json"]);
        Assert.Equal((0, ""), (run.Code, run.Errors));
        JsonElement sweep = JsonDocument.Parse(run.Output).RootElement;
        JsonElement best = sweep.GetProperty("runs").EnumerateArray().Single(trial => trial.GetProperty("trial").GetInt32() == sweep.GetProperty("best").GetInt32());
        Assert.Equal((4, "0.3"), (sweep.GetProperty("runs").GetArrayLength(), best.GetProperty("settings").GetProperty("training.learning-rate").GetString()));

        CliOutcome alone = CliProcess.Run(
            _directory.Path, ["simulate", .. Command[1..], "--set", "training.learning-rate=0.3", "--set", $"training.epochs={best.GetProperty("settings").GetProperty("training.epochs").GetString()}", "--json"]);
        Assert.Equal(JsonDocument.Parse(alone.Output).RootElement.GetProperty("loss").GetDouble(), best.GetProperty("loss").GetDouble());
        Assert.Contains("training.learning-rate", File.ReadAllText(_directory["report/index.html"]), StringComparison.Ordinal);
        Assert.Equal(5, File.ReadAllLines(_directory["report/table.csv"]).Length);
    }

    [Fact]
    public void A_range_of_times_is_drawn_and_shown_with_its_unit()
    {
        CliOutcome run = CliProcess.Run(_directory.Path, [.. Command, "--try", "run.deadline=2s..60s", "--trials", "3", "--report", "report", "--json"]);
        Assert.Equal((0, ""), (run.Code, run.Errors));
        string[] tried = [.. JsonDocument.Parse(run.Output).RootElement.GetProperty("runs").EnumerateArray().Select(trial => trial.GetProperty("settings").GetProperty("run.deadline").GetString()!)];
        Assert.Equal(3, tried.Length);
        Assert.All(tried, deadline => Assert.Matches(@"^[0-9]{1,2}(\.[0-9]+)?s$", deadline));
        Assert.Contains(">40s<", File.ReadAllText(_directory["report/index.html"]), StringComparison.Ordinal);
    }

    [Fact]
    public void TensorBoard_finds_a_folder_for_each_trial()
    {
        CliOutcome run = CliProcess.Run(_directory.Path, [.. Command, "--try", "training.epochs=1,3", "--tensorboard", "curves"]);
        Assert.Equal((0, ""), (run.Code, run.Errors));
        string[] folders = [.. Directory.GetDirectories(_directory["curves"]).Order(StringComparer.Ordinal)];
        Assert.Equal(["quickstart-trial-1", "quickstart-trial-2"], folders.Select(Path.GetFileName));
        Assert.All(folders, folder => Assert.Single(Directory.GetFiles(folder, "*tfevents*")));
    }

    [Theory]
    [InlineData("training.learning-rat=1,2", "learning-rate")]
    [InlineData("training.epochs=1,x", "training.epochs")]
    [InlineData("training.epochs=1,1", "--search")]
    public void A_setting_that_no_run_takes_is_told_before_the_first_one_trains(string tried, string words)
    {
        CliOutcome run = CliProcess.Run(_directory.Path, [.. Command, "--try", tried, .. words == "--search" ? ["--trials", "5", "--search", "grid"] : Array.Empty<string>()]);
        Assert.Equal((2, ""), (run.Code, run.Output));
        Assert.Contains(words, run.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--try run.rounds=2,5", "--rounds applies to all trials")]
    [InlineData("--try run.rounds=2,5 --search halving", "halving determines how long")]
    [InlineData("--try seed=1,2 --seed 3", "--seed applies to all trials")]
    [InlineData("--try training.epochs=1,2 --by r2", "--by is r2, but the model predicts classes")]
    [InlineData("--try training.epochs=0,2", "--try training.epochs=0")]
    public void A_sweep_that_could_name_no_true_winner_is_refused(string arguments, string words)
    {
        CliOutcome run = CliProcess.Run(_directory.Path, [.. Command, .. arguments.Split(' ')]);
        Assert.Equal((2, ""), (run.Code, run.Output));
        Assert.Contains(words, run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void Rounds_can_be_tried_as_other_settings_are()
    {
        JsonElement[] runs = Runs([.. Command[..2], .. Command[4..], "--try", "run.rounds=1,4"]);
        Assert.Equal([1, 4], runs.Select(run => run.GetProperty("rounds").GetInt32()));
        Assert.True(runs[1].GetProperty("loss").GetDouble() < runs[0].GetProperty("loss").GetDouble());
    }

    [Fact]
    public void A_range_between_whole_numbers_has_fractions_where_its_setting_takes_them()
    {
        JsonElement[] runs = Runs([.. Command, "--try", "training.learning-rate=1..2", "--try", "training.epochs=1..2", "--trials", "6"]);
        Assert.Equal(6, runs.Length);
        Assert.All(runs, run => Assert.Matches("^[12]$", run.GetProperty("settings").GetProperty("training.epochs").GetString()));
    }

    [Fact]
    public void A_run_that_keeps_its_best_model_is_judged_by_that_one()
    {
        string[] jumping = [ScenarioFile("quickstart"), "--rounds", "6", "--set", "run.best-by=loss", "--set", "run.cohort=1"];
        JsonElement best = JsonDocument.Parse(CliProcess.Run(_directory.Path, ["simulate", .. jumping, "--set", "training.learning-rate=2", "--json"]).Output).RootElement.GetProperty("best");
        Assert.NotEqual(6, best.GetProperty("round").GetInt32());
        Assert.Equal(best.GetProperty("value").GetDouble(), Runs(["sweep", .. jumping, "--try", "training.learning-rate=2"])[0].GetProperty("value").GetDouble());
    }

    [Fact]
    public void Of_trials_that_all_fail_none_is_the_best()
    {
        CliOutcome run = CliProcess.Run(_directory.Path, [.. Command, "--try", "training.learning-rate=1e20,1e30"]);
        Assert.Equal(1, run.Code);
        Assert.Contains("failed: ", run.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("best", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void What_only_a_simulation_has_is_refused_for_a_cluster()
    {
        CliOutcome run = CliProcess.Run(_directory.Path, [.. Command, "--try", "training.epochs=1,2", "--data", "pictures", "--kit", "olga"]);
        Assert.Equal((2, ""), (run.Code, run.Output));
        Assert.Contains("--data and --threads apply only to simulations", run.Errors, StringComparison.Ordinal);
    }

    private JsonElement[] Runs(string[] command) => [.. JsonDocument.Parse(CliProcess.Run(_directory.Path, [.. command, "--json"]).Output).RootElement.GetProperty("runs").EnumerateArray()];

    private static string ScenarioFile(string name) => Arguments.ConfigurationFile.Require($"hocon/scenarios/{name}.conf");
}
