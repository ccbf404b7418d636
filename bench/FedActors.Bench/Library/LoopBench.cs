using System.Diagnostics;
using FedActors.Bench.Harness;
using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using FedActors.Torch.Native;
using Microsoft.Extensions.Logging.Abstractions;
using static TorchSharp.torch;

namespace FedActors.Bench.Library;

/// <summary>A user's TorchSharp loop in a local federation, and the same steps without FedActors.</summary>
internal static class LoopBench
{
    private const int Sites = 3, Features = 64, BatchRows = 64;

    /// <summary>Times whole runs, from the start to the model, in turns with the bare loop.</summary>
    public static void Time(BenchReport report)
    {
        const int Rows = 2048;
        int rounds = report.IsQuick ? 4 : 10;
        Readings[] data = Draw(Rows);
        List<(Cost Bare, Cost Federated)> pairs = [];
        for (int repeat = 0; repeat <= (report.IsQuick ? 3 : 7); repeat++)
        {
            pairs.Add((Measure(() => TrainBare(data, rounds)), Measure(() => TrainFederated(data, rounds))));
        }

        // The first pair compiles the code.
        pairs.RemoveAt(0);
        double Median(Func<(Cost Bare, Cost Federated), double> figure) =>
            pairs.Select(figure).Order().ElementAt(pairs.Count / 2);
        report.Peer($"bare TorchSharp: {rounds * Sites} tasks on {Rows} rows", Median(pair => pair.Bare.Seconds), "s");
        report.Ours("own loop in a local federation", Median(pair => pair.Federated.Seconds), "s");
        double elapsed = Median(pair => pair.Federated.Seconds / pair.Bare.Seconds);
        report.Ours("own loop, over bare TorchSharp", elapsed, "times", atMost: 1.1);
        report.Ours("the same in processor time", Median(pair => pair.Federated.Processor / pair.Bare.Processor), "times");
    }

    public static void Memory(BenchReport report)
    {
        const int Before = 100, Rounds = Before + 334;
        Run run = Create(Draw(rows: 2 * BatchRows)).StartAsync(Describe(Rounds)).GetAwaiter().GetResult();
        List<double> megabytes = [];
        foreach (Round round in run.RoundsAsync().ToBlockingEnumerable().Where(round => round.Number is Before or Rounds))
        {
            GC.Collect(2, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            megabytes.Add(Environment.WorkingSet / 1e6);
        }

        report.Ours($"resident memory after {Before * Sites} tasks", megabytes[0], "MB");
        report.Ours("its growth over the next 1,002 tasks", (megabytes[1] / megabytes[0] - 1) * 100, "%", atMost: 5);
    }

    private static Readings[] Draw(int rows)
    {
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
        set_num_threads(1);
        return [.. Enumerable.Range(0, Sites).Select(_ => new Readings(randn(rows, Features)))];
    }

    private static Cost Measure(Action train)
    {
        TimeSpan used = Environment.CpuUsage.TotalTime;
        long began = Stopwatch.GetTimestamp();
        train();
        return new(Stopwatch.GetElapsedTime(began).TotalSeconds, Environment.CpuUsage.TotalTime - used);
    }

    private static Job Describe(int rounds) => Job.Train<Reconstruct>().With("training.epochs", 1) with { Rounds = rounds };

    private static LocalFederation Create(Readings[] data) =>
        new(data.Select((rows, site) => Site.FromDataset($"site-{site}", rows))) { Logger = NullLogger.Instance };

    private static void TrainFederated(Readings[] data, int rounds) =>
        Create(data).RunAsync(Describe(rounds)).GetAwaiter().GetResult();

    private static void TrainBare(Readings[] data, int rounds)
    {
        using var net = new AutoEncoder();
        foreach (Readings rows in Enumerable.Repeat(data, rounds).SelectMany(sites => sites))
        {
            // A site validates on a seventh of its rows, and trains on the others.
            long held = rows.Count / 7;
            ScoreBare(net, rows.Slice(0, held));
            using var adam = optim.Adam(net.parameters(), 0.001);
            using var loader = utils.data.DataLoader(rows.Slice(held, rows.Count - held), BatchRows, shuffle: true);
            foreach (Dictionary<string, Tensor> batch in loader)
            {
                using var scope = NewDisposeScope();
                adam.zero_grad();
                nn.functional.mse_loss(net.call(batch["data"]), batch["data"]).backward();
                adam.step();
            }
        }

        // A run ends by scoring its model at each site.
        Array.ForEach(data, rows => ScoreBare(net, rows));
    }

    private static void ScoreBare(AutoEncoder net, Readings rows)
    {
        using IDisposable untracked = no_grad();
        using var loader = utils.data.DataLoader(rows, BatchRows, disposeDataset: false);
        foreach (Dictionary<string, Tensor> batch in loader)
        {
            using var scope = NewDisposeScope();
            nn.functional.mse_loss(net.call(batch["data"]), batch["data"]).item<float>();
        }
    }

    private sealed record Cost(double Seconds, TimeSpan Processor);

    private sealed class Reconstruct : TorchTrainer<AutoEncoder>
    {
        public override void Train(AutoEncoder module, SiteTask task)
        {
            using var adam = optim.Adam(module.parameters(), task.LearningRate);
            using var loader = utils.data.DataLoader(task.Data, BatchRows, shuffle: true);
            foreach (Dictionary<string, Tensor> batch in task.Batches(loader))
            {
                adam.zero_grad();
                task.Backward(nn.functional.mse_loss(module.call(batch["data"]), batch["data"]));
                adam.step();
            }
        }

        public override void Evaluate(AutoEncoder module, SiteTask task)
        {
            foreach (Dictionary<string, Tensor> batch in task.Batches())
            {
                task.Report("loss", nn.functional.mse_loss(module.call(batch["data"]), batch["data"]));
            }
        }
    }

    private sealed class AutoEncoder : nn.Module<Tensor, Tensor>
    {
        private readonly nn.Module<Tensor, Tensor> _layers = nn.Sequential(
            nn.Linear(Features, 256), nn.ReLU(), nn.Linear(256, 16), nn.Linear(16, 256), nn.ReLU(), nn.Linear(256, Features));

        public AutoEncoder()
            : base(nameof(AutoEncoder)) => RegisterComponents();

        public override Tensor forward(Tensor input) => _layers.call(input);
    }

    private sealed class Readings(Tensor rows) : utils.data.Dataset
    {
        public override long Count => rows.shape[0];

        public Readings Slice(long start, long count) => new(rows.narrow(0, start, count));

        public override Dictionary<string, Tensor> GetTensor(long index) => new() { ["data"] = rows[index] };
    }
}
