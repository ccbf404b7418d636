using FedActors.Bench.Harness;
using FedActors.Reports.Sweeps;
using FedActors.Simulation.Scenarios;

namespace FedActors.Bench.Simulation;

/// <summary>
/// Compares <c>run.deadline = auto</c> with waiting for every site and with the best of a grid of fixed settings.
/// </summary>
internal static class PacingBench
{
    private const string Automatic = "run.deadline=auto training.automatic=true";
    private const string Unset = "run.rounds=null training.epochs=null training.batch-size=null training.learning-rate=null";

    private static IEnumerable<string> Grid =>
        from deadline in (string[])["1.5s", "2.5s", "5s", "10s"]
        from extra in (string[])["", " run.task-sizing.enabled=true", " run.late=carry",
            " run.late=carry run.task-sizing.enabled=true"]
        select $"run.deadline={deadline}{extra}";

    private static IEnumerable<string> Others =>
    [
        "run.cohort=7 run.over-selection=1.4", "run.cohort=5 run.over-selection=2", "run.mode=fedbuff run.fedbuff.buffer=3",
        "run.mode=fedbuff run.fedbuff.buffer=5", "run.mode=fedbuff run.fedbuff.buffer=7",
    ];

    public static void AtHighRate(BenchReport report) => Run(report, 0.15);

    /// <summary>
    /// A small FedBuff buffer takes larger steps than a round, which makes up for a learning rate that is too low.
    /// </summary>
    public static void AtLowRate(BenchReport report) => Run(report, 0.03);

    private static void Run(BenchReport report, double rate)
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("fedactors-pacing-");
        try
        {
            foreach ((string name, string settings, bool hasLargeSite) in PacingFleets.All)
            {
                report.Progress(name);
                Compare(report, $"{name}, rate {rate}", name == PacingFleets.SlowTail,
                    PacingFleets.Write(directory.FullName, settings, hasLargeSite, rate));
            }
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private static void Compare(BenchReport report, string fleet, bool hasSlowTail, string path)
    {
        PolicyResult[] Simulate(IEnumerable<string> policies, params string[] limits) => PolicyTrials.Run(
            path, new ScenarioOverrides { Settings = limits },
            [.. policies.Select(policy => (policy, (IReadOnlyList<string>)policy.Split(' ')))],
            report.IsQuick ? [1] : [1, 2, 3, 4, 5], CancellationToken.None);
        PolicyResult[] pair = Simulate(["run.deadline=auto", "run.deadline=1d"]);
        double target = PolicyResult.TargetOf(pair);
        double Time(PolicyResult policy) => policy.Over(run => run.SecondsTo(target)).Median;
        double Gap(PolicyResult policy, Func<PolicyRun, double> value) =>
            100 * (pair[1].Over(value).Median - policy.Over(value).Median);
        string stops = $"run.target-accuracy={target}";
        PolicyResult wait = Simulate(["run.deadline=1d"], stops, "run.time-budget=1h")[0];
        PolicyResult[] grid = [wait, .. Simulate(Grid.Concat(Others), stops)];
        (PolicyResult best, PolicyResult inRounds) =
            (grid.MinBy(Time)!, grid.Where(policy => !policy.Settings.Contains("run.mode=fedbuff")).MinBy(Time)!);
        double auto = Time(pair[0]);
        PolicyResult chosen = Simulate([$"{Automatic} {Unset}"])[0], stated = Simulate([Automatic], stops)[0];
        report.Ours(
            $"{fleet}: automatic training, time to {100 * target:0.0} % over the best fixed setting", Time(chosen) / Time(best),
            "times", atMost: 1.25, note: $"{Time(chosen):0.0} s; {Time(best):0.0} s with {best.Name}");
        report.Ours($"{fleet}: automatic training, final accuracy below waiting", Gap(chosen, run => run.Accuracy), "points",
            note: $"worst site: {Gap(chosen, run => run.WorstSite ?? 0):0.0}");
        report.Ours($"{fleet}: automatic training with stated local settings", Time(stated) / Time(best), "times");
        report.Ours($"{fleet}: manual training, over the best fixed setting", auto / Time(best), "times");
        report.Ours($"{fleet}: over the best synchronous setting", auto / Time(inRounds), "times", note: inRounds.Name);
        report.Ours($"{fleet}: over waiting", auto / Time(wait), "times", atMost: hasSlowTail ? 0.33 : null);
        report.Ours($"{fleet}: final accuracy below waiting", Gap(pair[0], run => run.Accuracy), "points", atMost: 1);
        report.Ours($"{fleet}: worst site below waiting", Gap(pair[0], run => run.WorstSite ?? 0), "points", atMost: 3);
    }
}
