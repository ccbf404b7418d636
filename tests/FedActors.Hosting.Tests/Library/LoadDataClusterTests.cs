using System.Diagnostics;
using System.Globalization;
using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using FedActors.Learning.Sandbox;
using FedActors.Torch.Native;
using My.Loop;
using Shared;
using static TorchSharp.torch;

namespace FedActors.Hosting.Tests.Library;

/// <summary>Only the nodes know the folder from which a loop loads, so the loop would fail on the researcher's side.</summary>
[Collection(nameof(SharedGenerator))]
public sealed class LoadDataClusterTests : LibraryTest
{
    private static readonly string[] Names = ["north", "south"];
    private static readonly Job Signs =
        Job.Train<FolderLoop>() with { Rounds = 4, BatchSize = 5, LearningRate = 0.02, Deadline = TimeSpan.FromMinutes(5) };

    public LoadDataClusterTests()
    {
        Installation.RequireLibtorch();
        Assert.SkipWhen(new SandboxOptions().Flaw() is not null, "This machine has no sandbox.");
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
        Directory.CreateDirectory(Numbers);
        foreach ((int site, string name) in Names.Append("west").Index())
        {
            File.WriteAllLines(Path.Combine(Numbers, $"{name}.txt"),
                Enumerable.Range(100 * site, 100).Select(row => Math.Sin(row).ToString(CultureInfo.InvariantCulture)));
        }
    }

    private string Numbers => PathOf("numbers");

    private string Operator => PathOf("clinics/kits/operator");

    [Fact]
    public async Task A_rehearsed_job_runs_at_sites_without_tables_and_they_keep_their_state_over_a_restart()
    {
        RunResult rehearsed = await SimulateAsync(
            Signs, [.. Names.Select(name => Site.FromLoadData(name).With("trainer.settings.folder", Numbers))]);
        using WatchedProcess up = StartSites($"trainer.sandbox.files=[\"{Numbers}\"]");
        await using ClusterFederation cluster = await ClusterFederation.ConnectAsync(Operator, Log, Cancellation);

        RunResult result = await cluster.RunAsync(Signs with { Name = "signs" }, Cancellation);

        using Threshold trained = result.Model.ToModule<Threshold>();
        Assert.Equal([0L, 1L], trained.call(tensor([-0.8f, 0.8f], [2, 1])).argmax(1).data<long>());
        Assert.Equal(rehearsed.Round(1).Metrics["train_received"], result.Round(1).Metrics["train_received"], tolerance: 1e-5);
        Assert.Equal(rehearsed.Scores.Keys.Order(), result.Scores.Keys.Order());
        Assert.InRange(result.Scores["accuracy"].Value, 0.85, 1);
        Assert.Equal((5, 4), (result.Scores["batch"].Value, result.Round(1).Metrics["train_last"]));
        Assert.Equal([1, 2, 3, 4], result.Rounds.Select(round => round.Metrics["train_tasks"]));

        string own = Directory.CreateDirectory(Path.Combine(Numbers, "own")).FullName;
        File.Move(Path.Combine(Numbers, "west.txt"), Path.Combine(own, "west.txt"));
        (_, string warned) = RunCommandWithErrors("local", "clinics", "add", "west", "--set", $"trainer.settings.folder=\"{own}\"");
        Assert.Contains("west has copied trainer.sandbox.files from north", warned);
        RunCommand("start", "--model", typeof(FolderLoop).Assembly.Location, "--class", nameof(FolderLoop), "--kit", Operator,
            "--set", "data.source=none", "--set", "name=long", "--set", "run.rounds=100000", "--set", "training.automatic=false",
            "--set", "run.members-min=3", "--set", "run.uploads-min=3");
        await using Run run = await cluster.AttachAsync("long", Cancellation);
        await run.RoundsAsync(Cancellation).FirstAsync(round => round.Number == 5, Cancellation);
        RunCommand("local", "clinics", "kill", "south");
        RunCommand("local", "clinics", "restore", "south");
        int restored = ReadRound("long");
        List<Round> rounds = await run.RoundsAsync(Cancellation).Take(restored + 3).ToListAsync(Cancellation);

        // A node that is killed may not have heard that its last update was counted.
        Assert.All(rounds, round => Assert.InRange(round.Metrics["train_tasks"], round.Number - 0.34, round.Number + 0.001));
        Assert.True(up.TryStop(WatchedProcess.Patience));
    }

    [Fact]
    public async Task A_denied_path_names_the_setting_and_only_the_site_learns_the_path()
    {
        using WatchedProcess up = StartSites("trainer.sandbox.files=[]");
        await using ClusterFederation cluster = await ClusterFederation.ConnectAsync(Operator, Log, Cancellation);

        var failed = await Assert.ThrowsAsync<RunFailedException>(
            () => cluster.RunAsync(Signs.With("run.wait-max", "1s") with { Name = "denied" }, Cancellation));

        string atSite = string.Concat(Names.Where(name => failed.Message.Contains($"{name} ", StringComparison.Ordinal)).Take(1)
            .Select(name => RunCommand("site", "failure", "denied", "--kit", PathOf($"clinics/kits/{name}"))));
        Assert.Contains("trainer.sandbox.files, and then restart its node", failed.Message);
        Assert.DoesNotContain(Numbers, failed.Message + string.Concat(Log.Lines));
        Assert.Contains("trainer.sandbox.files, and restart the node", atSite);
        Assert.Contains(Numbers, atSite);
        Assert.True(up.TryStop(WatchedProcess.Patience));
    }

    private int ReadRound(string run) =>
        System.Text.Json.JsonElement.Parse(RunCommand("status", "--run", run, "--json", "--kit", Operator))
            .GetProperty("run").GetProperty("committed").GetInt32();

    private WatchedProcess StartSites(string sandbox)
    {
        RunCommand(
        [
            "init", .. Names, "--no-run", "--to", "clinics", "--port", $"{FreePorts.Take()}", "--set", "data.source=none",
            "--set", $"trainer.settings.folder=\"{Numbers}\"", "--set", sandbox,
        ]);
        var start = new ProcessStartInfo("dotnet", [BuiltProgram.PathOf("FedActors.Cli"), "up", PathOf("clinics")]);
        var up = new WatchedProcess(start);
        up.AwaitLine("fedactors start");
        return up;
    }
}
