using System.Collections.Concurrent;
using System.Globalization;
using Contracts;
using FedActors.Configuration.Options;
using FedActors.Core;
using FedActors.Core.Protocol;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;
using FedActors.Federation.Tasks;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>Tests PyTorch and scikit-learn models, if a Python on this machine has those packages.</summary>
public sealed class FrameworkTests(FrameworkTests.SharedScript shared) : IClassFixture<FrameworkTests.SharedScript>, IDisposable
{
    private const string Blobs = "data { source = blobs, centres = 3, blobs { features = 4, classes = 3, examples = 30, separation = 2 } }, run { cohort = 3, rounds = 3 }, training.evaluate-first = true";

    private const string Torch = """
        import fedactors
        import torch

        model = torch.nn.Sequential()
        model.add_module("layers", torch.nn.Sequential(torch.nn.Linear(fedactors.features, fedactors.classes)))
        for parameter in model.parameters():
            torch.nn.init.zeros_(parameter)

        for task in fedactors.tasks(model):
            optimizer = torch.optim.SGD(model.parameters(), lr=task.learning_rate, momentum=task.momentum, weight_decay=task.weight_decay)
            for x, y in task.batches():
                optimizer.zero_grad()
                task.backward(torch.nn.functional.cross_entropy(model(x), y, weight=task.class_weights))
                optimizer.step()
        """;

    private const string Learn = """
        import fedactors
        from sklearn.linear_model import SGDClassifier

        model = SGDClassifier(loss="log_loss", learning_rate="constant", eta0=0.01)
        for task in fedactors.tasks(model):
            for x, y in task.batches():
                model.partial_fit(x, y)
        """;

    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-framework-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    /// <summary>
    /// Full batches remove the dependence on example order, so each strategy's changes to the loss or gradients must give the
    /// same result.
    /// </summary>
    [Theory]
    [InlineData("training { epochs = 4, momentum = 0.5, weight-decay = 0.01 }")]
    [InlineData("strategy { name = fedprox, fedprox.mu = 1 }, training.epochs = 4")]
    [InlineData("strategy.name = scaffold, training.epochs = 4")]
    [InlineData("strategy.name = fednova, training.epochs = 4")]
    [InlineData("strategy.name = fedsgd")]
    [InlineData("strategy.name = perfedavg")]
    [InlineData("training.parameters = [\"*.weight\"], strategy.name = scaffold, training.epochs = 4")]
    [InlineData("training.parameters = [\"*.bias\"], strategy.name = fedsgd")]
    public void PyTorch_and_FedActors_itself_end_with_the_same_model(string how)
    {
        string settings = $"{Blobs}\n{how}, training.batch-size = full, threads = 1";

        Outcome own = Outcome.Of(Texts.Options($"{settings}, model.kind = softmax"));

        // A script learns at its start which parameters it trains.
        bool isPartial = how.Contains("training.parameters", StringComparison.Ordinal);
        Outcome torch = isPartial ? Run(settings, Torch, "torch") : shared.Run(settings);

        ModelVector expected = own.Models.Find(own.End.Model)!, found = torch.Models.Find(torch.End.Model)!;
        foreach (TensorShape tensor in found.Shape.Tensors)
        {
            Assert.All(expected[expected.Shape.Find(tensor.Name)!].ToArray().Zip(found[tensor].ToArray()), pair => Assert.Equal(pair.First, pair.Second, tolerance: 1e-4));
        }

        Assert.Equal(own.Log.Rows[^1].EvaluatedLoss!.Value, torch.Log.Rows[^1].EvaluatedLoss!.Value, tolerance: 1e-4);
    }

