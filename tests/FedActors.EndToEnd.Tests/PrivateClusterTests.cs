using System.Text.Json;
using FedActors.Core.Privacy;
using FedActors.Core.Rounds;
using FedActors.Storage;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// The scenario <c>private.conf</c> between real processes: secure aggregation and distributed noise, a fifth of the nodes killed in every round, until
/// the budget is spent.
/// </summary>
public sealed class PrivateClusterTests
{
    private const int Nodes = 10;

    // A node logs the start of training only at the debug level. The training lasts long enough to kill the node during it.
    private static readonly string[] Mortal = ["node.log.level=debug", "node.emulate.overhead=2s", "node.membership=guest"];

    [Fact]
    public void Scenario_private_ends_at_its_budget_and_verifies_although_a_fifth_of_the_nodes_is_killed_in_each_round()
    {
        using var cluster = new Cluster(Run);
        Site seed = cluster.Seed("seed-node.exit-when-run-ends=true");
        HostProcess[] mortal = [.. Enumerable.Range(0, 2).Select(node => cluster.NodeProcess(node, Mortal))];
        for (int node = mortal.Length; node < Nodes; node++)
        {
            cluster.Node(node);
        }

        int killed = 0;
        for (int round = 1, attempt = 1, after = 0; ;)
        {
            HostProcess[] victims = [.. mortal];
            if (victims.Any(victim => !Trains(cluster, victim, round, after)))
            {
                break;
            }

            foreach (HostProcess victim in victims)
            {
                victim.Kill();
                killed++;
            }

            // On a busy machine an attempt may fail. It is not retried until the killed nodes have restarted.
            SaidLine over = cluster.Log.Until($"the end of round {round}, attempt {attempt}", line => line.Event == "run-ended" || (line.Who == seed && line.Event switch
            {
                "round" => line.Int("round") >= round,
                "round-failed" => (line.Int("round"), line.Int("attempt")) == (round, attempt),
                _ => false,
            }));
            (round, attempt, after) = over.Event == "round" ? (over.Int("round") + 1, 1, 0) : (round, attempt + 1, cluster.Log.Count);
            foreach (HostProcess victim in victims)
            {
                int number = Array.IndexOf(mortal, victim);
                mortal[number] = cluster.NodeProcess(number, Mortal);
            }
        }

        SaidLine end = cluster.Log.Until("the run's end", line => line.Who == seed && line.Event == "run-ended");
        Assert.Contains("the privacy budget of population \"simulated-centres\" is spent", end.Sentence, StringComparison.Ordinal);
        Assert.Equal((0, ""), seed.End());

        JsonElement verified = OperatorCommand.Ask("verify", "--store", cluster.Store);
        using FederationStore store = cluster.OpenStore();
        RoundRecord[] records = [.. store.ReadEntries("private").Select(entry => entry.Open(store.Name))];
        Assert.Equal((true, 0, records.Length), (verified.GetProperty("sound").GetBoolean(), verified.GetProperty("findings").GetArrayLength(), verified.GetProperty("charges").GetInt32()));
        Assert.InRange(records.Length, 4, 8);
        Assert.True(killed >= 2 * (records.Length - 1), $"{killed} nodes were killed in {records.Length} rounds.");
        Assert.All(records, record => Assert.Equal(PrivacyMechanism.Distributed, record.Privacy!.Mechanism));
        Assert.All(records, record => Assert.InRange(record.Privacy!.Epsilon, double.Epsilon, 2.5));
        Assert.All(records, record => Assert.InRange(record.Accepted.Count, Nodes - 4, Nodes));
        Assert.Contains(records, record => record.Accepted.Count < Nodes);
    }

    /// <summary>
    /// The scenario with fewer sites and a budget for a few rounds.
    /// </summary>
    private static string Run => $$"""
        {{File.ReadAllText(Path.Combine(Cluster.Root, "hocon", "scenarios", "private.conf"))}}
        data { centres = {{Nodes}} }
        run { cohort = {{Nodes}}, uploads-min = 6, members-min = {{Nodes}}, deadline = 60 s, reconnect-grace = 0.3 s }
        privacy.epsilon = 1.8
        aggregation.stage-timeout = 30 s
        training { epochs = 2, batch-size = 10, learning-rate = 0.002 }
        """;

    /// <summary>Waits until a node trains for the given round or a later one. Returns false if the run ends first.</summary>
    private static bool Trains(Cluster cluster, HostProcess node, int round, int after) => cluster.Log.Until(
        $"{node.Name} trains for round {round}",
        line => line.Event == "run-ended" || (line.Who == node && line.Event == "training" && line.Int("round") >= round), after).Event == "training";
}
