using System.Diagnostics;
using FedActors.Bench.Harness;
using FedActors.Simulation.Chaos;

namespace FedActors.Bench.Simulation;

/// <summary>Worlds of random faults a second, checkers included.</summary>
internal static class ChaosBench
{
    /// <summary>The best of several stretches of seeds, after one that warms the compiler.</summary>
    public static void Run(BenchReport report)
    {
        int seeds = report.IsQuick ? 100 : 400;
        Stretch(1, 100, threads: 1);
        TimeSpan before = Environment.CpuUsage.TotalTime;
        ChaosSummary best = Enumerable.Range(0, 3).Select(_ => Stretch(101, seeds, threads: 1)).MinBy(summary => summary.WallSeconds)!;
        double used = (Environment.CpuUsage.TotalTime - before).TotalSeconds, worlds = 3.0 * seeds;
        report.Ours("chaos, 1 thread", best.Seeds / best.WallSeconds, "seeds/s", atLeast: 100, note: $"seeds 101 to {100 + seeds}, one in twenty run twice");
        report.Ours("events of these worlds", best.Events / best.WallSeconds, "events/s", note: $"{best.Events / best.Seeds} events and {best.Rounds / best.Seeds} rounds a seed");
        ChaosSummary single = Enumerable.Range(0, 3).Select(_ => Stretch(101, seeds, threads: 1, runs: 1)).MinBy(summary => summary.WallSeconds)!;
        report.Ours("events of the same seeds with one run each", single.Events / single.WallSeconds, "events/s", note: $"{single.Events / single.Seeds} events and {single.Rounds / single.Seeds} rounds a seed");
        ChaosSummary all = Enumerable.Range(0, 3).Select(_ => Stretch(101, seeds, threads: 0)).MinBy(summary => summary.WallSeconds)!;
        report.Ours("worlds for each second of processor time", worlds / used, "seeds/s");
        report.Ours($"chaos, all {Environment.ProcessorCount} cores", all.Seeds / all.WallSeconds, "seeds/s");
    }

    private static ChaosSummary Stretch(ulong first, int seeds, int threads, int? runs = null)
    {
        long begin = Stopwatch.GetTimestamp();
        return ChaosRunner.Run(first, seeds, null, null, () => Stopwatch.GetElapsedTime(begin).TotalSeconds, CancellationToken.None, threads, runs);
    }
}
