using FedActors.Configuration.Options;
using FedActors.Core;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Federation.Tasks;
using FedActors.Learning.Datasets;
using FedActors.Learning.Processes;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>Tests networks that cannot be trained as PyTorch would train them, and failures inside libtorch.</summary>
public sealed class TorchScriptTests(SavedNetworks files)
{
    [Theory]
    [InlineData("traced-dropout", "traced in training mode")]
    [InlineData("traced-norm", "traced in training mode")]
    [InlineData("double", "weight is Float64")]
    [InlineData("pair", "must return one tensor")]
    [InlineData("wide", "F.linear(input, self.weight, self.bias)` failed: mat1 and mat2 shapes cannot be multiplied")]
    public void A_network_is_refused_with_the_cause(string name, string cause) => Assert.Contains(cause, RefusalOf(name));

    [Fact]
    public void A_named_device_that_is_missing_is_an_error()
    {
        string missing = OperatingSystem.IsMacOS() ? "cuda" : "mps";
        Assert.Contains($"training.device is {missing}, but", RefusalOf("plain", $"training.device = {missing}"));
    }

    [Fact]
    public async Task A_network_that_was_traced_for_evaluation_gets_a_warning()
    {
        using TrainerProcesses processes = TaskOf("traced-evaluation", "trainer.threads = 2").Processes!;
        var heard = new TaskCompletionSource<string>();
        processes.Output.Heard = line => heard.TrySetResult(line);

        Assert.StartsWith("fedactors: tracing has fixed the network's mode",
            await heard.Task.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken));
        Assert.EndsWith("on the CPU with 2 threads", processes.Ready.Software);
    }

    [Theory]
    [InlineData("hungry", 41, "torch.ones(", "allocate", "41 examples (training.batch-size)")]
    [InlineData("norm", 1, "one example at a time", "training.batch-size")]
    public void A_batch_that_cannot_be_trained_fails_only_its_task(string name, int batch, params string[] words)
    {
        FederatedTask task = TaskOf(name);
        using TrainerProcesses? processes = task.Processes;

        string reason = Assert.IsType<TrainingOutcome.Failed>(Train(batch)).Reason;

        Assert.All(words, word => Assert.Contains(word, reason));
        Assert.Equal(name == "norm" ? 4 : 5, Assert.IsType<TrainingOutcome.Trained>(Train(10)).Steps);

        TrainingOutcome Train(int size) => task.TrainerOf(new ClientId(0)).Train(
            new TrainingTask(1, new RoundNumber(0), new ClientId(0), new LocalTraining { BatchSize = size }),
            task.InitialModel.Values, new float[task.Shape.Dimension], TestContext.Current.CancellationToken);
    }

    [Fact]
    public void Large_logits_give_their_probabilities()
    {
        using TrainerProcesses processes = TaskOf("plain").Processes!;

        float[] answers = processes.Answer(ExampleSet.Classification(new float[4], 4, [0], 2), [1000, 1001, .. new float[8]]);

        Assert.Equal(1 / (1 + Math.E), answers[1], 1e-6);
    }

    private FederatedTask TaskOf(string name, string more = "") => TorchTaskTests.TaskOf(OptionsOf(name, more));

    private string RefusalOf(string name, string more = "")
    {
        TorchTaskTests.RequireLibtorch();
        FederationOptions options = OptionsOf(name, more);
        return Assert.Throws<MalformedInputException>(() => FederatedTask.Create(options)).Message;
    }

    private FederationOptions OptionsOf(string name, string more) => Texts.Options($$"""
        data { source = blobs, centres = 1, blobs { features = 4, classes = 2, examples = 41 } }, run.cohort = 1
        model { kind = torchscript, script = "{{files.PathOf(name)}}" }
        {{more}}
        """);
}
