using Contracts.Postgres;
using FedActors.Core.Protocol;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;
using FedActors.Federation.Tests.Tasks;
using FedActors.Storage;
using FedActors.Storage.Audit;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests scripts written for Flower and NVFlare on real nodes.</summary>
public sealed class AdapterClusterTests
{
    private const int Sites = 3, Rounds = 3;
    private const string OneRoundAtOneSite = "run { rounds = 1, cohort = 1, uploads-min = 1, members-min = 1 }, data.centres = 3";

    [Theory]
    [InlineData("flower")]
    [InlineData("nvflare")]
    public void An_unchanged_client_gains_failover_masks_receipts_and_site_policy(string name)
    {
        PostgresServer.Require();
        var shape = new ClusterShape { Seeds = 2, Store = PostgresServer.Shared.Address($"{name}_{Environment.ProcessId}") };
        using var cluster = new Cluster("", shape);
        (string directory, string[] own) = Prepare(cluster, AdaptedApps.Named(name), $$"""
            run { rounds = {{Rounds}}, cohort = 3, uploads-min = 3, members-min = 3, deadline = 60 s, receipts = required }
            aggregation { encryption = secagg-plus, dropout-rate = 0, corruption-rate = 0, stage-timeout = 30 s }
            training.clip-norm = 50, data.centres = 4
            """);
        File.WriteAllText(Path.Combine(directory, "hold"), "");
        HostProcess leader = cluster.SeedProcess(Cluster.LongLease);
        leader.Until("leads");
        Site standby = cluster.Seed(2, Cluster.LongLease);
        const string Policy = """runs = [adapted], cell-min = 1, encryption-required = true, settings = ["*"], arguments = ["--scale"]""";
        own = [.. own, "node.log.level=debug", $"node.policy={{ {Policy} }}"];
        Site strict = cluster.Node(Sites, [.. own, "node.policy.cohort-min=4"]);
        Assert.Contains("rule cohort-min", strict.Await("decision").Sentence, StringComparison.Ordinal);
        Site[] nodes = [.. Enumerable.Range(0, Sites).Select(site => cluster.Node(site, [.. own, "node.policy.metrics=[examples]"]))];

        // The leader dies while the sites train for round 2.
        leader.UntilRound(1);
        Assert.All(nodes, node => node.Await("training", line => line.GetProperty("round").GetInt32() == 2));
        leader.Kill();
        File.Delete(Path.Combine(directory, "hold"));
        standby.Until("run-ended");

        using FederationStore store = cluster.OpenStore();
        AuditReport report = StoreAudit.Check(store, "adapted");
        Assert.Equal((true, Rounds, Rounds * Sites), (report.IsSound, report.Rounds, report.Receipts));
        Assert.All(store.ReadEntries("adapted").Select(entry => entry.Open(store.Name)), record => Assert.Null(record.Metrics.Named));
        string file = Path.Combine(directory, "last.safetensors");
        OperatorCommand.Run("model", "export", "--run", "adapted", "--to", file, "--kit", cluster.Operator());
        ModelVector model = SafetensorsReader.ReadModel(File.ReadAllBytes(file), file);
        Assert.All(model.Shape.Tensors, tensor => Assert.Equal(AdaptedApps.Expected(tensor.Name, Sites, Rounds), model[tensor][0], 1e-3));
    }

    [Fact]
    public void A_weight_below_the_threshold_is_declined_with_the_setting_that_keeps_it()
    {
        using var cluster = new Cluster("");
        (_, string[] own) = Prepare(cluster, AdaptedApps.Nvflare, OneRoundAtOneSite);
        Site seed = cluster.Seed();

        // A site's weight is one more than its number.
        cluster.Node(1, own);

        seed.Await("slot-ended", line => $"{line}".Contains("trainer.weight-scale", StringComparison.Ordinal));
        Assert.Equal(0, seed.Until("run-ended").GetProperty("rounds").GetInt32());
    }

    [Fact]
    public void A_common_factor_keeps_a_weight_below_the_threshold()
    {
        using var cluster = new Cluster("");
        (_, string[] own) = Prepare(cluster, AdaptedApps.Nvflare, OneRoundAtOneSite);
        Site seed = cluster.Seed();

        cluster.Node(2, [.. own, "trainer.weight-scale=1000"]);
        seed.Until("run-ended");

        using FederationStore store = cluster.OpenStore();
        Assert.Equal(3000, store.ReadEntries("adapted").Single().Open(store.Name).Accepted.Single().Examples);
    }

    [Fact]
    public void A_node_whose_client_lacks_a_module_stays_up_and_trains_once_it_is_installed()
    {
        using var cluster = new Cluster("");
        (string directory, string[] own) = Prepare(
            cluster, AdaptedApps.Nvflare, "run { rounds = 1, cohort = 1, uploads-min = 1, members-min = 1 }, data.centres = 2");
        File.WriteAllText(Path.Combine(directory, "app.py"), $"import absent_module\n{AdaptedApps.Nvflare}");

        Site node = cluster.Node(0, own);
        Assert.Contains("needs the module absent_module", node.Await("trainer-trouble").Sentence, StringComparison.Ordinal);
        File.WriteAllText(Path.Combine(directory, "absent_module.py"), "");

        Assert.Equal(1, cluster.Seed().Until("run-ended").GetProperty("rounds").GetInt32());
    }

    /// <summary>Writes the client script, its initial model and the run file.</summary>
    /// <returns>The directory of those files, and the settings for a node.</returns>
    private static (string Directory, string[] Own) Prepare(Cluster cluster, string client, string settings)
    {
        string directory = Path.GetDirectoryName(cluster.RunFile)!, python = Python.With(AdaptedApps.ModuleOf(client));
        (string run, string site) = AdaptedApps.Write(directory, client);
        File.WriteAllText(Path.Combine(directory, "first.conf"), $"{run}, {site}, trainer.python = \"{python}\"");
        OperatorCommand.Run("model", "first", Path.Combine(directory, "first.conf"), "--to", Path.Combine(directory, "first.safetensors"));
        File.WriteAllText(cluster.RunFile, $"name = adapted, {run}, model.from = first.safetensors\n{settings}");
        string[] own = client == AdaptedApps.Nvflare
            ? [$"model.script=\"{Path.Combine(directory, "app.py")}\"", "model.class=\"model.first(12)\""]
            : [$"model.script=\"{directory}\""];
        return (directory, [.. own, "model.from=null", $"trainer.python=\"{python}\""]);
    }
}
