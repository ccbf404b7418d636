using FedActors.Bench.Harness;
using FedActors.Core.Pacing;
using Shared.Stragglers;

namespace FedActors.Bench.Churn;

/// <summary>Measures whether the view of nodes names the cause of a slow node, and whether it blames healthy ones.</summary>
internal static class SlowNodesBench
{
    // The thresholds were tried on the random seeds below this one.
    private const int FirstSeed = 1001, Scenarios = 400, QuickScenarios = 40;

    public static void Simulated(BenchReport report)
    {
        SlownessTrial[] trials =
        [
            .. Enumerable.Range(FirstSeed, report.IsQuick ? QuickScenarios : Scenarios).Select(seed => new SlownessTrial(seed).Play()),
        ];
        foreach (SlownessTrial trial in trials.Where(each => each is { Fault: not null, IsRight: false } or { Blamed.Count: > 0 }))
        {
            report.Progress($"{trial}");
        }

        SlownessTrial[] slow = [.. trials.Where(trial => trial.Fault is not null)];
        report.Ours("slow nodes whose cause is named rightly", Share(slow, trial => trial.IsRight), "%", atLeast: 95,
            note: $"{slow.Length} scenarios, {slow.Count(trial => trial.HasPause)} with a paused seed node");
        foreach (IGrouping<SlowCause?, SlownessTrial> fault in slow.GroupBy(trial => trial.Fault))
        {
            report.Ours($"the same for the cause {fault.Key}", Share([.. fault], trial => trial.IsRight), "%");
        }

        (SlowCause? Fault, SlowCause Named)[] looks = [.. slow.SelectMany(trial => trial.Named, (trial, named) => (trial.Fault, named))];
        report.Ours("a straggler's rounds with the right cause", Share(looks, look => look.Named == look.Fault), "%", atLeast: 95);
        report.Ours("its rounds with a wrong cause",
            Share(looks, look => look.Named != look.Fault && look.Named != SlowCause.Unknown), "%", atMost: 1);
        report.Ours("scenarios that blame a healthy site", trials.Count(trial => trial.Blamed.Count > 0), "scenarios", atMost: 0,
            note: $"of {trials.Length}, {trials.Count(trial => trial.HasPause)} with a paused seed node");
    }

    public static void Real(BenchReport report)
    {
        if (!OperatingSystem.IsLinux() || Environment.ProcessorCount < 2)
        {
            report.Skip("real processes", "it needs Linux and two cores");
            return;
        }

        (int slow, int right, int blamed) = (0, 0, 0);
        foreach (RealFault fault in Enum.GetValues<RealFault>())
        {
            using var cluster = new SlowNodeCluster(fault);
            (SlowCause? named, string[] others) = cluster.Watch();
            report.Progress($"{fault}: named {named}; blamed [{string.Join(", ", others)}]");
            slow += cluster.Expected is null ? 0 : 1;
            right += cluster.Expected is not null && named == cluster.Expected ? 1 : 0;
            blamed += others.Length;
        }

        report.Ours("real processes: causes named rightly", right, "faults", atLeast: slow);
        report.Ours("real processes: healthy sites blamed", blamed, "sites", atMost: 0);
    }

    private static double Share<T>(T[] all, Func<T, bool> holds) => 100.0 * all.Count(holds) / all.Length;
}
