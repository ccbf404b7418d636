using System.Diagnostics;
using FedActors.Bench.Cluster;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Federation.Tasks;
using FedActors.Hocon;
using FedActors.Learning.Datasets;
using FedActors.Learning.Processes;

namespace FedActors.Bench.Learning;

/// <summary>One libtorch trainer process and one site with generated examples.</summary>
internal sealed class TorchTrainer : IDisposable
{
    /// <summary>
    /// The first command-line argument that makes this program run a trainer on large batches until it is killed.
    /// </summary>
    public const string Word = "torch-parent";

    /// <summary>The convolutional network with 1,663,370 parameters.</summary>
    public const string Cnn = "model.kind = cnn, data.blobs { features = 784, classes = 10 }";

    private readonly FederatedTask _task;
    private readonly float[] _update;
    private int _round;

    /// <param name="settings">The settings for the model and its examples.</param>
    public TorchTrainer(int examples, string settings = Cnn, ExampleSet? given = null)
    {
        FederationOptions options = TabularSettings.Reader.ReadAlone(new ConfigSection(HoconDocument.ParseText(
            $"name = torch, seed = 1, threads = 1, run.cohort = 1, data {{ source = blobs, centres = 1, blobs {{ examples = {examples}, test-examples = 10 }} }}, {settings}", "bench")));
        _task = given is null ? FederatedTask.Create(options)
            : ProcessTask.Create(options, new SiteExamples([given], given, [given], null), new(_ => SystemRandomness.Instance));
        _update = new float[_task.Shape.Dimension];
        using TrainerLease lease = _task.Processes!.Take(null, CancellationToken.None);
        Process = ((TrainerProcess)lease.Process).Id;
    }

    public int Process { get; }

    /// <summary>The entry point of the process that the benchmark kills.</summary>
    public static int Run()
    {
        using var trainer = new TorchTrainer(600);
        Console.Out.WriteLine(trainer.Process);
        trainer.Train(new LocalTraining { BatchSize = 0, Epochs = 1000 });
        return 0;
    }

    /// <summary>Runs one task and returns its update, which is valid until the next task.</summary>
    public float[] Train(LocalTraining local, int? round = null, CancellationToken cancellation = default) =>
        _task.TrainerOf(new ClientId(0)).Train(new TrainingTask(1, new RoundNumber(round ?? _round++), new ClientId(0), local), _task.InitialModel.Values, _update, cancellation) switch
        {
            TrainingOutcome.Failed failed => throw new InvalidOperationException(failed.Reason),
            _ => _update,
        };

    public (double Trainer, double Both) Seconds(int tasks, LocalTraining local)
    {
        double before = ProcessFacts.ProcessorSeconds(Process);
        TimeSpan own = Environment.CpuUsage.TotalTime;
        for (int i = 0; i < tasks; i++)
        {
            Train(local);
        }

        double trainer = ProcessFacts.ProcessorSeconds(Process) - before;
        return (trainer, trainer + (Environment.CpuUsage.TotalTime - own).TotalSeconds);
    }

    /// <inheritdoc/>
    public void Dispose() => _task.Processes!.Dispose();
}
