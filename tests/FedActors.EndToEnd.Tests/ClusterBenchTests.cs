using System.Diagnostics;

namespace FedActors.EndToEnd.Tests;

/// <summary>Checks that the cluster benchmarks still run. The full benchmarks need several minutes and an idle machine.</summary>
public sealed class ClusterBenchTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task Two_nodes_of_the_load_program_pass_three_rounds_and_three_members_answer()
    {
        var start = new ProcessStartInfo("dotnet") { RedirectStandardOutput = true, RedirectStandardError = true };
        start.ArgumentList.Add(Shared.BuiltProgram.PathOf("FedActors.Bench"));
        start.ArgumentList.Add("cluster-smoke");
        start.ArgumentList.Add("--gate");
        using Process bench = Process.Start(start)!;
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        Task<string> output = bench.StandardOutput.ReadToEndAsync(cancellation), errors = bench.StandardError.ReadToEndAsync(cancellation);
        Assert.True(bench.WaitForExit(Patience), $"It was not done after {Patience.TotalSeconds} s.");
        Assert.True(bench.ExitCode == 0, $"It ended with code {bench.ExitCode}:\n{await output}\n{await errors}");
        Assert.Contains("2 of 2 marks reached", await output, StringComparison.Ordinal);
    }
}
