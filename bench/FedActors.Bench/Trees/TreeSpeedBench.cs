using System.Diagnostics;
using FedActors.Analyses.SavedModels.TreeExports;
using FedActors.Analyses.SavedModels.TreeModels;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Trees;

/// <summary>Boosted trees on four sites in one process, compared with XGBoost and LightGBM on the same float64 rows.</summary>
internal static class TreeSpeedBench
{
    public static void OneThread(BenchReport report) => Train(report, threads: 1);

    public static void TwoThreads(BenchReport report) => Train(report, threads: 2);

    /// <summary>Both libraries apply the same model, which XGBoost loads from its export.</summary>
    public static void Predict(BenchReport report)
    {
        (int rows, int trees) = (report.IsQuick ? 100_000 : 1_000_000, 100);
        report.Progress($"training {trees} trees, then predicting {rows:#,0} rows");
        var training = TimedTraining.Run(TreeTable.GenerateSites(report.IsQuick ? 20_000 : 100_000), trees);
        (TreeModel model, TreeTable table) = (training.File.Model, TreeTable.Generate(rows, site: TreeTable.SiteCount));
        double seconds = Enumerable.Range(0, 3).Min(_ =>
        {
            long began = Stopwatch.GetTimestamp();
            training.Predict(table);
            return Stopwatch.GetElapsedTime(began).TotalSeconds;
        });
        using var peer = new TreePeer([table]);
        File.WriteAllBytes(peer["model.json"], XGBoostJson.Write(training.File));
        PeerResult theirs = peer.Run("predict", TreePeer.XGBoost, trees);
        report.Ours($"probabilities from {model.Trees.Count} trees of depth 6, rows in memory, one thread", rows / seconds / 1e6,
            "million rows/s", atLeast: rows / theirs.Seconds / 1e6);
        report.Peer("XGBoost's inplace_predict with the exported model", rows / theirs.Seconds / 1e6, "million rows/s", theirs.Note);
        if (theirs.Seconds is not null)
        {
            report.Ours("largest difference between their probabilities",
                TreeScoreBench.Distance(training.Predict(table), peer.Predictions()) * 1e6, "millionths", atMost: 10);
        }
    }

    private static void Train(BenchReport report, int threads)
    {
        (int rows, int trees) = report.IsQuick ? (100_000, 30) : (1_000_000, 100);
        string what = $"{rows:#,0} x {TreeTable.GeneratedFeatures}, {trees} trees, {(threads == 1 ? "one thread" : "two threads")}";
        TimedTraining Ours(TreeTable[] tables, bool isMasked)
        {
            report.Progress($"training on {tables.Sum(table => table.Rows):#,0} rows{(isMasked ? ", masked" : "")}");
            return TimedTraining.Run(tables, trees, threads, isMasked);
        }

        // The first training also compiles the code.
        double tenth = Enumerable.Range(0, 3 - threads).Min(_ => Ours(TreeTable.GenerateSites(rows / 10), isMasked: true).Seconds);
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        TreeTable[] sites = TreeTable.GenerateSites(rows);
        double before = ProcessFacts.Megabytes(Environment.ProcessId, "VmRSS");
        TimedTraining masked = Ours(sites, isMasked: true);
        double peak = ProcessFacts.Megabytes(Environment.ProcessId, "VmHWM");
        report.Ours($"{what}, masked", masked.Seconds, "s", note: $"{masked.ProcessorSeconds:0.0} s of processor time");
        TimedTraining plain = Ours(sites, isMasked: false);
        report.Ours("the same, unmasked", plain.Seconds, "s", note: $"{plain.ProcessorSeconds:0.0} s of processor time");
        report.Ours("masked over unmasked", masked.Seconds / plain.Seconds, "times", atMost: 1.5);

        // The aggregator has a thread of its own, so the comparison for one thread uses the processor time of all threads.
        PeerResult xgboost = ComparePeers(report, sites, trees, threads, threads == 1 ? masked.ProcessorSeconds : masked.Seconds);
        if (threads == 1)
        {
            report.Ours("time over that for a tenth of the rows", masked.Seconds / tenth, "times", atMost: 11);
            report.Ours("peak memory of the process", peak, "MB", atMost: xgboost.PeakMegabytes, note: $"{before:0} MB before training");
            report.Peer("peak memory of XGBoost's process", xgboost.PeakMegabytes, "MB",
                xgboost.MegabytesBefore is { } loaded ? $"{loaded:0} MB before training" : xgboost.Note);
        }
    }

    /// <summary>Returns XGBoost's result.</summary>
    private static PeerResult ComparePeers(BenchReport report, TreeTable[] sites, int trees, int threads, double seconds)
    {
        using var peer = new TreePeer(sites);
        PeerResult[] results = [.. TreePeer.Libraries.Select(library =>
        {
            report.Progress($"training with {library}");
            PeerResult result = peer.Run("train", library, trees, threads);
            report.Peer($"{library} on the pooled rows", result.Seconds, "s", result.Note);
            return result;
        })];
        if (results.Min(result => result.Seconds) is { } faster)
        {
            report.Ours("masked, as a share of the faster peer's time", seconds / faster, "", atMost: 0.8);
        }

        return results[0];
    }
}
