using FedActors.Configuration.Options;
using FedActors.Core;
using FedActors.Federation.Programs;
using FedActors.Federation.Tasks;
using FedActors.Learning.Processes;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>Tests the convolutional network on small generated images. The first test to run installs libtorch.</summary>
public sealed class TorchTaskTests
{
    private const string Pictures = "data { source = blobs, centres = 2, blobs { features = 64, classes = 3, examples = 120, test-examples = 60 } }, run { cohort = 2, rounds = 2 }, model.kind = cnn";

    [Fact]
    public void The_same_seed_gives_the_same_model_with_one_process_or_two_and_learns()
    {
        Outcome alone = Run("threads = 1"), beside = Run("threads = 2");

        Assert.Equal(alone.End.Model, beside.End.Model);
        Assert.True(alone.Log.Rows[^1].EvaluatedLoss < 0.8 * Math.Log(3), $"the loss is {alone.Log.Rows[^1].EvaluatedLoss}, and that of guessing {Math.Log(3)}");
    }

    [Fact]
    public void A_seed_draws_the_first_model_of_its_nodes_without_libtorch()
    {
        FederatedTask task = TaskOf(Texts.Options(Pictures));
        using TrainerProcesses? processes = task.Processes;
        SeedTask seed = SeedTask.Create(Texts.Options("data { source = declared, declared { features = 64, classes = 3 } }, model.kind = cnn"));

        Assert.Equal(task.Shape, seed.Shape);
        Assert.Equal(task.InitialModel.Values.ToArray(), seed.InitialModel().Values.ToArray());
    }

    [Fact]
    public void The_network_of_the_paper_has_as_many_parameters_as_the_paper_says()
    {
        SeedTask seed = SeedTask.Create(Texts.Options("data { source = declared, declared { features = 784, classes = 10 } }, model.kind = cnn"));

        Assert.Equal(1_663_370, seed.Shape.Dimension);
    }

    [Fact]
    public void A_network_whose_updates_are_drawn_needs_no_trainer()
    {
        FederatedTask task = FederatedTask.Create(Texts.Options($"{Pictures}, training.synthetic = true"));

        Assert.Null(task.Processes);
        Assert.Equal([32, 1, 5, 5], task.Shape.Find("conv1.weight")!.Dimensions);
    }

    [Fact]
    public void A_colour_picture_has_three_channels_in_the_first_layer()
    {
        SeedTask seed = SeedTask.Create(Texts.Options("data { source = declared, declared { picture = [3, 32, 48], classes = 10 } }, model.kind = cnn"));

        Assert.Equal([32, 3, 5, 5], seed.Shape.Find("conv1.weight")!.Dimensions);
        Assert.Equal([512, 64 * 8 * 12], seed.Shape.Find("fc1.weight")!.Dimensions);
    }

    [Theory]
    [InlineData("data { source = declared, declared { features = 30, classes = 2 } }", "the examples' 30 features are not an image")]
    [InlineData("data { source = blobs }", "to \"declared\", and set data.declared.features")]
    public void A_seed_refuses_what_it_cannot_lead(string data, string reason)
    {
        var error = Assert.Throws<MalformedInputException>(() => SeedTask.Create(Texts.Options($"{data}, model.kind = cnn")));

        Assert.Contains(reason, error.Message);
    }

    private static Outcome Run(string settings)
    {
        FederationOptions options = Texts.Options($"{Pictures}, {settings}");
        FederatedTask task = TaskOf(options);
        using TrainerProcesses? processes = task.Processes;
        return Outcome.Of(options, task: task);
    }

    internal static void RequireLibtorch() => TaskOf(() => TorchProgram.FindLibraries());

    /// <summary>Creates the task. Skips the test if the trainer is unavailable.</summary>
    internal static FederatedTask TaskOf(FederationOptions options) => TaskOf(() => FederatedTask.Create(options));

    /// <summary>Creates a task with the given factory. Skips the test if the trainer is unavailable.</summary>
    internal static T TaskOf<T>(Func<T> create)
    {
        try
        {
            return create();
        }
        catch (LibtorchUnavailableException error)
        {
            Assert.Skip(error.Message);
            throw;
        }
    }
}
