using System.Diagnostics;
using System.Globalization;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using Sdcb.SimdCodecs.Png;

namespace FedActors.Bench.Learning;

/// <summary>Measures the memory of a node and its trainer for a large folder of images, and for a tiny one.</summary>
internal static class ImageMemoryBench
{
    private const int Side = 224, Drawings = 200, Rounds = 2;

    // The layers are arguments of the trainer process, and this one identifies it.
    private const string Pooling = "pool 14";

    private static readonly TimeSpan RoundMax = TimeSpan.FromMinutes(20);

    // Early pooling makes the network quick, so that the run is mostly reading. Automatic training also scores validation rows.
    private static readonly string[] Network =
    [
        $$"""model { kind = cnn, layers = ["{{Pooling}}", "conv 8 3x3", "pool 2"] }""",
        "training { batch-size = 32, steps-max = 50 }", "run.deadline = 1 h", "data.source = declared",
    ];

    public static void Run(BenchReport report)
    {
        int images = report.IsQuick ? 2000 : 50_000;
        Peaks few = Measure(images: 64), many = Measure(images);
        report.Limit("node and trainer with 64 images: peak memory", few.Node + few.Trainer, "MB", few.Describe());
        report.Ours(
            $"node and trainer with {images} images: peak memory", many.Node + many.Trainer, "MB", note: many.Describe());
        report.Ours("the memory beyond that of 64 images", many.Node + many.Trainer - few.Node - few.Trainer, "MB", atMost: 1500);
        report.Ours($"from the node's start to the end of round {Rounds}", many.Seconds, "s");
    }

    private static Peaks Measure(int images)
    {
        using var cluster = new BenchCluster();
        string folder = Path.Combine(cluster.Path, "images");
        Draw(folder, images);
        var plan = new SeedPlan
        {
            Cohort = 1, DrawsUpdates = false, Settings = [.. Network, "run { examples-max = 100000, update-value-max = 100 }"],
        };
        using SeedProcess seed = SeedProcess.Start("seed-1", cluster.Configure(plan));
        long began = Stopwatch.GetTimestamp();
        using SeedProcess node = SeedProcess.LaunchNode("node", cluster.Write("node.conf", $$"""
            node { kit = "{{cluster.Kits(1)[0]}}", seeds = ["{{seed.Address}}"], state = state, log.format = json }
            node.policy.permissions = [unmasked-updates]
            {{Network[0]}}
            data { source = pictures, centres = 1, pictures.directory = "{{folder}}" }
            """));
        int seen = 0;
        seed.Await("round", RoundMax, _ => ++seen >= Rounds);
        double trainer = ProcessFacts.FindLargestPeak(Pooling);
        return trainer > 0 ? new(ProcessFacts.Megabytes(node.Id, "VmHWM"), trainer, Stopwatch.GetElapsedTime(began).TotalSeconds)
            : throw new InvalidOperationException("The node's trainer process was not found.");
    }

    /// <summary>Repeats a few small drawings in colour. The node decodes each file, whatever the others contain.</summary>
    private static void Draw(string folder, int images)
    {
        byte[][] drawings = [.. Enumerable.Range(0, Drawings).Select(number => PngWriter.EncodeRgb8(
            [.. Enumerable.Range(0, 3 * Side * Side).Select(at => (byte)((at % 16) + (number / 2) + (number % 2 * 120)))],
            Side, Side, new PngWriteOptions()))];
        for (int image = 0; image < images; image++)
        {
            string shade = Directory.CreateDirectory(Path.Combine(folder, image % 2 == 0 ? "dark" : "light")).FullName;
            File.WriteAllBytes(Path.Combine(shade, $"{image}.png"), drawings[image % Drawings]);
        }
    }

    private sealed record Peaks(double Node, double Trainer, double Seconds)
    {
        public string Describe() => string.Create(CultureInfo.InvariantCulture, $"node {Node:0} MB, trainer {Trainer:0} MB");
    }
}
