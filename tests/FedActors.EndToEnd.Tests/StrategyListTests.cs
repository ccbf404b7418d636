using System.Text.Json;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Core.Compression;
using FedActors.Core.Selection;
using FedActors.Core.Strategies;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;
using FedActors.Storage;
using My.Strategies;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// Tests every named option for heterogeneous sites, each set by one line, in the simulator and with real nodes over TLS.
/// </summary>
public sealed class StrategyListTests
{
    private const int Nodes = 8, Rounds = 3;

    // After a shorter session, a node backs off before it reconnects.
    private static readonly TimeSpan LastingSession = TimeSpan.FromSeconds(0.5);

    private static readonly string Own = $"strategy.assembly=\"{typeof(Damped).Assembly.Location}\"";

    // These settings depend on timing, so their runs are not reproducible.
    private static readonly string[] Unrepeatable = ["selection.name=fedcs", "selection.name=oort", "run.mode=fedbuff", "run.mode=fedasync"];

    [Fact]
    public void Whatever_has_a_name_trains_by_one_line_and_to_the_model_of_the_simulator()
    {
        using var cluster = new Cluster($$"""
            seed = 7
            run { rounds = 100000, fedbuff.buffer = 4, cohort = 7, members-min = {{Nodes}}, deadline = 60 s }
            training { batch-size = 10, learning-rate = 0.05 }
            model { kind = mlp, hidden = [6], normalisation = layer }
            data { source = blobs, centres = {{Nodes}}, blobs { features = 8, classes = 4, examples = 40, test-examples = 10 } }
            """);
        for (int node = 0; node < Nodes; node++)
        {
            // Cluster members would restart their actor systems for every new seed node.
            cluster.Node(node, Own, "node.membership=guest");
        }

        foreach (string[] line in Lines())
        {
            string name = string.Join(", ", line);
            string[] models = Lead(cluster, name, [Own, .. line]);
            var simulated = Scenario.Load(cluster.RunFile, new ScenarioOverrides { Rounds = Rounds, Settings = [Own, .. line] });
            string model = ScenarioRun.Run(simulated, new RunLog(() => 0), CancellationToken.None).Summary.ModelDigest;
            Assert.True(
                models.Distinct().Count() == Rounds && (models[^1] == model || Unrepeatable.Contains(line[0])),
                $"{name}: the models {string.Join(", ", models)}; in the simulator {model}");
        }
    }

    /// <summary>Starts a seed node with a new run and stops it after some rounds. The nodes keep running.</summary>
    private static string[] Lead(Cluster cluster, string run, string[] settings)
    {
        Site seed = cluster.Seed([$"name=\"{run}\"", .. settings]);
        SaidLine last = seed.Await("joined", line => line.GetProperty("members").GetInt32() == Nodes);
        cluster.Log.Until($"round {Rounds} of {run}", line => line.Who == seed && line.Event == "round" && line.Int("round") >= Rounds && line.At - last.At > LastingSession);
        seed.Terminate();
        Assert.Equal((0, ""), seed.End());
        using FederationStore store = cluster.OpenStore();
        return [.. store.ReadEntries(run).Take(Rounds).Select(entry => $"{entry.Open(store.Name).NextModel}")];
    }

    private static IEnumerable<string[]> Lines() =>
    [
        .. StrategyCatalogue.BuiltIn.Names.Select(name => new[] { $"strategy.name={name}" }),
        [$"strategy.name={StrategyOptions.FedSgdName}"],
        ["strategy.name=damped"],
        .. Each<RuleKind>("aggregation.rule"),
        .. Each<SelectionKind>("selection.name"),
        .. Each<ValueCode>("compression.values"),
        ["compression.values=int4", "compression.rotation=true"],
        ["compression.top-k=0.1"],
        .. Each<DownloadKind>("compression.download"),
        .. Each<RunMode>("run.mode"),
    ];

    /// <summary>Returns a setting for each choice except the first, which is the default.</summary>
    private static IEnumerable<string[]> Each<TChoice>(string path)
        where TChoice : struct, Enum => Enum.GetNames<TChoice>().Skip(1).Select(name => new[] { $"{path}={JsonNamingPolicy.KebabCaseLower.ConvertName(name)}" });
}
