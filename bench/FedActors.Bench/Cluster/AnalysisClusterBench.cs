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

    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(50);

    /// <summary>Times <c>fedactors start --wait</c> from launch to exit, with four hospitals.</summary>
    public static void StartToResult(BenchReport report)
    {
        if (Series(report) is not [var first, .. var later])
        {
            return;
        }

        static double Seconds(StudyTiming[] runs) => Median(runs.Select(run => run.Seconds));
        report.Ours("from start to result, 4 nodes, masked: first run", first.Seconds, "s", note: Note([first]));
        report.Ours("from start to result, 4 nodes, masked: later runs", Seconds(later), "s", note: Note(later));
        if (report.IsQuick)
        {
            return;
        }

        double distant = Seconds(Series(report, RoundTrip / 2)[1..]);
        report.Ours("the same with round trips of 50 ms", distant, "s");
        report.Ours(
            "round trips beyond the method's", ((distant - Seconds(later)) / RoundTrip.TotalSeconds) - first.RoundCount, "",
            atMost: 4, note: $"the method has {first.RoundCount} rounds; the added time is divided by 50 ms");
        Programs.OtherClone = Environment.GetEnvironmentVariable(Benchmark.BaselineVariable);
        double? earlier = Programs.OtherClone is null ? null : Seconds(Series(report)[1..]);
        Programs.OtherClone = null;
        report.Peer("later runs of an earlier release", earlier, "s", "FEDACTORS_BASELINE names its built clone");
        if (earlier is not null)
        {
            report.Ours("later runs, over the earlier release", Seconds(later) / earlier, "times", atMost: 1 / 3.0);
        }
    }

    private static StudyTiming[] Series(BenchReport report, TimeSpan oneWay = default)
    {
        StudyTiming[] runs = [];
        With(report, rows => rows.GroupBy(row => row.Split(',')[0]),
            sites => runs = [.. Enumerable.Range(0, report.IsQuick ? 2 : 8).Select(_ => Fit(sites, "secagg-plus"))], oneWay);
        return runs;
    }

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

    private static void With(BenchReport report, Func<IEnumerable<string>, IEnumerable<IEnumerable<string>>> divide,
        Action<StudyCluster> measure, TimeSpan oneWay = default)
    {
        if (DatasetLocation.Find("analyses") is not { } folder)
        {
            report.Skip("analyses on a cluster", "heart.csv is missing from the folder analyses under "
                + "FEDACTORS_DATA");
            return;
        }

        string[] lines = File.ReadAllLines(Path.Combine(folder, "heart.csv"));
        using var sites =
            new StudyCluster([.. divide(lines.Skip(1)).Select(rows => rows.Prepend(lines[0]))], Analysis, "cell-min = 1", oneWay);
        measure(sites);
    }

    private static StudyTiming Fit(StudyCluster sites, string encryption) => sites.Run($"{Analysis}\naggregation.encryption = {encryption}");

    private static double Median(IEnumerable<double> values) => values.Order().ToArray() is var sorted ? sorted[sorted.Length / 2] : 0;

    private static string Note(StudyTiming[] runs) =>
        $"the seed node and the nodes use {Median(runs.Select(run => run.ProcessorSeconds)):0.00} s of processor time per run";
}
