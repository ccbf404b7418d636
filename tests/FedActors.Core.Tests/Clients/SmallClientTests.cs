using FedActors.Core.Clients;
using FedActors.Core.Policy;
using FedActors.Core.Privacy;
using FedActors.Core.Protocol;
using FedActors.Core.Receipts;

namespace FedActors.Core.Tests.Clients;

public sealed class SmallClientTests : ClientMachineCase
{
    [Fact]
    public void A_node_that_cannot_train_declines_training_at_once_and_takes_other_tasks()
    {
        InPhase(ClientPhase.Training);
        Step(new ClientInput.TrainingFailed(KeyOf(1), "no room") { Failure = NodeFailure.TrainingMemory });

        List<ClientEffect> effects = Task(2);

        Assert.True(effects[0] is ClientEffect.Send { Message: AggregatorMessage.TaskDeclined { LacksMemory: true } });
        Assert.Equal(ClientPhase.Idle, Machine.Phase);
        var sums = new LocalTraining { Automatic = new(Validates: true, MayLowerRate: false) { Sums = new("weight", 1) } };
        Step(new ClientInput.FromAggregator(TaskOf(3) with { Local = sums }));
        Assert.Equal(ClientPhase.Fetching, Machine.Phase);
    }

    [Fact]
    public void A_node_that_could_not_train_tries_again_after_growing_waits()
    {
        InPhase(ClientPhase.Training);
        var shortage = new ClientInput.TrainingFailed(KeyOf(1), "no room") { Failure = NodeFailure.TrainingMemory };
        Step(shortage);
        List<int> tried = [];

        for (int round = 2; round <= 100; round++)
        {
            Task(round);
            if (Machine.Phase == ClientPhase.Fetching)
            {
                tried.Add(round);
                Fetched(round);
                Step(shortage with { Key = KeyOf(round) });
            }
        }

        Assert.Equal([3, 6, 12, 24, 48, 80], tried);
    }

    [Theory]
    [InlineData("plain", true)]
    [InlineData("client-level privacy", false)]
    [InlineData("example-level privacy", false)]
    [InlineData("kept", false)]
    public void Only_a_task_without_noise_allows_the_later_layers(string kind, bool allows)
    {
        var privacy = new PrivacyTerms(PrivacyUnit.Client, PrivacyMechanism.Central, 1, 1, 8, 1e-6, 100);
        ClientMessage.TrainTask task = kind switch
        {
            "client-level privacy" => TaskOf(1) with { Terms = new RunTerms("run", 3, 2, privacy, ReceiptDemand.Off) },
            "example-level privacy" => TaskOf(1) with
            {
                Local = new LocalTraining { ExamplePrivacy = new() { ClipNorm = 1, NoiseMultiplier = 1, Delta = 1e-6 } },
            },
            _ => TaskOf(1) with { IsKept = kind == "kept" },
        };

        Step(new ClientInput.FromAggregator(task));

        Assert.Equal(allows, Fetched(1).OfType<ClientEffect.Train>().Single().Task.AllowsLaterLayers);
    }
}
