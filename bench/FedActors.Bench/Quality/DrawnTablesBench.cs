using FedActors.Bench.Harness;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Bench.Quality;

/// <summary>
/// Trains on drawn tables of awkward shapes. Compares the automatic model with the reference of <see cref="AutoQualityBench"/>,
/// and counts how often each kind's stated intervals contain its scores on fresh rows.
/// </summary>
internal static class DrawnTablesBench
{
    private const int Tables = 60, QuickTables = 5;
    private const string Label = "outcome", Grouped = "visits";

    private static readonly ModelType[] Kinds = [ModelType.Linear, ModelType.Dense, ModelType.Trees, ModelType.Auto];

    private static readonly QualityTask[] Shapes =
    [
        new("categories", 1500),
        new("rare", 3000),
        new("peaks", 1200) { IsRegression = true },
        new("tail", 1500) { IsRegression = true },
        new(Grouped, 2000),
        new("interactions", 1500),
        new("curves", 600) { IsRegression = true },
        new("skewed", 600),
        new("sparse", 1500),
        new("classes", 900),
    ];

    public static void Run(BenchReport report)
    {
        using QualityPeer? peer = QualityPeer.Start(report, "sklearn", "lightgbm");
        if (peer is null)
        {
            return;
        }

        List<(string Table, double Ratio)> losses = [];
        List<Interval> intervals = [];
        for (int seed = 1; seed <= (report.IsQuick ? QuickTables : Tables); seed++)
        {
            QualityTask task = Shapes[(seed - 1) % Shapes.Length];
            report.Progress($"table {seed}: {task.Name}");
            string folder = peer.Write(task with { IsDrawn = true, Loss = task.IsRegression ? "RMSE" : "log loss" }, seed);
            Job CreateJob(ModelType kind) =>
                (task.IsRegression ? Job.Regress(Label, kind) : Job.Classify(Label, kind)) with { Seed = seed };

            // Without test rows, the model and the reference learn from the same rows.
            Task<RunResult> onAllRows = TrainAsync(CreateJob(ModelType.Auto).With("data.test-share", 0), task, folder);
            Task<RunResult>[] runs = Array.ConvertAll(Kinds, kind => TrainAsync(CreateJob(kind), task, folder));
            FreshScores scores = peer.Score(WarmCommands.Predict(onAllRows.GetAwaiter().GetResult(), folder), new { });
            losses.Add(($"{task.Name} {seed}", scores.Ours / scores.Pooled));
            foreach ((ModelType kind, RunResult result) in Kinds.Zip(runs.Select(run => run.GetAwaiter().GetResult())))
            {
                Dictionary<string, double> fresh = peer.Measure(WarmCommands.Predict(result, folder));
                intervals.AddRange(Check(result, fresh).Select(holds => new Interval(kind, task.Name, holds)));
            }
        }

        ReportLosses(report, [.. losses.OrderBy(each => each.Ratio)]);
        Array.ForEach(Kinds, kind => ReportIntervals(report, $"{kind}", intervals.FindAll(each => each.Kind == kind)));
    }

    private static Task<RunResult> TrainAsync(Job job, QualityTask task, string folder)
    {
        IEnumerable<Site> sites = Enumerable.Range(0, task.Sites)
            .Select(site => Site.FromFile($"s{site}", Path.Combine(folder, $"s{site}.csv")))
            .Select(site => task.Name == Grouped ? site.With("data.csv.group", "person") : site);
        return new LocalFederation(sites) { Logger = NullLogger.Instance }.RunAsync(job);
    }

    /// <summary>Returns for each stated interval whether it holds. A run that states none counts as one miss.</summary>
    private static IEnumerable<bool> Check(RunResult result, Dictionary<string, double> fresh) => result.Scores
        .Where(stated => stated.Value.Lower is not null && fresh.ContainsKey(stated.Key))
        .Select(stated => stated.Value.Lower <= fresh[stated.Key] && fresh[stated.Key] <= stated.Value.Upper)
        .DefaultIfEmpty(false);

    // The short form has too few tables for the marks on a median and on a share of intervals.
    private static void ReportLosses(BenchReport report, (string Table, double Ratio)[] sorted)
    {
        double median = (sorted[(sorted.Length - 1) / 2].Ratio + sorted[sorted.Length / 2].Ratio) / 2;
        string worst = string.Join(", ", sorted.TakeLast(4).Select(each => $"{each.Table}: {each.Ratio:0.000}"));
        report.Ours("loss of auto over the reference, median", median, "times", atMost: report.IsQuick ? null : 1);
        report.Ours("tables with at most 1.05 times its loss", sorted.Average(each => each.Ratio <= 1.05 ? 100 : 0), "%",
            atLeast: 95, note: $"of {sorted.Length}; the worst are {worst}");
    }

    private static void ReportIntervals(BenchReport report, string kind, List<Interval> all)
    {
        IEnumerable<string> misses =
            all.Where(each => !each.Holds).CountBy(each => each.Shape).Select(shape => $"{shape.Value} of {shape.Key}");
        report.Ours($"{kind.ToLowerInvariant()}: intervals that contain the fresh score",
            all.Average(each => each.Holds ? 100 : 0), "%", atLeast: report.IsQuick ? null : 90,
            note: $"of {all.Count}; misses: {string.Join(", ", misses.DefaultIfEmpty("none"))}");
    }

    private sealed record Interval(ModelType Kind, string Shape, bool Holds);
}
