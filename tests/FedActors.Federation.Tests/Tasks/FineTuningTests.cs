using FedActors.Configuration.Options;
using FedActors.Core;
using FedActors.Core.Protocol;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;
using FedActors.Federation.Tasks;
using FedActors.Learning.Models;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>Tests fine-tuning the head of a saved PyTorch network, with libtorch and with a script.</summary>
public sealed class FineTuningTests : IDisposable
{
    // Full batches make the result independent of the order of the examples.
    // A script's first task loads PyTorch's optimizers, which can exceed the default deadline on a busy machine.
    private const string Rows =
        "data { source = blobs, centres = 2, blobs { features = 20, classes = 3, examples = 60, test-examples = 60 } }, "
        + "threads = 1, run { cohort = 2, rounds = 2, deadline = 600 s }, training { epochs = 6, batch-size = full }";

    private const string Net = "torch.nn.Sequential(torch.nn.Linear(20, 16), torch.nn.BatchNorm1d(16), torch.nn.ReLU(), torch.nn.Linear(16, 3))";

    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-tuning-").FullName, _python = Python.With("torch");

    public FineTuningTests(SavedNetworks networks) => System.IO.File.Copy(networks.PathOf("pretrained"), File("net.pt"));

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Both_train_the_same_head_on_the_same_rest()
    {
        System.IO.File.WriteAllText(File("train.py"), $$"""
            import fedactors
            import torch

            model = {{Net}}
            model.load_state_dict(torch.jit.load("net.pt").state_dict())
            for task in fedactors.tasks(model):
                optimizer = torch.optim.SGD(model.parameters(), lr=task.learning_rate)
                for x, y in task.batches():
                    optimizer.zero_grad()
                    task.backward(torch.nn.functional.cross_entropy(model(x), y))
                    optimizer.step()
            """);

        ModelVector first = Tuned($"kind = torchscript, script = \"{File("net.pt")}\"", out ModelVector before), second = Tuned($"kind = python, script = \"{File("train.py")}\"", out _);

        Assert.Equal(["3.bias", "3.weight"], first.Shape.Tensors.Where(tensor => !first[tensor].SequenceEqual(before[tensor])).Select(tensor => tensor.Name));
        Assert.Equal(first.Shape, second.Shape);
        Assert.All(first.Values.ToArray().Zip(second.Values.ToArray()), pair => Assert.Equal(pair.First, pair.Second, tolerance: 1e-4));
    }

    [Fact]
    public void The_statistics_of_a_saved_network_are_averaged_under_momentum_and_follow_a_gradient_pass()
    {
        float[] averaged = Variances("strategy.name = fedavg");

        Assert.All(averaged.Zip(Variances("strategy { name = fedavgm, server-learning-rate = 3 }")), AreClose);
        Assert.All(averaged.Zip(Variances("strategy.name = fedsgd")), AreClose);

        static void AreClose((float First, float Second) pair) => Assert.Equal(pair.First, pair.Second, tolerance: 1e-5);

        float[] Variances(string strategy)
        {
            FederationOptions options = Texts.Options(
                $"{Rows}, run.rounds = 1, training.epochs = 1, {strategy}, model {{ kind = torchscript, script = \"{File("net.pt")}\" }}");
            FederatedTask task = TorchTaskTests.TaskOf(options);
            using (task.Processes)
            {
                Outcome outcome = Outcome.Of(options, task: task);
                TensorShape variances = task.Shape.Find("1.running_var")!;
                float[] found = outcome.Models.Find(outcome.End.Model)![variances].ToArray();
                Assert.NotEqual(task.InitialModel[variances].ToArray(), found);
                return found;
            }
        }
    }

    [Theory]
    [InlineData("head.*", "\"head.*\" matches no tensor of the model, which has 0.bias, 0.weight, 1.bias, 1.running_mean, 1.running_var, 1.weight, 3.bias, 3.weight")]
    [InlineData("*.running_mean", "training.parameters selects only tensors that cannot be trained: 1.running_mean")]
    public void What_cannot_be_trained_is_refused_at_the_start(string parameters, string reason)
    {
        var error = Assert.Throws<MalformedInputException>(() => TorchTaskTests.TaskOf(Options($"kind = torchscript, script = \"{File("net.pt")}\"", parameters)));

        Assert.Contains(reason, error.Message);
    }

    private FederationOptions Options(string model, string parameters) =>
        Texts.Options($"{Rows}, training.parameters = [\"{parameters}\"], model {{ {model} }}, trainer.python = \"{_python}\"");

    private ModelVector Tuned(string model, out ModelVector before)
    {
        FederationOptions options = Options(model, "3.*");
        FederatedTask task = TorchTaskTests.TaskOf(options);
        using (task.Processes)
        {
            Outcome outcome = Outcome.Of(options, task: task);
            before = Whole(task, task.InitialModel);
            Assert.True(outcome.Log.Rows[^1].EvaluatedLoss < outcome.Log.Rows[0].EvaluatedLoss);
            return Whole(task, outcome.Models.Find(outcome.End.Model)!);
        }
    }

    private ModelVector Whole(FederatedTask task, ModelVector trained)
    {
        task.Rest!.Join(TensorFile.Of(trained), new Dictionary<string, string>()).Save(File("whole"));
        var file = new WeightsFile(File("whole"));
        return file.Read(file.Travelling(["*"]));
    }

    private string File(string name) => Path.Combine(_directory, name);
}
