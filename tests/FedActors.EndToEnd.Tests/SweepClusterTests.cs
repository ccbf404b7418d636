using System.Text.Json;
using FedActors.Cli.Running;
using FedActors.Core.Metrics;
using FedActors.Reports.Sweeps;
using FedActors.Runs.Messages;
using FedActors.Runs.Remote;
using FedActors.Simulation.Scenarios;
using FedActors.Storage;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests a sweep whose trials run on a cluster.</summary>
public sealed class SweepClusterTests
{
    private const string Run = """
        name = trial
        seed = 7
        run { rounds = 2, cohort = 2, uploads-min = 2, members-min = 2, deadline = 60 s }
        training { epochs = 1, learning-rate = 0.05 }
        data { source = blobs, centres = 2, blobs { features = 8, classes = 4, examples = 200, test-examples = 50 } }
        """;

    [Fact]
    public void Each_trial_is_a_run_of_its_own_and_as_good_as_within_one_process()
    {
        using var cluster = new Cluster(Run);
        cluster.Seed();
        cluster.Node(0);
        cluster.Node(1);

        JsonElement sweep = OperatorCommand.Ask("sweep", cluster.RunFile, "--try", "training.learning-rate=0.0001,0.3", "--kit", cluster.Operator());

        double?[] losses = [.. sweep.GetProperty("runs").EnumerateArray().Select(run => run.GetProperty("loss").GetDouble())];
        using FederationStore store = cluster.OpenStore();
        Assert.Equal(
            ((string[])["0.0001", "0.3"]).Select(rate => cluster.InProcess(null, $"training.learning-rate={rate}").Model),
            store.JournalRuns().Where(run => run != "trial").Order().Select(run => store.LastEntry(run)!.Open(store.Name).NextModel));
        Assert.True(losses[1] < losses[0]);
        Assert.Equal(2, sweep.GetProperty("best").GetInt32());
    }

    [Fact]
    public void A_trial_says_whom_it_waits_for_and_is_judged_by_all_sites()
    {
        using var cluster = new Cluster(Run);
        cluster.Seed();
        cluster.Log.Until("the seed waits", line => line.Event == "waiting");
        string kit = cluster.Operator();
        using ClusterConnection connection = ClusterConnection.OpenKit(kit, MessageSink.None);
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        var said = new List<string>();
        var trials = new ClusterTrials(connection, cluster.RunFile, new ScenarioOverrides(), "rates", kit, line =>
        {
            said.Add(line);
            if (said.Count == 1)
            {
                cluster.Node(0);
                cluster.Node(1);
            }
        });

        TrialResult result = trials.Train(new Trial(1, ["training.epochs=2"]), 2, ModelMeasure.Auc, patience.Token);

        Assert.Contains("waiting for further sites", said[0], StringComparison.Ordinal);
        Assert.Equal(100, result.Examples);
    }
}
