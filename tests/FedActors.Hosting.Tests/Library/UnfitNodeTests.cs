using System.Diagnostics;
using System.Text.Json;
using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using FedActors.Learning.Sandbox;
using FedActors.Torch.Native;
using My.Loop;
using Shared;

namespace FedActors.Hosting.Tests.Library;

[Collection(nameof(SharedGenerator))]
public sealed class UnfitNodeTests : LibraryTest
{
    private static readonly string[] Names = ["north", "south", "small", "frail", "tiny", "wide"];

    private string Operator => PathOf("clinics/kits/operator");

    [Fact]
    public async Task Unfit_nodes_fail_no_run_and_get_its_model_and_every_screen_says_what_they_gave()
    {
        Installation.RequireLibtorch();
        Assert.SkipWhen(new SandboxOptions().Flaw() is not null, "This machine has no sandbox.");
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
        string port = $"{FreePorts.Take()}";
        RunCommand(["init", .. Names, "--no-run", "--to", "clinics", "--port", port, "--set", "data.source=none"]);
        File.AppendAllText(PathOf("clinics/kits/tiny/node.conf"), "\ntrainer.memory-max = 40M\n");
        var start = new ProcessStartInfo("dotnet", [BuiltProgram.PathOf("FedActors.Cli"), "up", PathOf("clinics")]);
        using var up = new WatchedProcess(start);
        up.AwaitLine("fedactors start");
        await using ClusterFederation cluster = await ClusterFederation.ConnectAsync(Operator, Log, Cancellation);
        Job job = Job.Train<UnfitLoop>().With("run.uploads-min", 2)
            with { Name = "signs", Rounds = 4, BatchSize = 5, LearningRate = 0.02 };

        RunResult result = await cluster.RunAsync(job, Cancellation);

        string status = RunCommand("status", "--run", "signs", "--kit", Operator);
        Dictionary<string, SiteParticipation> sites = result.Sites.ToDictionary(site => site.Name);
        Assert.Equal(
            [
                "4 whole-tasks ", "4 whole-tasks ", "4 later-layers memory", "0 nothing memory", "0 nothing memory",
                "0 nothing model",
            ],
            Names.Select(name => $"{sites[name].RoundsCounted} {sites[name].Gave[0].Kind} {sites[name].Gave[0].Cause}"));
        Assert.Contains("small gave only the last layer, because its node ran out of memory", status);
        Assert.Contains("3 of 6 sites took part", status);
        Assert.Contains("it missed 4 of 4 rounds, because its node has too little memory to train", status);
        JsonElement json = JsonElement.Parse(RunCommand("status", "--run", "signs", "--json", "--kit", Operator));
        Assert.All(json.GetProperty("run").GetProperty("participation").EnumerateArray(), listed =>
        {
            SiteParticipation site = sites[listed.GetProperty("name").GetString()!];
            Assert.Equal(
                (site.RoundsMissed, site.Gave[0].Description),
                (listed.GetProperty("missed").GetInt32(), listed.GetProperty("gave")[0].GetProperty("description").GetString()));
        });

        string page = File.ReadAllText(result.SaveReport(PathOf("report"), Cancellation));
        Assert.Contains("test_accuracy by round", page);
        Assert.DoesNotContain("was not measured", page);

        using var patience = new CancellationTokenSource(WatchedProcess.Patience);
        while (Names.FirstOrDefault(name => !ReadLog(name).Contains("the final model is", StringComparison.Ordinal)) is { } owed)
        {
            Assert.False(patience.IsCancellationRequested, $"{owed} has no model:\n{ReadLog(owed)}");
            Assert.DoesNotContain("gets no model", ReadLog(owed));
            await Task.Delay(100, Cancellation);
        }

        Assert.Matches(@"too little memory to load the model: it used \d+ MB of memory; the limit is 40 MB", ReadLog("tiny"));
        Assert.True(up.TryStop(WatchedProcess.Patience));
    }

    private string ReadLog(string site)
    {
        string path = PathOf($"clinics/logs/{site}.log");
        using var log = new StreamReader(File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return log.ReadToEnd();
    }
}
