using System.Globalization;
using FedActors.Bench.Harness;
using FedActors.Core.Clients;

namespace FedActors.Bench.Learning;

/// <summary>Compares the trainer process with PyTorch on the convolutional network of McMahan et al., on one thread.</summary>
internal static class TorchBench
{
    private const int Examples = 1280;

    // A typical PyTorch script: McMahan's network with SGD, one warm-up pass and one timed pass.
    private const string Script = """
        import os, sys, time, torch
        from torch import nn
        torch.set_num_threads(1)
        batch, examples = int(sys.argv[1]), int(sys.argv[2])
        torch.manual_seed(1)
        x, y = torch.rand(examples, 1, 28, 28), torch.randint(0, 10, (examples,))
        model = nn.Sequential(nn.Conv2d(1, 32, 5, padding=2), nn.ReLU(), nn.MaxPool2d(2), nn.Conv2d(32, 64, 5, padding=2), nn.ReLU(), nn.MaxPool2d(2),
            nn.Flatten(), nn.Linear(3136, 512), nn.ReLU(), nn.Linear(512, 10))
        optimizer = torch.optim.SGD(model.parameters(), lr=0.05)
        loss_of = nn.CrossEntropyLoss()
        for _ in range(2):
            start = time.process_time()
            order = torch.randperm(examples)
            for first in range(0, examples, batch):
                rows = order[first:first + batch]
                optimizer.zero_grad()
                loss_of(model(x[rows]), y[rows]).backward()
                optimizer.step()
            speed = examples / (time.process_time() - start)
        loaded = [os.path.basename(line.split()[-1]) for line in open("/proc/self/maps")] if sys.platform == "linux" else []
        blas = next((name for prefix in ("libopenblas", "libmkl", "libblas") for name in loaded if name.startswith(prefix)), "built-in")
        print(torch.__version__, blas, speed)
        """;

    /// <summary>
    /// Reports the median examples per processor second at three batch sizes, alternating between the trainer and PyTorch.
    /// </summary>
    public static void Speed(BenchReport report)
    {
        using var trainer = new TorchTrainer(Examples);
        foreach (int batch in TrainerBench.Batches)
        {
            var local = new LocalTraining { BatchSize = batch, LearningRate = 0.05 };
            trainer.Train(local with { StepsMax = 5 });
            var ours = new List<double>();
            var peers = new List<double>();
            string peer = "PyTorch was not found; set FEDACTORS_PYTHON";
            for (int turn = 0; turn < (report.IsQuick ? 1 : 5); turn++)
            {
                ours.Add(Examples / trainer.Seconds(1, local).Trainer);
                if (PythonPeer.Run(Script, $"{batch}", $"{Examples}")?.Split(' ') is [var version, var blas, var speed])
                {
                    peer = $"PyTorch {version}, BLAS {blas}";
                    peers.Add(double.Parse(speed, CultureInfo.InvariantCulture));
                }
            }

            double? other = peers.Count > 0 ? Median(peers) : null;
            report.Peer($"PyTorch, batch {batch}", other, "examples/CPU s", peer);
            report.Ours($"CNN, batch {batch}", Median(ours), "examples/CPU s", atLeast: other);
        }
    }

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
