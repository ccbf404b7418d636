using FedActors.Bench.Harness;
using FedActors.Bench.Quality;

namespace FedActors.Bench.Churn;

/// <summary>
/// Measures the loss of trees, contests, forecasts and private models whose sites change. A cell is one kind of model, one table
/// and one way to divide it. Its figure is the mean over the random seeds.
/// </summary>
internal static class StudyChurnBench
{
    private const int Sites = 5;

    private static readonly QualityTask[] Tables =
    [
        new("adult", 4000, Sites, "tables/adult.data") { Division = "alike" },
        new("bank", 4000, Sites, "tables/bank-full.csv") { Division = "features" },
        new("adult", 4000, Sites, "tables/adult.data") { Division = "labels" },
    ];

    private static readonly QualityTask[] Series =
    [
        new("CO2", 4000, Sites, "tables/occupancy.txt") { Division = "alike", Horizon = "5min", IsRegression = true },
        new("Humidity", 4000, Sites, "tables/occupancy.txt") { Division = "labels", Horizon = "5min", IsRegression = true },
    ];

    private static readonly Kind[] Kinds =
    [
        new("trees", "trees", Tables, []),
        new("auto", "auto", Tables, []),
        new("forecast", "auto", Series,
            ["--horizon", Series[0].Horizon!, "--set", "data.time-column=time", "--set", "model.series=unit"]),
        new("private", "auto", [.. Tables.Select(task => task with { Rows = 8000 })], ["--epsilon", "3", "--confirm-public"]),
    ];

    public static void Run(BenchReport report)
    {
        using QualityPeer? peer = QualityPeer.Start(report, "sklearn");
        if (peer is null)
        {
            return;
        }

        if (Tables.Concat(Series).Select(task => task.Obstacle).OfType<string>().FirstOrDefault() is { } obstacle)
        {
            report.Skip("studies", obstacle);
            return;
        }

        foreach (Kind kind in Kinds)
        {
            List<(string Cell, ChurnGap Gap)> gaps = [];
            foreach (QualityTask task in kind.Tasks)
            {
                string cell = $"study, {kind.Name}, {task.Name}, {task.Division}".ToLowerInvariant();
                foreach (int seed in ChurnGap.IsChosen(report, cell, "auto, labels") ? QualityBench.Seeds(report) : [])
                {
                    ChurnGap[] found = [.. Measure(peer, kind, task, seed, report.IsQuick)];
                    report.Progress($"{cell}, seed {seed}: {string.Join(' ', found.Select(gap => $"{gap.Value:0.0}"))}");
                    gaps.AddRange(found.Select(gap => (cell, gap with { Event = $"{kind.Name} {gap.Event}" })));
                }
            }

            ChurnGap.Report(report, gaps);
        }
    }

    private static IEnumerable<ChurnGap> Measure(QualityPeer peer, Kind kind, QualityTask task, int seed, bool isQuick)
    {
        static ChurnGap Loss(string happens, StudyChurnTrial.Cost cost, double most) =>
            new($"{happens}, loss above all present", cost.Percent, MedianMax: most) { Unit = "%" };
        static ChurnGap Time(string happens, StudyChurnTrial.Cost cost, double most) =>
            new($"{happens}, time", cost.Times, MedianMax: most) { Unit = "times" };
        StudyChurnTrial Begin(int sites) => new(peer, task with { Sites = sites }, kind.Family, kind.Options, seed);

        StudyChurnTrial trial = Begin(Sites);
        double restarted = trial.Restart().Percent;
        foreach ((int percent, double most) in ((int, double)[])[(10, 3), (50, 2)])
        {
            StudyChurnTrial.Cost death = trial.Die(percent / 100.0);
            double better = Math.Min(restarted, trial.Stop(percent / 100.0).Percent);
            yield return Loss($"dies at {percent} %", death, most);
            yield return new($"dies at {percent} %, above stopping or restarting", death.Percent - better, WorstMax: 2);
        }

        yield return Loss("joins at 50 %", trial.JoinHalfway(), 2);
        StudyChurnTrial.Cost slow = trial.Straggle();
        yield return Loss("20 times slower", slow, 2);
        yield return Time("20 times slower", slow, 5);
        yield return Loss("two shifts", trial.WorkInShifts(), 5);

        // Masks among 50 sites take long, so only one trial has them.
        int[] crowds = !isQuick && seed == 1 && kind.Name == "auto" && task == Tables[^1] ? [20, 50] : [20];
        foreach (int sites in crowds)
        {
            StudyChurnTrial.Cost turns = Begin(sites).TakeTurns();
            yield return Loss($"{sites} sites at 90 %", turns, 1.5);
            yield return Time($"{sites} sites at 90 %", turns, 2);
        }
    }

    /// <param name="Family">The value of <c>--model</c>.</param>
    private sealed record Kind(string Name, string Family, QualityTask[] Tasks, string[] Options);
}
