using System.Diagnostics;
using System.Globalization;
using FedActors.Bench.Harness;
using Shared;

namespace FedActors.Bench.Cluster;

/// <summary>
/// Measures the time to detect a node that is killed during a round, and the delay caused by a node that hangs.
/// </summary>
internal static class NoticeBench
{
    private const int Others = 3;

    private static readonly TimeSpan ConnectMax = TimeSpan.FromMinutes(1), RoundMax = TimeSpan.FromMinutes(2), Training = TimeSpan.FromMinutes(10);

    public static void Killed(BenchReport report)
    {
        var noticed = new Delays();
        var closed = new Delays();
        Repeat(report, "run.deadline = 60 s", (seed, fleet, child) =>
        {
            int round = child.AwaitTraining(), line = seed.LineCount;
            Thread.Sleep(300);
            long began = Stopwatch.GetTimestamp();
            child.Signal(ProcessSignal.Kill);
            noticed.Add(began, seed.Await("left", RoundMax, from: line).At);
            fleet.AwaitPast(round, RoundMax);
            closed.Add(began, fleet.Rounds.EndOf(round + 1));
        });
        report.Ours("node killed mid-round, until the loss is detected, worst", noticed.Percentile(1) / 1000, "s", atMost: 1, note: string.Create(
            CultureInfo.InvariantCulture, $"{noticed.Count} times, median {noticed.Percentile(0.5):0} ms; load average {Machine.LoadNow():0.0}"));
        report.Ours("node killed mid-round, until the next round completes, worst", closed.Percentile(1) / 1000, "s");
    }

    /// <summary>Suspends a node during training, so that its connection stays open but it does not respond.</summary>
    public static void Hung(BenchReport report)
    {
        var cost = new Delays();
        const double AtLeast = 2;
        Repeat(report, "run { deadline = 60 s, adaptive-deadline { enabled = true, at-least = 2 s } }", (seed, fleet, child) =>
        {
            int round = child.AwaitTraining();
            long began = Stopwatch.GetTimestamp();
            child.Signal(ProcessSignal.Stop);
            fleet.AwaitPast(round, RoundMax);
            cost.Add(began, fleet.Rounds.EndOf(round + 1));
        });
        report.Ours("node hangs mid-round, until the next round completes, worst", cost.Percentile(1) / 1000, "s", atMost: AtLeast + 0.5, note: string.Create(
            CultureInfo.InvariantCulture, $"{cost.Count} times, median {cost.Percentile(0.5):0} ms; the adaptive deadline is at "
                + $"its minimum, {AtLeast} s; load average {Machine.LoadNow():0.0}"));
    }

    private static void Repeat(BenchReport report, string settings, Action<SeedProcess, LoadFleet, LoadChild> harm)
    {
        using var cluster = new BenchCluster();
        int times = report.IsQuick ? 2 : 10;
        IReadOnlyList<string> kits = cluster.Kits(Others), victims = cluster.Kits(times, "victim");
        using SeedProcess seed = SeedProcess.Start("seed-1", cluster.Configure(new SeedPlan { Cohort = Others + 1, MembersMin = Others, Settings = [settings] }));

        // The other nodes train for 100 ms per round, so that the victim gets a task as soon as it joins and the log stays
        // short.
        var fleet = new LoadFleet(new LoadPlan { Kits = kits, Seeds = [seed.Address], Training = TimeSpan.FromMilliseconds(100) });
        try
        {
            fleet.Connect(ConnectMax);
            foreach (string victim in victims)
            {
                fleet.AwaitPast(fleet.Rounds.Latest + 10, RoundMax);
                using var child = new LoadChild(victim, seed.Address, Training);
                harm(seed, fleet, child);
            }
        }
        finally
        {
            fleet.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }
}
