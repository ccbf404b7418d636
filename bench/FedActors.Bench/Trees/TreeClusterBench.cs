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
            report.Skip("Adult on a cluster", "there is no tables/adult.data under FEDACTORS_DATA");
            return;
        }

        string[][] rows = [.. File.ReadLines(Path.Combine(folder, "adult.data")).Where(line => line.Length > 0)
            .Select(line => line.Replace("?", "").Split(',', StringSplitOptions.TrimEntries))];
        rows = rows[(rows.Length % TreeTable.SiteCount)..];
        IEnumerable<string>[] tables =
            [.. rows.Chunk(rows.Length / TreeTable.SiteCount).Select(site => site.Select(row => string.Join(',', row)).Prepend(Header))];
        int trees = report.IsQuick ? 10 : 100;
        string[] names = Header.Split(',');
        TreeTable pooled = TreeTable.Parse(names, rows, [.. Enumerable.Range(0, names.Length)], isRegression: false);
        StudyTiming masked = Nearby(report, tables, pooled, trees);
        if (report.IsQuick)
        {
            report.Progress("--quick omits the run with 50 ms round trips");
            return;
        }

        Distant(report, tables, trees, masked);
    }

    /// <summary>Trains on generated rows with 28 features.</summary>
    public static void Million(BenchReport report)
    {
        (int rows, int trees) = report.IsQuick ? (40_000, 10) : (1_000_000, 100);
        TreeTable[] sites = TreeTable.GenerateSites(rows);
        static IEnumerable<string> Lines(TreeTable site) => Enumerable.Range(0, site.Rows)
            .Select(row => string.Join(',', site.Values.Select(column => (float)column[row])))
            .Prepend(string.Join(',', site.Columns[..^1].Select(column => column.Name).Append("income")));
        using var cluster = new StudyCluster([.. sites.Select(Lines)], Settings(trees), Policy);
        StudyTiming first = cluster.Run(Settings(trees));
        report.Ours($"{rows:#,0} rows, {trees} trees, four nodes, masked: first run", first.RoundSeconds, "s");
        ComparePeer(report, cluster, sites, trees, atMost: 0.9);
    }

    private static string Settings(int trees, string encryption = "secagg-plus") => $$"""
        model { kind = trees, trees { count = {{trees}}, depth = {{Depth}}, learning-rate = 0.1 } }
        data { label = income, test-share = 0 }
        aggregation.encryption = {{encryption}}
        """;

    private static StudyTiming Nearby(BenchReport report, IEnumerable<string>[] tables, TreeTable pooled, int trees)
    {
        report.Progress("starting a seed node and four nodes");
        using var cluster = new StudyCluster(tables, Settings(trees), Policy);
        StudyTiming Train(string encryption)
        {
            report.Progress($"training {trees} trees, encryption = {encryption}");
            return cluster.Run(Settings(trees, encryption));
        }

        StudyTiming first = Train("secagg-plus"), second = Train("secagg-plus");
        report.Ours($"Adult, {trees} trees, four nodes, masked: first run", first.RoundSeconds, "s", note: Note(first));
        report.Ours("the same, second run", second.RoundSeconds, "s", note: Note(second));
        StudyTiming masked = ComparePeer(report, cluster, [pooled], trees, atMost: 1), plain = Train("none");
        report.Ours("the first run over the later run", first.RoundSeconds / masked.RoundSeconds, "times", atMost: 1.2);
        report.Ours("the same, unmasked", plain.RoundSeconds, "s", note: Note(plain));
        report.Ours("masked over unmasked", masked.RoundSeconds / plain.RoundSeconds, "times", atMost: 1.5);
        return masked;
    }

    private static string Note(StudyTiming run) =>
        $"{run.RoundCount} rounds, {run.ProcessorSeconds:0.0} s of processor time; start --wait took {run.Seconds:0.0} s";

    /// <summary>Alternates three runs with the peer's, because the machine's speed drifts. Returns the median run.</summary>
    private static StudyTiming ComparePeer(BenchReport report, StudyCluster cluster, TreeTable[] sites, int trees, double atMost)
    {
        report.Progress("training in turn with four XGBoost workers");
        using var peer = new TreePeer(sites);
        (StudyTiming Ours, PeerResult Theirs)[] turns = [.. Enumerable.Range(0, report.IsQuick ? 1 : 3)
            .Select(_ => (cluster.Run(Settings(trees)), peer.Run("collective", TreePeer.XGBoost, trees)))];
        StudyTiming later = turns.Select(turn => turn.Ours).OrderBy(run => run.RoundSeconds).ElementAt(turns.Length / 2);
        PeerResult workers = turns.Select(turn => turn.Theirs).OrderBy(run => run.Seconds).ElementAt(turns.Length / 2);
        report.Ours("the same, a later run", later.RoundSeconds, "s", note: Note(later));
        report.Peer("four XGBoost workers on its plain collective", workers.Seconds, "s", workers.Note);
        if (workers.Seconds is { } theirs)
        {
            report.Ours("masked, over XGBoost's time", later.RoundSeconds / theirs, "times", atMost: atMost,
                note: string.Join(", ", turns.Select(turn => $"{turn.Ours.RoundSeconds / turn.Theirs.Seconds:0.00}")));
        }

        return later;
    }

    private static void Distant(BenchReport report, IEnumerable<string>[] tables, int trees, StudyTiming nearby)
    {
        report.Progress($"training {trees} trees with round trips of {RoundTrip.TotalMilliseconds} ms");
        using var cluster = new StudyCluster(tables, Settings(trees), Policy, RoundTrip / 2);
        StudyTiming far = cluster.Run(Settings(trees));
        report.Ours($"masked, with round trips of {RoundTrip.TotalMilliseconds} ms: first run", far.RoundSeconds, "s");
        report.Ours("round trips a level beyond the time without delay",
            (far.RoundSeconds - nearby.RoundSeconds) / RoundTrip.TotalSeconds / (trees * Depth), "", atMost: 1.5,
            note: $"{far.RoundCount} rounds for {trees * Depth} levels and the bin edges");
    }
}
