using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using FedActors.Data.Published;

namespace FedActors.Bench.Trees;

/// <summary>
/// Boosted trees on the Adult table, with a seed node and four node processes over TLS. The time runs from the first round to the
/// last. As for XGBoost, it includes binning and excludes starting the processes and reading the files.
/// </summary>
internal static class TreeClusterBench
{
    private const string Header = "age,workclass,fnlwgt,education,education_years,marital_status,occupation,relationship,race,sex,"
        + "capital_gain,capital_loss,hours_per_week,country,income";

    private const string Policy = "permissions = [unmasked-histograms]";
    private const int Depth = 6;

    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(50);

    public static void Run(BenchReport report)
    {
        if (DatasetLocation.Find("tables") is not { } folder || !File.Exists(Path.Combine(folder, "adult.data")))
        {
            report.Ours("Adult on a cluster", null, "s", note: "skipped: there is no tables/adult.data under FEDACTORS_DATA");
            return;
        }

        string[][] rows = [.. File.ReadLines(Path.Combine(folder, "adult.data")).Where(line => line.Length > 0)
            .Select(line => line.Replace("?", "").Split(',', StringSplitOptions.TrimEntries))];
        rows = rows[(rows.Length % TreeTable.SiteCount)..];
        IEnumerable<string>[] tables =
            [.. rows.Chunk(rows.Length / TreeTable.SiteCount).Select(site => site.Select(row => string.Join(',', row)).Prepend(Header))];
        int trees = report.IsQuick ? 10 : 100;
        StudyTiming masked = Nearby(report, tables, trees);
        ComparePeer(report, rows, trees, masked.RoundSeconds);
        if (report.IsQuick)
        {
            report.Progress("--quick omits the run with 50 ms round trips");
            return;
        }

        Distant(report, tables, trees, masked);
    }

    private static string Settings(int trees, string encryption = "secagg-plus") => $$"""
        model { kind = trees, trees { count = {{trees}}, depth = {{Depth}}, learning-rate = 0.1 } }
        data { label = income, test-share = 0 }
        aggregation.encryption = {{encryption}}
        """;

    private static StudyTiming Nearby(BenchReport report, IEnumerable<string>[] tables, int trees)
    {
        report.Progress("starting a seed node and four nodes");
        using var cluster = new StudyCluster(tables, Settings(trees), Policy);
        StudyTiming Train(string encryption)
        {
            report.Progress($"training {trees} trees, encryption = {encryption}");
            return cluster.Run(Settings(trees, encryption));
        }

        StudyTiming first = Train("secagg-plus"), plain = Train("none"), masked = Train("secagg-plus");
        static string Note(StudyTiming run) =>
            $"{run.RoundCount} rounds, {run.ProcessorSeconds:0.0} s of processor time; start --wait took {run.Seconds:0.0} s";
        report.Ours($"Adult, {trees} trees, four nodes, masked: first run", first.RoundSeconds, "s", note: Note(first));
        report.Ours("the same, a later run", masked.RoundSeconds, "s", note: Note(masked));
        report.Ours("the same, unmasked", plain.RoundSeconds, "s", note: Note(plain));
        report.Ours("masked over unmasked", masked.RoundSeconds / plain.RoundSeconds, "times", atMost: 1.5);
        return masked;
    }

    private static void ComparePeer(BenchReport report, string[][] rows, int trees, double seconds)
    {
        report.Progress("training with four XGBoost workers");
        string[] names = Header.Split(',');
        using var peer = new TreePeer([TreeTable.Parse(names, rows, [.. Enumerable.Range(0, names.Length)], isRegression: false)]);
        PeerResult workers = peer.Run("collective", TreePeer.XGBoost, trees);
        report.Peer("four XGBoost workers on its plain collective", workers.Seconds, "s", workers.Note);
        if (workers.Seconds is { } theirs)
        {
            report.Ours("masked, over XGBoost's time", seconds / theirs, "times", atMost: 2);
        }
    }

    private static void Distant(BenchReport report, IEnumerable<string>[] tables, int trees, StudyTiming nearby)
    {
        report.Progress($"training {trees} trees with round trips of {RoundTrip.TotalMilliseconds} ms");
        using var cluster = new StudyCluster(tables, Settings(trees), Policy, RoundTrip / 2);
        StudyTiming far = cluster.Run(Settings(trees));
        report.Ours($"masked, with round trips of {RoundTrip.TotalMilliseconds} ms: first run", far.RoundSeconds, "s");
        report.Ours("round trips a round beyond the time without delay",
            (far.RoundSeconds - nearby.RoundSeconds) / RoundTrip.TotalSeconds / far.RoundCount, "", atMost: 1.5,
            note: $"{far.RoundCount} rounds for {trees * Depth} levels and the bin edges");
    }
}
