using System.Globalization;
using Contracts.Postgres;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests a leader that is killed while the sites agree on their columns.</summary>
public sealed class AgreeingSeedTests
{
    private const int Sites = 3;
    private const string Exit = "seed-node.exit-when-run-ends=true";

    private static readonly Lazy<string> Undisturbed = new(() => Train(new ClusterShape()));

    /// <summary>The last event that is logged before the seed node is killed.</summary>
    public enum Moment
    {
        /// <summary>The sites have agreed on the levels and start to sum their columns.</summary>
        Agreed,

        /// <summary>One site's contribution to the first sums has been counted.</summary>
        Counted,

        /// <summary>All sums are complete, and the run is about to start.</summary>
        AddedUp,
    }

    [Theory]
    [InlineData(Moment.Agreed)]
    [InlineData(Moment.Counted)]
    [InlineData(Moment.AddedUp)]
    public void A_seed_killed_and_started_again_while_sites_agree_changes_nothing_of_the_model(Moment moment) =>
        Assert.Equal(Undisturbed.Value, Train(new ClusterShape(), later: cluster =>
        {
            KillAt(moment, cluster);
            cluster.Seed(Exit);
        }));

    [Fact]
    public void A_seed_killed_while_it_waits_for_the_last_site_changes_nothing_of_the_model() =>
        Assert.Equal(Undisturbed.Value, Train(new ClusterShape(), beforeLast: cluster =>
        {
            HostProcess first = LeaderOf(cluster);
            string kit = cluster.Operator();
            StandingCluster.Until("the other nodes",
            () => OperatorCommand.Ask("status", "--kit", kit).GetProperty("sessions").GetInt32() >= Sites - 1);

            first.Kill();
            cluster.Seed(Exit);
        }));

    [Fact]
    public void Another_seed_takes_over_from_one_that_is_killed_while_sites_agree()
    {
        PostgresServer.Require();
        var shape = new ClusterShape { Seeds = 2, Store = PostgresServer.Shared.Address($"agreeing_{Environment.ProcessId}") };
        Assert.Equal(Undisturbed.Value, Train(shape, later: cluster => KillAt(Moment.Agreed, cluster)));
    }

    private static void KillAt(Moment moment, Cluster cluster)
    {
        cluster.Log.Until($"{moment}", line => moment switch
        {
            Moment.Agreed => line.Event == "columns" && line.Json.TryGetProperty("features", out _),
            Moment.Counted => line.Event == "task",
            _ => line.Event == "columns" && line.Json.TryGetProperty("rows", out _),
        });
        LeaderOf(cluster).Kill();
    }

    private static HostProcess LeaderOf(Cluster cluster) => (HostProcess)cluster.Log.Until("a seed leads", line => line.Event == "leads").Who;

    private static string Train(ClusterShape shape, Action<Cluster>? beforeLast = null, Action<Cluster>? later = null)
    {
        using var cluster = new Cluster($"{PatientTables.Run(Sites)}\nrun.uploads-min = {Sites}", shape);
        Site first = (beforeLast ?? later) is null ? cluster.Seed(Exit) : cluster.SeedProcess(Exit, Cluster.LongLease);
        first.Until("leads");
        if (shape.Seeds > 1)
        {
            cluster.Seed(2, Exit, Cluster.LongLease).Until("follows");
        }

        string file = PatientTables.Write(cluster, Sites, (_, patient) => patient.Line("age,ward,pressure,outcome", ',', "yes", "no", "surgery"));
        var nodes = new List<Site>();
        for (int site = 0; site < Sites; site++)
        {
            if (site == Sites - 1)
            {
                beforeLast?.Invoke(cluster);
            }

            nodes.Add(cluster.Node(site, [.. PatientTables.Data(string.Format(CultureInfo.InvariantCulture, file, site)), "node.exit-when-run-ends=true"]));
        }

        later?.Invoke(cluster);
        string model = cluster.Log.Until("the run has ended", line => line.Event == "run-ended" && line.Text("model") is not null).Text("model")!;
        Assert.All(nodes, node => Assert.Equal((0, ""), node.End()));
        return model;
    }
}
