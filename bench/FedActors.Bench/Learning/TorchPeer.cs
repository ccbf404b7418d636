using System.Globalization;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Learning;

/// <summary>
/// Measures the same model, batch size and optimiser in PyTorch on one thread, if it is installed.
/// </summary>
/// <remarks>
/// PyTorch is ten times slower with Debian's reference BLAS than with libopenblas0. The row's note names the BLAS in use.
/// </remarks>
internal static class TorchPeer
{
    private const string Script = """
        import os, sys, time, torch
        torch.set_num_threads(1)
        batch, examples = int(sys.argv[1]), 3840
        torch.manual_seed(1)
        features = torch.rand(examples, 784)
        labels = torch.randint(0, 10, (examples,))
        model = torch.nn.Sequential(
            torch.nn.Linear(784, 200), torch.nn.ReLU(), torch.nn.Linear(200, 200), torch.nn.ReLU(), torch.nn.Linear(200, 10))
        optimiser = torch.optim.SGD(model.parameters(), lr=0.05)
        loss_of = torch.nn.CrossEntropyLoss()
        best = 0.0
        for attempt in range(8):
            start = time.perf_counter()
            order = torch.randperm(examples)
            for first in range(0, examples, batch):
                rows = order[first:first + batch]
                optimiser.zero_grad()
                loss_of(model(features[rows]), labels[rows]).backward()
                optimiser.step()
            best = max(best, examples / (time.perf_counter() - start))
        loaded = [os.path.basename(line.split()[-1]) for line in open("/proc/self/maps")] if sys.platform == "linux" else []
        blas = next((name for prefix in ("libopenblas", "libmkl", "libblas") for name in loaded if name.startswith(prefix)), "built-in")
        print(torch.__version__, blas, best)
        """;

    /// <summary>Trains at each batch size in a child process, or reports that PyTorch is missing.</summary>
    public static void Run(BenchReport report)
    {
        foreach (int batch in TrainerBench.Batches)
        {
            string? answer = PythonPeer.Run(Script, batch.ToString(CultureInfo.InvariantCulture));
            string[] words = answer?.Split(' ') ?? [];
            string what = $"PyTorch samples, batch {batch}, 1 thread";
            if (words.Length == 3 && double.TryParse(words[2], CultureInfo.InvariantCulture, out double peer))
            {
                // Measure FedActors again now, so that both figures of the ratio are taken under the same load.
                double ours = TrainerBench.SamplesPerSecond(batch, report.IsQuick ? 3 : 8);
                report.Peer(what, peer, "samples/s", $"PyTorch {words[0]}, BLAS {words[1]}");
                report.Ours($"speed relative to PyTorch, batch {batch}", ours / peer, "");
            }
            else
            {
                report.Peer(what, null, "samples/s", "PyTorch was not found; set FEDACTORS_PYTHON");
            }
        }
    }
}