    [Fact]
    public void What_looks_wrong_with_a_model_is_said_before_its_first_task()
    {
        const string Doubtful = """
            import fedactors, torch
            from torch import nn

            class Silent(nn.Linear):
                def forward(self, x):
                    super().forward(x)

            sizes = fedactors.features, fedactors.classes
            for model in Silent(*sizes), nn.Linear(*sizes).double(), nn.Linear(sizes[0], 2), nn.Linear(7, 3), nn.Sequential(nn.Linear(*sizes), nn.Softmax(1)), nn.Linear(*sizes):
                print(type(model).__name__, file=__import__("sys").stderr)
                fedactors.models.TorchModel(model).sees()
            for task in fedactors.tasks(model):
                for x, y in task.batches():
                    pass
            """;
        FederationOptions options = OptionsOf(_directory, $"{Blobs}, threads = 1", Doubtful, "torch");
        FederatedTask task = FederatedTask.Create(options);
        var said = new ConcurrentQueue<string>();
        using (task.Processes)
        {
            task.Processes!.Output.Heard = said.Enqueue;
            Outcome.Of(options, task: task);
        }

        string[] doubts = ["its forward method returns None", "call model.float()", "returns 2 values for each example; the data has 3 classes", "mat1 and mat2 shapes", "as after a softmax", "optimizer.step()"];
        Assert.Equal(doubts.Length, said.Distinct().Count(line => line.StartsWith("fedactors:", StringComparison.Ordinal)));
        Assert.All(doubts, doubt => Assert.Contains(said, line => line.Contains(doubt, StringComparison.Ordinal)));
    }

    [Fact]
    public void A_classifier_of_scikit_learn_learns_and_repeats()
    {
        Outcome first = Run(Blobs, Learn, "sklearn"), second = Run($"{Blobs}, threads = 1", Learn, "sklearn");

        Assert.Equal(first.End.Model, second.End.Model);
        Assert.InRange(first.Log.Rows[^1].EvaluatedLoss!.Value, 0, 0.9 * first.Log.Rows[0].EvaluatedLoss!.Value);
    }

    /// <summary>A random forest has no weights to average, so it would predict only from its local training.</summary>
    [Fact]
    public void A_forest_of_scikit_learn_is_refused() => Assert.Contains("cannot train a RandomForestClassifier", Assert.Throws<MalformedInputException>(() => Run(
        Blobs, "import fedactors\nfrom sklearn.ensemble import RandomForestClassifier\nfor task in fedactors.tasks(RandomForestClassifier()): pass", "sklearn")).Message, StringComparison.Ordinal);

    [Fact]
    public void A_model_file_opens_in_PyTorch_by_the_lines_of_the_guide()
    {
        string guide = File.ReadAllText(Path.Combine(AppContext.BaseDirectory.Split("/artifacts/")[0], "docs", "reference", "python.md")), python = Python.With("torch");
        ModelVector model = SeedTask.Create(Texts.Options("data { source = declared, declared { picture = [1, 28, 28], classes = 10 } }, model.kind = cnn")).InitialModel();
        string file = Path.Combine(_directory, "model.safetensors"), script = Path.Combine(_directory, "open.py");
        File.WriteAllBytes(file, SafetensorsWriter.ToArray(model));
        File.WriteAllText(script, $"""
            import sys
            sys.path.append("{Path.Combine(AppContext.BaseDirectory, "python")}")
            import fedactors
            import torch
            {guide[guide.IndexOf("class Cnn(", StringComparison.Ordinal)..guide.IndexOf("model = Cnn(", StringComparison.Ordinal)]}
            print(fedactors.load(Cnn(1, 28, 28, 10), "{file}").fc2.weight[9, 511].item())
            """);

        Assert.Equal(model.Values[^1], float.Parse(OwnAssembly.Said(python, script), CultureInfo.InvariantCulture));
    }

    private static FederationOptions OptionsOf(string directory, string settings, string script, string module)
    {
        string path = Path.Combine(directory, "train.py");
        File.WriteAllText(path, script);
        return Texts.Options(
            $"{settings}\nmodel {{ kind = python, script = \"{path}\" }}, trainer.python = \"{Python.With(module)}\"");
    }

    private Outcome Run(string settings, string script, string module)
    {
        FederationOptions options = OptionsOf(_directory, settings, script, module);
        FederatedTask task = FederatedTask.Create(options);
        using (task.Processes)
        {
            return Outcome.Of(options, task: task);
        }
    }

    /// <summary>One script serves the runs that differ only in how they train, because PyTorch takes seconds to load.</summary>
    public sealed class SharedScript : IDisposable
    {
        private readonly TemporaryDirectory _directory = new();
        private FederatedTask? _task;

        public void Dispose()
        {
            _task?.Processes!.Dispose();
            _directory.Dispose();
        }

        internal Outcome Run(string settings)
        {
            FederationOptions options = OptionsOf(_directory.Path, settings, Torch, "torch");
            _task ??= FederatedTask.Create(options);
            return Outcome.Of(options, task: _task.WithStrategyOf(options));
        }
    }
}
