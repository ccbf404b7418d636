using System.Globalization;
using FedActors.Bench.Harness;
using FedActors.Core.Clients;

namespace FedActors.Bench.Learning;

/// <summary>
/// Measures DP-SGD and the cost of the trainer process for the convolutional network of McMahan et al., on one thread.
/// </summary>
internal static class TorchBench
{
    private const int Examples = 1280;

    /// <summary>Compares DP-SGD with plain SGD, in alternation.</summary>
    public static void Privacy(BenchReport report)
    {
        using var trainer = new TorchTrainer(Examples);
        foreach (int batch in TrainerBench.Batches)
        {
            var plain = new LocalTraining { BatchSize = batch, LearningRate = 0.05 };
            LocalTraining hidden = plain with { ExamplePrivacy = new ExamplePrivacy { ClipNorm = 1, NoiseMultiplier = 1 } };
            trainer.Train(hidden with { StepsMax = 5 });
            double[] shares = [.. Enumerable.Range(0, report.IsQuick ? 1 : 5).Select(_ => trainer.Seconds(1, plain).Trainer / trainer.Seconds(1, hidden).Trainer)];
            report.Ours($"DP-SGD on the CNN, batch {batch}, speed relative to plain SGD", Median([.. shares]), "", atLeast: batch == 32 ? 0.55 : null);
        }
    }

    /// <summary>
    /// Measures the per-task overhead of the trainer process, as the processor time of both processes. It compares 60 tasks of
    /// one step with one task of 60 steps.
    /// </summary>
    public static void Pipe(BenchReport report)
    {
        using var trainer = new TorchTrainer(600);
        trainer.Train(new LocalTraining());
        var added = new List<double>();
        var whole = new List<double>();
        for (int turn = 0; turn < 9; turn++)
        {
            whole.Add(trainer.Seconds(1, new LocalTraining()).Both);
            added.Add((trainer.Seconds(60, new LocalTraining { StepsMax = 1 }).Both - whole[^1]) / 59);
        }

        report.Ours("overhead of the trainer process for a task of 600 images", 100 * Median(added) / Median(whole), "%", atMost: 1,
            note: string.Create(CultureInfo.InvariantCulture, $"{1000 * Median(added):0.0} of {1000 * Median(whole):0} ms of processor time"));
    }

    private static double Median(List<double> values) => values.Order().ElementAt(values.Count / 2);
}
