using System.Diagnostics;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using FedActors.Bench.Quality;
using Shared;

namespace FedActors.Bench.Costs;

/// <summary>
/// Measures <c>up</c> with <c>--model auto</c>, including the sites' own models, beside a pooled program and another clone. A
/// proxy counts what the nodes send. The marks are those over commit 5593db6d.
/// </summary>
internal static class AutoCostBench
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    public static void Narrow(BenchReport report) => Compare(report, new(20_000, 10), ratioMax: 3);

    public static void Wide(BenchReport report) => Compare(report, new(3000, 300), ratioMax: 4);

    public static void Classes(BenchReport report) => Compare(report, new(2000, 20, Classes: 20), ratioMax: 3.5);

    public static void Million(BenchReport report) => Compare(report, new(1_000_000, 30), ratioMax: 1.5);

    private static void Compare(BenchReport report, ScaledTable table, double ratioMax)
    {
        if (ScaledTable.CanRun(report))
        {
            AutoLimitsBench.InFolder(folder => Compare(report, table, ratioMax, folder));
        }
    }

    private static Figures Compare(BenchReport report, ScaledTable table, double ratioMax, string folder)
    {
        table.Write(folder);
        Figures own = Measure(table, folder);
        (double seconds, double loss) = table.TrainPooled(folder);
        report.Ours($"{table}: time over the pooled program", own.Seconds / seconds, "times", atMost: ratioMax,
            note: $"{own}; pooled {seconds:0.0} s, log loss {loss:0.0000}");
        Programs.OtherClone = Environment.GetEnvironmentVariable(Benchmark.BaselineVariable);
        if (Programs.OtherClone is null)
        {
            report.Peer("another clone", null, "s", "--beside names its folder");
            return own;
        }

        Figures other = Measure(table, folder);
        report.Ours("bytes over the other clone", own.SentMegabytes / other.SentMegabytes, "times", note: $"{other}");
        report.Ours("time over it", own.Seconds / other.Seconds, "times");
        report.Ours("largest process over it", own.PeakMegabytes / other.PeakMegabytes, "times", atMost: 1);
        report.Ours("log loss over it", own.Loss / other.Loss, "times", atMost: 1.01);
        return own;
    }

    private static Figures Measure(ScaledTable table, string folder)
    {
        int port = FreePorts.Take();
        string study = table.Initialise(folder, port), kits = Path.Combine(study, "kits");
        var line = new DelayLine(port, TimeSpan.Zero);
        try
        {
            string address = $"\"https://127.0.0.1:{line.Port}\"";
            File.AppendAllText(
                Path.Combine(kits, "seed-1", "seed.conf"), $"seed-node {{ seeds = [{address}], advertise = {address} }}");
            for (int site = 0; site < table.Sites; site++)
            {
                File.AppendAllText(Path.Combine(kits, $"s{site}", "node.conf"), $"node.seeds = [{address}]");
            }

            (long began, double peak) = (Stopwatch.GetTimestamp(), 0);
            Task up = Task.Run(() => Programs.Execute(["up", study, "--no-browser", "--exit-when-run-ends"]));
            string[] processes = [study, Path.Combine(kits, "seed-1"), Path.Combine(kits, "s0")];
            while (!up.Wait(PollInterval))
            {
                peak = Math.Max(peak, processes.Max(ProcessFacts.FindLargestPeak));
            }

            double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds, sent = line.Sent / 1e6 / table.Sites;
            string model = Path.Combine(study, "results", "study", "model.safetensors");
            return new(seconds, sent, peak, ScaledTable.Score(folder, model));
        }
        finally
        {
            line.DisposeAsync().AsTask().GetAwaiter().GetResult();
            Directory.Delete(study, recursive: true);
        }
    }

    private sealed record Figures(double Seconds, double SentMegabytes, double PeakMegabytes, double Loss)
    {
        public override string ToString() => $"{Seconds:0.0} s, {SentMegabytes:0.0} MB sent by a site, "
            + $"largest process {PeakMegabytes:0} MB, log loss {Loss:0.0000}";
    }
}
