using System.Net;
using System.Net.Sockets;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>Checks that each sample's documented command gives the documented result.</summary>
public sealed class SampleRunsTests : IDisposable
{
    private readonly Clone _clone = new();

    public void Dispose() => _clone.Dispose();

    [Theory]
    [InlineData("Factory", "0.991    0.799 to 1.000           0.141", "17:00,press-1,no", "17:00,press-2,yes")]
    [InlineData("Traffic", "117.4; on new rows", "last 7 days is off by 162.4", "2025-05-26 08:00,3197.")]
    [InlineData("Phones", "96.4 %  94.3 % to 97.8 %          38.9 %", "before noon,delivery", "pay the fee,scam")]
    public async Task One_command_makes_the_data_and_prints_the_figures_of_the_page(string name, params string[] words)
    {
        Copy(name);
        AssertAsOnPage(name, await RunAsync($"PORT={FreePorts.Take()} samples/{name}/run"), words);
    }

    [Fact]
    public async Task The_banks_train_and_as_processes_refuse_the_round_beyond_their_budget()
    {
        Copy("Banks", "run.conf", "budget", "scorecard.conf", "trees.conf");
        AssertAsOnPage("Banks", await RunAsync("samples/Banks/run"),
            "accuracy 75.9 %, loss 0.5010", "AUC 0.803", "epsilon 3.2053", "1.720 (1.682 to 1.758)", "0.811 (0.805 to 0.817)",
            "0.813    0.795 to 0.830");
        AssertAsOnPage("Banks", await RunAsync($"PORT={FreePorts.Take()} samples/Banks/budget"), "will not train in round 11: it would exceed this site's example-level privacy budget");
    }

    [Fact]
    public async Task The_hospitals_end_where_their_port_is_taken_and_train_on_another()
    {
        Copy("Hospitals", "run.conf", "study.conf");
        using (var taken = new TcpListener(IPAddress.Loopback, FreePorts.Take()))
        {
            taken.Start();
            Assert.Contains("choose another: PORT=", await RunAsync($"PORT={((IPEndPoint)taken.LocalEndpoint).Port} samples/Hospitals/run", code: 1), StringComparison.Ordinal);
        }

        string output = await RunAsync($"PORT={FreePorts.Take()} samples/Hospitals/run");
        Assert.All(
            ["4 sites agree on 5 columns", "counted 4/4", "fedactors model show samples/Hospitals/model.safetensors", "healthy,", ": sound"],
            word => Assert.Contains(word, output, StringComparison.Ordinal));
        AssertAsOnPage("Hospitals", output, "2.71 (2.14 to 3.43)", "0.81 (0.70 to 0.93)");
    }

    private static void AssertAsOnPage(string name, string output, params string[] words) => Assert.All(words, word =>
    {
        Assert.Contains(word, output, StringComparison.Ordinal);
        Assert.Contains(word, File.ReadAllText(Path.Combine(Cluster.Root, "samples", name, "README.md")), StringComparison.Ordinal);
    });

    private void Copy(string name, params string[] scripts) => _clone.Copy(
        scripts.Concat(["Data.cs", "run"]).Select(file => $"samples/{name}/{file}").Append("samples/common.sh"));

    /// <summary>Runs a script as a user of the installed tool would, and checks its exit code.</summary>
    private Task<string> RunAsync(string command, int code = 0) => _clone.RunAsync($"""
        mkdir -p tools && mv fedactors tools
        code=0
        PATH="$PWD/tools:$PATH" FEDACTORS=fedactors {command} || code=$?
        echo "exit code $code"
        test $code = {code}
        """);
}
