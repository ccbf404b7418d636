using System.Diagnostics;
using FedActors.Bench.Harness;
using FedActors.Bench.Quality;
using Shared;

namespace FedActors.Bench.Cluster;

/// <summary>
/// Runs <c>init --model auto</c> on five node processes, behind delayed links and on loopback. The marks compare it with a clone
/// that sends one query for each level of a tree. Times run from the first round to the last.
/// </summary>
internal static class LinkContestBench
{
    private const double BytesPerSecond = 20e6 / 8;

    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(80), Patience = TimeSpan.FromMinutes(10);

    private static readonly QualityTask Bank = new("bank", 7500, 5, "tables/bank-full.csv") { Division = "features" };

    public static void Run(BenchReport report)
    {
        using QualityPeer? peer = QualityPeer.Start(report, "sklearn");
        if (peer is null || !QualityBench.Choose(report, [Bank]).Any())
        {
            return;
        }

        string folder = peer.Write(Bank, seed: 1);
        Figures far = Train(peer, folder, clone: null, isDistant: true);
        report.Ours("at 80 ms and 20 Mbit/s", far.Seconds, "s", note: $"{far}");
        if (Environment.GetEnvironmentVariable(Benchmark.BaselineVariable) is not { } other)
        {
            report.Peer("another clone", null, "s", "--beside names its folder");
            return;
        }

        Figures earlier = Train(peer, folder, other, isDistant: true);
        report.Peer("another clone", earlier.Seconds, "s", $"{earlier}");
        report.Ours("queries over the other clone's", (double)far.Queries / earlier.Queries, "times", atMost: 0.25);
        report.Ours("bytes over the other clone's", far.Megabytes / earlier.Megabytes, "times", atMost: 0.4);
        report.Ours("time over the other clone's", far.Seconds / earlier.Seconds, "times", atMost: 0.35);
        report.Ours("log loss over the other clone's", far.Loss / earlier.Loss, "times", atMost: 1.01);
        double limit = earlier.TreeQueries * RoundTrip.TotalSeconds;
        report.Limit("one round trip for each level of its trees", limit, "s");
        report.Ours("the trees' time over that", far.TreeSeconds / limit, "times", atMost: 0.5);

        double near = Train(peer, folder, clone: null, isDistant: false).Seconds;
        double nearEarlier = Train(peer, folder, other, isDistant: false).Seconds;
        report.Ours("on loopback: time over the other clone's", near / nearEarlier, "times", atMost: 1,
            note: $"{near:0.0} s beside {nearEarlier:0.0} s");
    }

    private static Figures Train(QualityPeer peer, string folder, string? clone, bool isDistant)
    {
        Programs.OtherClone = clone;
        string study = Path.Combine(folder, "study");
        string Kit(string holder, string file = "") => Path.Combine(study, "kits", holder, file);
        int port = FreePorts.Take();
        Programs.Execute([.. Bank.InitArguments(folder, "auto", study), "--port", $"{port}"]);
        var line = new DelayLine(port, RoundTrip / 2, BytesPerSecond);
        string address = $"\"https://127.0.0.1:{(isDistant ? line.Port : port)}\"";
        string common = $"seeds = [{address}], log.format = json";
        List<SeedProcess> all = [];
        try
        {
            File.AppendAllText(Kit("seed-1", "seed.conf"), $"seed-node {{ {common}, advertise = {address}, log.level = debug }}");
            all.Add(SeedProcess.Start("seed-1", Kit("seed-1", "seed.conf")));
            foreach (string file in Enumerable.Range(0, Bank.Sites).Select(site => Kit($"s{site}", "node.conf")))
            {
                File.AppendAllText(file, $"node {{ {common} }}\nthreads = 1");
                all.Add(SeedProcess.LaunchNode(file, file));
            }

            all[0].Await("run-ended", Patience);
            double megabytes = line.Delivered / 1e6 / Bank.Sites;
            return new Figures(all[0].Lines("round"), megabytes, peer.Score(Predict(Kit("operator"), folder), new { }).Ours);
        }
        finally
        {
            all.Reverse();
            all.ForEach(process => process.Dispose());
            line.DisposeAsync().AsTask().GetAwaiter().GetResult();
            Directory.Delete(study, recursive: true);
        }
    }

    private static string Predict(string kit, string folder)
    {
        string model = Path.Combine(kit, "model.safetensors"), predictions = Path.Combine(kit, "predictions.csv");
        Programs.Execute(["model", "export", "--run", "study", "--kit", kit, "--to", model]);
        Programs.Execute(["predict", "--model", model, "--data", Path.Combine(folder, "fresh.csv"), "--to", predictions]);
        return predictions;
    }

    /// <param name="Megabytes">What one site has sent and received.</param>
    private sealed record Figures(IReadOnlyList<SeedLine> Rounds, double Megabytes, double Loss)
    {
        public double Seconds => ReadSeconds(Rounds[0]) + Stopwatch.GetElapsedTime(Rounds[0].At, Rounds[^1].At).TotalSeconds;

        public int Queries => Rounds.Sum(CountQueries);

        public double TreeSeconds => OfTrees.Sum(ReadSeconds);

        public int TreeQueries => OfTrees.Sum(CountQueries);

        // The log of an earlier release has no other sign of a round's stage.
        private IEnumerable<SeedLine> OfTrees =>
            Rounds.Where(round => round.Word("purpose")!.Contains(": tree ", StringComparison.Ordinal));

        public override string ToString() => $"{Queries} queries, {TreeQueries} of them in {TreeSeconds:0.0} s for trees; "
            + $"{Megabytes:0.0} MB a site; log loss {Loss:0.0000}";

        private static double ReadSeconds(SeedLine round) => round.Fields.GetProperty("seconds").GetDouble();

        private static int CountQueries(SeedLine round) => round.Fields.GetProperty("queries").GetInt32();
    }
}
