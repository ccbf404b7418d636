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

    private static readonly string Own = $"strategy.assembly=\"{typeof(Damped).Assembly.Location}\"";

    // These settings depend on timing, so their runs are not reproducible.
    private static readonly string[] Unrepeatable = ["selection.name=fedcs", "selection.name=oort", "run.mode=fedbuff", "run.mode=fedasync"];

    [Fact]
    public void Whatever_has_a_name_trains_by_one_line_and_to_the_model_of_the_simulator()
    {
        using var cluster = new Cluster($$"""
            seed = 7
            run { rounds = {{Rounds}}, fedbuff.buffer = 4, cohort = 7, members-min = {{Nodes}}, deadline = 60 s }
            training { batch-size = 10, learning-rate = 0.05 }
            model { kind = mlp, hidden = [6], normalisation = layer }
            data { source = blobs, centres = {{Nodes}}, blobs { features = 8, classes = 4, examples = 40, test-examples = 10 } }
            """);

        // A strategy's assembly is loaded from the seed node's own file, so the first run uses it.
        Site seed = cluster.Seed(["name=line-0", Own, .. Lines().First()]);
        for (int node = 0; node < Nodes; node++)
        {
            cluster.Node(node, Own, "node.membership=guest");
        }

        foreach ((int number, string[] line) in Lines().Index())
        {
            string name = string.Join(", ", line);
            string[] models = Train(cluster, seed, number, line);
            var simulated = Scenario.Load(cluster.RunFile, new ScenarioOverrides { Rounds = Rounds, Settings = [Own, .. line] });
            string model = ScenarioRun.Run(simulated, new RunLog(() => 0), CancellationToken.None).Summary.ModelDigest;
            Assert.True(
                models.Distinct().Count() == Rounds && (models[^1] == model || Unrepeatable.Contains(line[0])),
                $"{name}: the models {string.Join(", ", models)}; in the simulator {model}");
        }

        seed.Terminate();
        Assert.Equal((0, ""), seed.End());
    }

    /// <summary>Starts a line's run, unless it is the seed node's own, and returns the digests of its models.</summary>
    private static string[] Train(Cluster cluster, Site seed, int number, string[] settings)
    {
        string run = $"line-{number}";
        if (number > 0)
        {
            OperatorCommand.Ask(["start", cluster.RunFile, "--kit", cluster.Operator(),
                .. settings.Append($"name={run}").SelectMany(setting => new[] { "--set", setting })]);
        }

        seed.Until("run-ended", _ => seed.Said("run-ended").Length > number);
        using FederationStore store = cluster.OpenStore();
        return [.. store.ReadEntries(run).Take(Rounds).Select(entry => $"{entry.Open(store.Name).NextModel}")];
    }

    private static IEnumerable<string[]> Lines() =>
    [
        ["strategy.name=damped"],
        .. StrategyCatalogue.BuiltIn.Names.Select(name => new[] { $"strategy.name={name}" }),
        [$"strategy.name={StrategyOptions.FedSgdName}"],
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
