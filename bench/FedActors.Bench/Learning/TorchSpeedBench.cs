using System.Diagnostics;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using FedActors.Core.Clients;
using FedActors.Learning.Datasets;

namespace FedActors.Bench.Learning;

/// <summary>
/// Compares the built-in networks with a plain PyTorch loop, in alternation. A task's time includes sending the model both
/// ways. One thread is measured in processor time, and two threads by the clock.
/// </summary>
internal static class TorchSpeedBench
{
    private const int Batch = 32, Passes = 2;

    public static void Cnn(BenchReport report) => Compare(report, "cnn", features: 784, classes: 10, examples: 960, mark: 1.3);

    public static void Resnet(BenchReport report) => Compare(report, "resnet18", 784, 10, examples: 96, mark: 1);

    public static void Lstm(BenchReport report) => Compare(report, "lstm", 80, 97, examples: 320, mark: 1);

    private static void Compare(BenchReport report, string kind, int features, int classes, int examples, double mark)
    {
        var random = new Random(1);
        ExampleSet set = ExampleSet.Classification(
            [.. Enumerable.Range(0, examples * features)
                .Select(_ => kind == "lstm" ? random.Next(classes) : random.NextSingle())],
            features, [.. Enumerable.Range(0, examples).Select(_ => random.Next(classes))], classes);
        foreach (int threads in report.IsQuick ? (int[])[1] : [1, 2])
        {
            using var trainer = new TorchTrainer(examples, $"model.kind = {kind}, trainer.threads = {threads}", set);
            SecondsOf(trainer, threads);
            List<double> ours = [], peers = [];
            (string peer, double? megabytes) = ("PyTorch was not found; set FEDACTORS_PYTHON", null);
            for (int turn = 0; turn < (report.IsQuick ? 1 : 3); turn++)
            {
                ours.AddRange(Enumerable.Range(0, Passes).Select(_ => SecondsOf(trainer, threads)));
                if (RunPeer($"{kind} {features} {classes} {examples} {Batch} {threads} {Passes}") is [var version, .. var seconds,
                    var peak])
                {
                    (peer, megabytes) = ($"PyTorch {version}", double.Parse(peak));
                    peers.AddRange(seconds.Select(double.Parse));
                }
            }

            string what = $"{kind}, {(threads == 1 ? "one thread" : "two threads")}";
            double own = ProcessFacts.Megabytes(trainer.Process, "VmHWM");
            report.Peer(what, examples / Median(peers), "examples/s", peer);
            report.Ours(what, examples / Median(ours), "examples/s");
            if (peers.Count > 0)
            {
                report.Ours($"{what}: speed over PyTorch's", Median(peers) / Median(ours), "times", atLeast: mark);
                report.Ours($"{what}: peak memory over PyTorch's", own / megabytes, "times", atMost: 1,
                    note: $"{own:0} and {megabytes:0} MB");
            }
        }
    }

    private static double SecondsOf(TorchTrainer trainer, int threads)
    {
        long start = Stopwatch.GetTimestamp();
        double processor = trainer.Seconds(1, new LocalTraining { BatchSize = Batch, LearningRate = 0.01 }).Both;
        return threads == 1 ? processor : Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    private static string[]? RunPeer(string arguments) =>
        PythonPeer.Run("import sys; sys.path.append(sys.argv.pop()); import torch_speed",
        [.. arguments.Split(' '), Path.Combine(AppContext.BaseDirectory, "Python")])?.Split(' ');

    private static double? Median(List<double> values) =>
        values.Count == 0 ? null : values.Order().Skip((values.Count - 1) / 2).Take(2 - (values.Count % 2)).Average();
}
