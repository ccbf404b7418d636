using System.Diagnostics;
using System.Text.Json;
using FedActors.Bench.Harness;
using FedActors.Bench.Python;
using FedActors.Bench.Rounds;
using FedActors.Data.Published;
using Shared;

namespace FedActors.Bench.Cluster;

/// <summary>Rounds of real processes with recorded updates of ResNet-18, on limited links and on loopback.</summary>
internal static class LinksBench
{
    private const int Sites = 4, Recorded = 10, Pairs = 7;
    private const double BytesPerSecond = 50e6 / 8;
    private const string Masks = "aggregation.encryption = secagg-plus\n", Automatic = "compression.automatic = true\n";

    private static readonly string Recording =
        Path.Combine(Path.GetDirectoryName(Repository.Find("FedActors.sln"))!, "artifacts", "resnet-updates");

    public static void Masked(BenchReport report)
    {
        if (!HasRecording(report))
        {
            return;
        }

        (double seconds, double bytes, _) = Round(Automatic, isLimited: true, Recorded - 1, isMasked: true);
        report.Ours("a masked round at 50 Mbit/s and 50 ms", seconds, "s", note: $"{bytes / 1e6:0.0} MB for each site");
        report.Ours("over the time of its bytes on the wire", seconds * BytesPerSecond / bytes, "times", atMost: 1.2);
        if (!report.IsQuick)
        {
            Programs.OtherClone = Environment.GetEnvironmentVariable(Benchmark.BaselineVariable);
            (double wide, _, _) = Round("training.clip-norm = 10", isLimited: true, rounds: 2, isMasked: true);
            report.Peer("32-bit masks and whole models", wide, "s", Programs.OtherClone is null ? "this clone" : "another clone");
            report.Ours("over 32-bit masks and whole models", seconds / wide, "times", atMost: 0.25);
        }
    }

    public static void Loopback(BenchReport report)
    {
        if (HasRecording(report))
        {
            // The first run reads the recording from disk, so its time does not count.
            string? exact = Round("", isLimited: false, Recorded - 1).Model;
            int compressed = 0;
            List<(double Ratio, double None)> pairs = [];
            for (int pair = 0; pair < Pairs; pair++)
            {
                bool isAutomaticFirst = pair % 2 == 0;
                double first = Seconds(isAutomaticFirst ? Automatic : ""), second = Seconds(isAutomaticFirst ? "" : Automatic);
                pairs.Add(isAutomaticFirst ? (first / second, second) : (second / first, first));
            }

            pairs.Sort();
            report.Ours("automatic compression on loopback, over none", pairs[Pairs / 2].Ratio, "times", atMost: 1.05,
                note: $"median of {Pairs} pairs, {pairs[0].Ratio:0.00} to {pairs[^1].Ratio:0.00}");
            report.Limit("an uncompressed round on loopback", pairs.Average(pair => pair.None), "s");
            report.Ours("runs whose model differs from the uncompressed one", compressed, "runs", atMost: 0);

            double Seconds(string settings)
            {
                (double seconds, _, string? model) = Round(settings, isLimited: false, Recorded - 1);
                compressed += model == exact ? 0 : 1;
                return seconds;
            }
        }
    }

    public static void Memory(BenchReport report)
    {
        double few = SeedMegabytes(Sites), many = SeedMegabytes(10 * Sites);
        report.Ours("the seed node's peak memory for ten times the sites", many / few, "times", atMost: 1.2);
        report.Limit($"its peak memory for {Sites} masked sites", few, "MB");
    }

    /// <summary>Forty trainers would not fit on one machine, so these sites send constant updates of the same size.</summary>
    private static double SeedMegabytes(int sites)
    {
        using var cluster = new BenchCluster();
        var plan = new SeedPlan { Parameters = 11_200_000, Cohort = sites, Settings = [Masks, "compression.download = int4"] };
        using SeedProcess seed = SeedProcess.Start("seed-1", cluster.Configure(plan));
        var fleet = new LoadFleet(new LoadPlan { Kits = cluster.Kits(sites), Seeds = [seed.Address] });
        try
        {
            fleet.Connect(TimeSpan.FromMinutes(1));
            seed.Await("round", TimeSpan.FromMinutes(8), said => said.Word("round") == "4");
            return fleet.Rounds.Others == 0 ? ProcessFacts.Megabytes(seed.Id, "VmHWM")
                : throw new InvalidOperationException($"An update was not counted: {fleet.Rounds.LastOther}");
        }
        finally
        {
            fleet.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }

    /// <summary>Records the updates on the first call, which takes about two minutes and 1.8 GB.</summary>
    private static bool HasRecording(BenchReport report)
    {
        if (Directory.Exists(Recording))
        {
            return true;
        }

        if (DatasetLocation.Find("fashion-mnist") is not { } data)
        {
            report.Peer("ResNet-18", null, "s", "fashion-mnist was not found: set FEDACTORS_DATA");
            return false;
        }

        using var recorder = new ScriptFederation("record_updates.py", "{}");
        string unfinished = Directory.CreateDirectory($"{Recording}.part").FullName;
        recorder.Run(ScriptFederation.Python, "train.py", Path.GetFullPath(data), unfinished, $"{Sites}", $"{Recorded}");
        Directory.Move(unfinished, Recording);
        return true;
    }

    /// <summary>Returns the mean time of the rounds after the first, a site's mean bytes in them, and the last digest.</summary>
    private static (double Seconds, double Bytes, string? Model) Round(
        string settings, bool isLimited, int rounds, bool isMasked = false)
    {
        int port = FreePorts.Take();
        var line = new DelayLine(port, TimeSpan.FromMilliseconds(25), BytesPerSecond);
        string address = $"https://127.0.0.1:{(isLimited ? line.Port : port)}";
        try
        {
            string recording = JsonSerializer.Serialize(new { folder = Recording, sites = Sites });
            using var federation = new ScriptFederation("replay_updates.py", recording)
            {
                Sites = Sites, Address = address, IsMasked = isMasked,
                Settings = $"seed-node {{ listen = \"127.0.0.1:{port}\", advertise = \"{address}\" }}\n{settings}",
            };
            federation.Start(rounds + 1);
            (SeedLine Line, long Bytes)[] ends =
                [.. Enumerable.Range(1, rounds + 1).Select(round => (federation.AwaitRound(round), line.Delivered))];
            return (Stopwatch.GetElapsedTime(ends[0].Line.At, ends[^1].Line.At).TotalSeconds / rounds,
                (double)(ends[^1].Bytes - ends[0].Bytes) / rounds / Sites, ends[^1].Line.Word("model"));
        }
        finally
        {
            line.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }
}
