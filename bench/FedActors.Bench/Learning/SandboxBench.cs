using System.Diagnostics;
using FedActors.Bench.Harness;
using FedActors.Core.Clients;
using FedActors.Federation.Programs;

namespace FedActors.Bench.Learning;

/// <summary>
/// Compares the same tasks with and without the sandbox, by the clock and in alternation. A row is the median of the ratios of
/// neighbouring tasks.
/// </summary>
internal static class SandboxBench
{
    private const string Confined = "trainer.sandbox.installed-code = true";

    public static void Python(BenchReport report)
    {
        const string What = "PyTorch CNN with two DataLoader workers";
        if (PythonPeer.Run("import importlib.util, sys; assert importlib.util.find_spec('torch'); print(sys.executable)")
            is not { } python)
        {
            report.Peer(What, null, "times", "PyTorch was not found; set FEDACTORS_PYTHON");
            return;
        }

        string script = Path.Combine(AppContext.BaseDirectory, "Python", "loader_training.py");
        Compare(report, What, seconds: 30,
            $"data.source = none, model {{ kind = python, script = \"{script}\" }}, trainer.python = \"{python}\"");
    }

    public static void TorchSharp(BenchReport report) => Compare(report, "TorchSharp perceptron", seconds: 8,
        "data.blobs { features = 784, classes = 10 }, model { kind = module, class = Small, assembly = "
        + $"\"{OwnPrograms.BuildOutputOf("My.Networks")}/My.Networks.dll\" }}");

    private static void Compare(BenchReport report, string what, int seconds, string settings)
    {
        const int Examples = 6000;
        using TorchTrainer free = new(Examples, settings), confined = new(Examples, $"{settings}, {Confined}");
        TorchTrainer[] trainers = [free, confined];
        var local = new LocalTraining { BatchSize = 32, LearningRate = 0.01 };
        Array.ForEach(trainers, trainer => trainer.Train(local));
        List<double> ratios = [];
        int different = 0;
        for (var all = Stopwatch.StartNew(); all.Elapsed.TotalSeconds < (report.IsQuick ? 2 : seconds);)
        {
            (double[] times, float[][] updates) = (new double[2], new float[2][]);
            foreach (int side in new[] { ratios.Count % 2, 1 - (ratios.Count % 2) })
            {
                long began = Stopwatch.GetTimestamp();
                updates[side] = trainers[side].Train(local);
                times[side] = Stopwatch.GetElapsedTime(began).TotalSeconds;
            }

            ratios.Add(times[0] / times[1]);
            different += updates[0].AsSpan().SequenceEqual(updates[1]) ? 0 : 1;
        }

        ratios.Sort();
        report.Ours($"{what}: speed in the sandbox over without", ratios[ratios.Count / 2], "times", atLeast: 0.97,
            note: $"{ratios.Count} pairs; quartiles {ratios[ratios.Count / 4]:0.000} and {ratios[3 * ratios.Count / 4]:0.000}");
        report.Ours($"{what}: updates that differ", different, "updates", atMost: 0);
    }
}
