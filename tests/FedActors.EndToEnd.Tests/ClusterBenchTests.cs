using System.Diagnostics;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>Checks that the cluster benchmarks still run. The full benchmarks need several minutes and an idle machine.</summary>
public sealed class ClusterBenchTests
{
    [Fact]
    public void Two_nodes_of_the_load_program_pass_three_rounds_and_three_members_answer()
    {
        var start = new ProcessStartInfo("dotnet", [BuiltProgram.PathOf("FedActors.Bench"), "cluster-smoke", "--gate"]);

        Assert.Contains("2 of 2 marks reached", WatchedProcess.Run(start), StringComparison.Ordinal);
    }
}
