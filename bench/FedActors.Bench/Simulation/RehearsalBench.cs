using FedActors.Bench.Harness;

namespace FedActors.Bench.Simulation;

/// <summary>Compares <c>simulate</c> with <c>up</c> on more drawn folders than the tests do.</summary>
internal static class RehearsalBench
{
    public static void Run(BenchReport report)
    {
        int folders = report.IsQuick ? 6 : 40;
        var run = SuiteRun.Run("RehearsalParity", "FEDACTORS_FOLDERS", $"1-{folders}");
        report.Ours("drawn folders whose rehearsal equals their cluster", run.Passed, "folders", atLeast: folders);
        report.Ours("drawn folders that differ", run.Failed, "folders", atMost: 0);
    }
}
