using System.Text.Json;
using FedActors.Core.Protocol;
using FedActors.Core.Safetensors;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests personalised models between real processes.</summary>
public sealed class PersonalClusterTests
{
    private const string Run = """
        name = own
        seed = 7
        strategy.name = fedper
        run { rounds = 4, cohort = 3, uploads-min = 3, members-min = 3, deadline = 60 s }
        model { kind = mlp, hidden = [8] }
        training { epochs = 1, batch-size = 10, learning-rate = 0.002 }
        data { source = blobs, centres = 3, blobs { features = 8, classes = 4, examples = 600, test-examples = 50 } }
        partition { kind = pathological, classes-per-centre = 2, test-share = 0.2 }
        """;

    [Fact]
    public void Each_site_has_its_own_model_as_a_file_and_the_operator_sees_how_good_they_are_as_far_as_the_sites_allow()
    {
        using var cluster = new Cluster(Run);
        Site seed = cluster.Seed();
        Site[] nodes =
        [
            cluster.Node(0, "node.exit-when-run-ends=true"),
            cluster.Node(1, "node.exit-when-run-ends=true", "node.policy.runs=[own]", "node.policy.metrics=[examples, test-accuracy]"),
            cluster.Node(2, "node.exit-when-run-ends=true", "node.policy.runs=[own]", "node.policy.metrics=[examples]"),
        ];
        seed.Until("run-ended");
        Assert.All(nodes, node => Assert.Equal((0, ""), node.End()));

        Assert.All(nodes, node => Assert.InRange(node.Said("model").Length, 1, 2));

        string kit = cluster.Operator();
        JsonElement centres = OperatorCommand.Ask("centres", "--kit", kit);
        double?[] expected = [.. cluster.Survey().Rows.Select(row => row.PersonalAccuracy)];
        Assert.Equal(
            [expected[0], expected[1], null],
            centres.GetProperty("rows").EnumerateArray().Select(row => row.TryGetProperty("personalAccuracy", out JsonElement own) ? own.GetDouble() : (double?)null));
        Assert.Equal([4, 4, 4], centres.GetProperty("rows").EnumerateArray().Select(row => row.GetProperty("counted").GetInt32()));
        Assert.Equal(JsonValueKind.Null, centres.GetProperty("accuracy").ValueKind);
        string global = OperatorCommand.Ask("rounds", "--kit", kit).GetProperty("rounds").EnumerateArray().Last().GetProperty("model").GetString()!;
        foreach (Site node in nodes)
        {
            string path = Path.Combine(cluster.KitOf(node.Name), "state", "own-models", "own.safetensors");
            using FileStream file = File.OpenRead(path);
            Assert.Equal(("4", global), SafetensorsReader.ReadNotes(file, path) is var notes ? (notes["round"], notes["global_model"]) : default);
            string delivered = Path.Combine(cluster.KitOf(node.Name), "state", "models", "own", "model.safetensors");
            Assert.Equal(File.ReadAllBytes(path), File.ReadAllBytes(delivered));
        }
    }
}
