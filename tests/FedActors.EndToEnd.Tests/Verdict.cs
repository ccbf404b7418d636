using FedActors.Core.Rounds;
using FedActors.Federation.InProcess;
using FedActors.Storage;
using FedActors.Storage.Audit;

namespace FedActors.EndToEnd.Tests;

/// <summary>Checks a cluster's committed rounds against all log lines and against a run without faults.</summary>
internal static class Verdict
{
    /// <summary>Checks a finished run.</summary>
    /// <param name="cluster">The cluster, whose seed nodes must have exited.</param>
    /// <param name="runId">The run's name.</param>
    /// <param name="updates">The number of updates that each round counts.</param>
    /// <param name="rounds">The total number of committed rounds, according to the log.</param>
    /// <param name="model">The last model's digest, according to the log.</param>
    public static void Check(Cluster cluster, string runId, int updates, int rounds, string model)
    {
        using FederationStore store = cluster.OpenStore();
        AuditReport report = StoreAudit.Check(store, runId);
        Assert.True(report.IsSound, string.Join('\n', report.Findings));
        RoundRecord[] records = [.. store.ReadEntries(runId).Select(entry => entry.Open(store.Name))];
        Assert.Equal(Enumerable.Range(1, rounds), records.Select(record => record.Round.Value));
        Assert.Equal(records.Select(record => record.Epoch.Value).Order(), records.Select(record => record.Epoch.Value));
        Assert.All(records, record => Assert.Equal(updates, record.Accepted.Select(update => update.Client).Distinct().Count()));
        Assert.All(records, record => Assert.Equal(updates, record.Accepted.Count));
        Assert.All(cluster.Log.All(line => line.Event == "round"), line =>
        {
            RoundRecord record = records[line.Int("round") - 1];
            Assert.Equal((record.NextModel.ToString(), record.Epoch.Value), (line.Text("model"), line.Int("epoch")));
        });
        Assert.Equal(records[^1].NextModel.ToString(), model);
        RunEnd alone = cluster.InProcess(rounds);
        Assert.Equal((rounds, alone.Model.ToString()), (alone.CommittedRounds, model));
    }

    /// <summary>
    /// Trains with two nodes, kills and restarts one node and then the seed node, and checks that the final model equals that
    /// of a single process.
    /// </summary>
    /// <param name="cluster">The cluster, with no process started yet.</param>
    /// <param name="rounds">The minimum number of rounds in the run.</param>
    public static void CheckThroughKills(Cluster cluster, int rounds)
    {
        // The run gets its length only after the kills, so that it cannot end before them.
        HostProcess seed = cluster.SeedProcess("run.rounds=100000");
        cluster.Node(0);
        HostProcess node = cluster.NodeProcess(1);
        seed.UntilRound(3);
        node.Kill();
        cluster.Node(1);
        seed.UntilRound(seed.LastRound() + 1);
        seed.Kill();
        int last = Math.Max(rounds, cluster.LastRoundOfFirstLeader() + 2);
        string model = cluster.Seed($"run.rounds={last}").Until("run-ended").GetProperty("model").GetString()!;
        RunEnd alone = cluster.InProcess(last);
        Assert.Equal((RunEndReason.RoundsDone, last, alone.Model.ToString()), (alone.Reason, alone.CommittedRounds, model));
    }

    /// <summary>Returns the nodes and rounds for which training finished more than once, across all incarnations.</summary>
    public static string[] TrainedTwice(ClusterLog log) => Repeated(log, "trained", line => line.Who.Name);

    /// <summary>
    /// Like <see cref="TrainedTwice"/>, but within one incarnation. A killed node retrains an update that had not reached the
    /// disk.
    /// </summary>
    public static string[] TrainedTwiceInOneLife(ClusterLog log) => Repeated(log, "trained", line => line.Who);

    /// <summary>
    /// Returns the nodes and rounds for which training started more than once. There must be none if only seed nodes fail.
    /// </summary>
    public static string[] BegunTwice(ClusterLog log) => Repeated(log, "training", line => line.Who.Name);

    private static string[] Repeated(ClusterLog log, string step, Func<SaidLine, object> whose) =>
    [
        .. log.All(line => line.Event == step).GroupBy(line => (Whose: whose(line), Round: line.Int("round"))).Where(group => group.Count() > 1)
            .Select(group => $"{group.First().Who.Name}, round {group.Key.Round}, {step}: {group.Count()} times"),
    ];
}
