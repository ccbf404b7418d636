using FedActors.Core.Protocol;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;

namespace FedActors.EndToEnd.Tests;

/// <summary>A run that trains some tensors of its model, between real processes.</summary>
public sealed class PartClusterTests
{
    private const string Run = """
        name = part
        seed = 7
        strategy.name = scaffold
        run { rounds = 3, cohort = 2, uploads-min = 2, members-min = 2, deadline = 60 s }
        model { kind = mlp, hidden = [8] }
        training { parameters = ["layers.1.*"], learning-rate = 0.02 }
        data { source = blobs, centres = 2, blobs { features = 8, classes = 4, examples = 100, test-examples = 20 } }
        """;

    [Fact]
    public void The_model_is_exported_whole_and_a_node_with_another_rest_is_refused()
    {
        using var cluster = new Cluster(Run);
        Site seed = cluster.Seed(), other = cluster.Node(1, "seed=8", "node.exit-when-run-ends=true");
        Assert.Contains("the untrained tensors differ", other.Until("stopping").GetProperty("reason").GetString());
        Assert.NotEqual(0, other.End().Code);

        // A node that lacks the file downloads it from the seed node.
        cluster.Node(0, $"model.from=\"{Path.Combine(cluster.KitOf("node-0"), "first.safetensors")}\"").Until("first-model", line => line.TryGetProperty("file", out _));
        cluster.Node(1);
        string model = seed.Until("run-ended").GetProperty("model").GetString()!, kit = cluster.Operator();

        Assert.Equal(cluster.InProcess().Model.ToString(), model);
        ModelVector first = Export(0), last = Export(3);
        Assert.Equal("layers.0.bias[8], layers.0.weight[8x8], layers.1.bias[4], layers.1.weight[4x8]", $"{last.Shape}");
        Assert.Equal(["layers.1.bias", "layers.1.weight"], last.Shape.Tensors.Where(tensor => !first[tensor].SequenceEqual(last[tensor])).Select(tensor => tensor.Name));

        ModelVector Export(int round)
        {
            string file = Path.Combine(kit, $"{round}.safetensors");
            OperatorCommand.Ask("model", "export", "--kit", kit, "--round", $"{round}", "--to", file);
            using FileStream stream = File.OpenRead(file);
            return SafetensorsReader.ReadModel(stream, file);
        }
    }
}
