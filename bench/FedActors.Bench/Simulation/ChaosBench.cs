using System.Diagnostics;
using FedActors.Bench.Harness;
using FedActors.Simulation.Chaos;

namespace FedActors.Bench.Simulation;

/// <summary>Measures the number of random fault scenarios simulated per second, including the invariant checks.</summary>
internal static class ChaosBench
{
    /// <summary>Reports the best of several ranges of random seeds, after one warm-up range.</summary>
    public static void Run(BenchReport report)
    {
        int seeds = report.IsQuick ? 100 : 400;
        Stretch(1, 100, threads: 1);
        TimeSpan before = Environment.CpuUsage.TotalTime;
        ChaosSummary best = Enumerable.Range(0, 3).Select(_ => Stretch(101, seeds, threads: 1)).MinBy(summary => summary.WallSeconds)!;
        double used = (Environment.CpuUsage.TotalTime - before).TotalSeconds, worlds = 3.0 * seeds;
        report.Ours("chaos, 1 thread", best.Seeds / best.WallSeconds, "seeds/s", atLeast: 100, note:
            $"random seeds 101 to {100 + seeds}, one in twenty run twice");
        report.Ours("events in these scenarios", best.Events / best.WallSeconds, "events/s", note:
            $"{best.Events / best.Seeds} events and {best.Rounds / best.Seeds} rounds per random seed");
        ChaosSummary single = Enumerable.Range(0, 3).Select(_ => Stretch(101, seeds, threads: 1, runs: 1)).MinBy(summary => summary.WallSeconds)!;
        report.Ours("events for the same random seeds with one run each", single.Events / single.WallSeconds, "events/s", note:
            $"{single.Events / single.Seeds} events and {single.Rounds / single.Seeds} rounds per random seed");
        ChaosSummary all = Enumerable.Range(0, 3).Select(_ => Stretch(101, seeds, threads: 0)).MinBy(summary => summary.WallSeconds)!;
        report.Ours("scenarios per second of processor time", worlds / used, "seeds/s");
        report.Ours($"chaos, all {Environment.ProcessorCount} cores", all.Seeds / all.WallSeconds, "seeds/s");
    }

    private static ChaosSummary Stretch(ulong first, int seeds, int threads, int? runs = null)
    {
        long begin = Stopwatch.GetTimestamp();
        return ChaosRunner.Run(first, seeds, null, null, () => Stopwatch.GetElapsedTime(begin).TotalSeconds, CancellationToken.None, threads, runs);
    }
}
