using FedActors.Configuration.Options;
using FedActors.Core;
using FedActors.Federation.Tasks;
using FedActors.Learning.Processes;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>Tests user-defined networks that libtorch trains: a TorchSharp class and a file saved by PyTorch.</summary>
public sealed class OwnNetworkTests(SavedNetworks networks) : IDisposable
{
    private const string Rows = "data { source = blobs, centres = 2, blobs { features = 20, classes = 3, examples = 120, test-examples = 60 } }, run { cohort = 2, rounds = 3 }";

    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-network-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void A_module_of_a_users_own_assembly_is_trained_and_repeats() => RequireLearningTwice($"kind = module, assembly = \"{OwnAssembly.Path}\", class = My.Networks.Small");

    /// <summary>Unpatched TorchSharp crashes here within a second, or computes with freed memory.</summary>
    [Fact]
    public void Garbage_that_is_collected_all_the_time_takes_nothing_from_a_module()
    {
        const string Long = ", data.centres = 1, threads = 1, run { cohort = 1, rounds = 1 }, training { epochs = 5, batch-size = 1, learning-rate = 0.001 }";

        Assert.Equal(Run($"kind = module, assembly = \"{OwnAssembly.Path}\", class = Calm", Long).End.Model, Run($"kind = module, assembly = \"{OwnAssembly.Path}\", class = Restless", Long).End.Model);
    }

    [Fact]
    public void A_network_that_PyTorch_has_saved_is_trained_and_repeats() => RequireLearningTwice($"kind = torchscript, script = \"{Saved(features: 20)}\"");

    [Fact]
    public void A_network_for_rows_of_another_size_is_refused_at_the_start() =>
        RequireRefusal($"kind = torchscript, script = \"{Saved(features: 30)}\"", "does not accept examples of 20 features");

    [Fact]
    public void A_class_that_is_no_module_is_refused_with_those_that_are() =>
        RequireRefusal($"kind = module, assembly = \"{OwnAssembly.Path}\", class = Large", "has no public class Large that is a torch.nn.Module<Tensor, Tensor>; it has My.Networks.");

    [Fact]
    public void A_module_that_has_registered_nothing_is_refused_with_the_call_that_it_lacks() =>
        RequireRefusal($"kind = module, assembly = \"{OwnAssembly.Path}\", class = Forgetful", "must end with RegisterComponents()");

    [Fact]
    public void A_file_that_is_no_network_is_refused()
    {
        string file = Path.Combine(_directory, "net.pt");
        File.WriteAllText(file, "no network");

        RequireRefusal($"kind = torchscript, script = \"{file}\"", "cannot be read as a TorchScript file");
    }

    [Fact]
    public void An_assembly_with_several_networks_asks_for_the_class() =>
        RequireRefusal($"kind = module, assembly = \"{OwnAssembly.Path}\"", "Name one in model.class");

    private static void RequireLearningTwice(string model)
    {
        Outcome first = Run(model), again = Run(model, ", threads = 1");

        Assert.Equal(first.End.Model, again.End.Model);
        Assert.True(first.Log.Rows[^1].EvaluatedLoss < 0.8 * Math.Log(3), $"the loss is {first.Log.Rows[^1].EvaluatedLoss}, and that of guessing {Math.Log(3)}");
    }

    private static void RequireRefusal(string model, string reason)
    {
        string found = "nothing";
        try
        {
            TorchTaskTests.TaskOf(Texts.Options($"{Rows}, model {{ {model} }}")).Processes!.Dispose();
        }
        catch (MalformedInputException error)
        {
            found = error.Message;
        }

        Assert.Contains(reason, found);
    }

    private static Outcome Run(string model, string more = "")
    {
        FederationOptions options = Texts.Options($"{Rows}, model {{ {model} }}{more}");
        FederatedTask task = TorchTaskTests.TaskOf(options);
        using TrainerProcesses? processes = task.Processes;
        return Outcome.Of(options, task: task);
    }

    private string Saved(int features) => networks.PathOf($"perceptron-{features}");
}
