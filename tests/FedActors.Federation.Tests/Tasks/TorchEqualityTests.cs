using System.Numerics.Tensors;
using System.Text.Json;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Vectors;
using FedActors.Data.Schemas;
using FedActors.Federation.Tasks;
using FedActors.Learning.Models;
using FedActors.Learning.Processes;
using FedActors.Learning.Tabular;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>
/// Compares training, metrics and predictions with plain PyTorch. FEDACTORS_NETWORKS sets the number of drawn networks.
/// </summary>
public sealed class TorchEqualityTests(TorchEqualityTests.References references) : IClassFixture<TorchEqualityTests.References>
{
    private const double Tolerance = 1e-5;

    private static readonly int Count =
        DrawnCase.BuiltIn.Length + int.Parse(Environment.GetEnvironmentVariable("FEDACTORS_NETWORKS") ?? "20");

    public static TheoryData<int> Numbers => [.. Enumerable.Range(0, Count)];

    [Theory]
    [MemberData(nameof(Numbers))]
    public void Three_steps_give_the_tensors_metrics_and_predictions_of_PyTorch(int number)
    {
        var drawn = new DrawnCase(number);
        string folder = references.FolderOf(number);
        FederatedTask task = TorchTaskTests.TaskOf(Texts.Options(drawn.Settings(folder)));
        using TrainerProcesses processes = task.Processes!;
        float[] expected = new WeightsFile($"{folder}/trained.safetensors").Read(task.Shape).Values.ToArray();
        Schema schema = task.Card.Schema!;
        float[] results = new WeightsFile($"{folder}/results.safetensors")
            .Read(ModelShape.Of([("accuracy", [1]), ("loss", [1]), ("scores", [drawn.Rows, schema.OutputCount])]))
            .Values.ToArray();

        float[] model = Train(task, drawn);
        Evaluation measured = task.FitOf(new ClientId(0))!.Evaluate(model);
        var scorer = new NetworkScorer(processes, new ModelVector(task.Shape, model), schema);
        float[] scores = [.. NetworkInputs.Open(scorer.Scores, $"{folder}/rows.csv").Run().SelectMany(row => row.Scores)
            .Select(score => (float)score)];

        double distance = Distance(expected, model);
        TestContext.Current.TestOutputHelper!.WriteLine($"{drawn}: largest difference {distance:E1}");
        Assert.InRange(distance, 0, Tolerance);
        Assert.InRange(Distance(expected, task.InitialModel.Values.ToArray()), 5 * Tolerance, double.MaxValue);
        Assert.Equal(results[1], measured.Loss, 10 * Tolerance);
        Assert.Equal(drawn.Classes == 0 ? -1 : results[0], measured.Accuracy ?? -1, Tolerance);
        Assert.InRange(Distance(results[2..], scores), 0, 10 * Tolerance);
        Assert.True(model.SequenceEqual(Train(task, drawn)), "The task gives another result when the process runs it again.");
    }

    private static float[] Train(FederatedTask task, DrawnCase drawn)
    {
        var model = new float[task.Shape.Dimension];
        TrainingOutcome outcome = task.TrainerOf(new ClientId(0))
            .Train(drawn.Task(), task.InitialModel.Values, model, TestContext.Current.CancellationToken);
        Assert.True(outcome is TrainingOutcome.Trained { Steps: 3 }, $"{drawn}: {outcome}");
        TensorPrimitives.Add(model, task.InitialModel.Values, model);
        return model;
    }

    private static double Distance(float[] expected, float[] found)
    {
        var difference = new float[expected.Length];
        TensorPrimitives.Subtract(expected, found, difference);
        return Math.Abs(TensorPrimitives.MaxMagnitude(difference));
    }

    /// <summary>Runs PyTorch once for all cases.</summary>
    public sealed class References : IDisposable
    {
        private static readonly JsonSerializerOptions Json = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };

        private readonly string _root = Directory.CreateTempSubdirectory("fedactors-equality-").FullName.Replace('\\', '/');
        private Lazy<string>? _written;

        public string FolderOf(int number) => $"{(_written ??= new(Write)).Value}/{number}";

        public void Dispose() => Directory.Delete(_root, recursive: true);

        private string Write()
        {
            for (int number = 0; number < Count; number++)
            {
                Directory.CreateDirectory($"{_root}/{number}");
                File.WriteAllText($"{_root}/{number}/case.json", JsonSerializer.Serialize(new DrawnCase(number), Json));
            }

            string script = Path.Combine(AppContext.BaseDirectory, "../../../../python/tests/torch_reference.py");
            OwnAssembly.Said(Python.With("safetensors"), "-B", script, _root);
            return _root;
        }
    }
}
