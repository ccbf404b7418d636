using FedActors.Bench.Harness;
using FedActors.Data.Published;

namespace FedActors.Bench.Cluster;

/// <summary>
/// Runs a logistic regression on the heart data from the command line, with the seed node and each node in a separate process.
/// </summary>
internal static class AnalysisClusterBench
{
    private const string Analysis = """
        analysis {
          kind = glm, family = binomial
          formula = "disease ~ age + sex + cp + trestbps + chol + fbs + restecg + thalach + exang + oldpeak"
        }
        """;

    /// <summary>Times <c>fedactors start --wait</c> from launch to exit, with four hospitals.</summary>
    public static void StartToResult(BenchReport report) => With(report, rows => rows.GroupBy(row => row.Split(',')[0]), sites =>
    {
        StudyTiming[] runs = [.. Enumerable.Range(0, report.IsQuick ? 2 : 6).Select(_ => Fit(sites, "secagg-plus"))];
        report.Ours("from start to result, 4 nodes, masked: first run", runs[0].Seconds, "s", atMost: 2, note: Note(runs[..1]));
        report.Ours("from start to result, 4 nodes, masked: later runs", Median(runs[1..].Select(run => run.Seconds)), "s", atMost: 2, note: Note(runs[1..]));
    });

    /// <summary>Divides the rows among ten sites. Plain and masked runs alternate, after one warm-up run of each.</summary>
    public static void MaskedRound(BenchReport report) => With(report, rows => rows.Index().GroupBy(row => row.Index % 10, row => row.Item), sites =>
    {
        (StudyTiming Plain, StudyTiming Masked)[] turns =
            [.. Enumerable.Range(0, report.IsQuick ? 2 : 8).Select(_ => (Fit(sites, "none"), Fit(sites, "secagg-plus"))).Skip(1)];
        double plain = Median(turns.SelectMany(turn => turn.Plain.Rounds));
        double masked = Median(turns.SelectMany(turn => turn.Masked.Rounds));
        report.Limit("a plain round of 10 nodes", plain * 1000, "ms", Note([.. turns.Select(turn => turn.Plain)]));
        report.Ours("time of a masked round relative to a plain round", masked / plain, "times", atMost: 1.5, note: Note([.. turns.Select(turn => turn.Masked)]));
        report.Ours("first masked round, including key agreement", Median(turns.Select(turn => turn.Masked.Rounds[0])) * 1000, "ms");
    });

    private static void With(BenchReport report, Func<IEnumerable<string>, IEnumerable<IEnumerable<string>>> divide, Action<StudyCluster> measure)
    {
        if (DatasetLocation.Find("analyses") is not { } folder)
        {
            report.Ours("analyses on a cluster", null, "s", note: "heart.csv is missing from the folder analyses under "
                + "FEDACTORS_DATA");
            return;
        }

        string[] lines = File.ReadAllLines(Path.Combine(folder, "heart.csv"));
        using var sites = new StudyCluster([.. divide(lines.Skip(1)).Select(rows => rows.Prepend(lines[0]))], Analysis, "cell-min = 1");
        measure(sites);
    }

    private static StudyTiming Fit(StudyCluster sites, string encryption) => sites.Run($"{Analysis}\naggregation.encryption = {encryption}");

    private static double Median(IEnumerable<double> values) => values.Order().ToArray() is var sorted ? sorted[sorted.Length / 2] : 0;

    private static string Note(StudyTiming[] runs) =>
        $"the seed node and the nodes use {Median(runs.Select(run => run.ProcessorSeconds)):0.00} s of processor time per run";
}
