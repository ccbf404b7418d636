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

    [Fact]
    public void What_only_a_simulation_has_is_refused_for_a_cluster()
    {
        CliOutcome run = CliProcess.Run(_directory.Path, [.. Command, "--try", "training.epochs=1,2", "--data", "pictures", "--kit", "olga"]);
        Assert.Equal((2, ""), (run.Code, run.Output));
        Assert.Contains("--data and --threads are for simulations", run.Errors, StringComparison.Ordinal);
    }

    private static string ScenarioFile(string name) => Commands.ConfigurationFile.Require($"hocon/scenarios/{name}.conf");
}
