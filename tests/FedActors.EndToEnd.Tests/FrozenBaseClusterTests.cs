using FedActors.Core.Identity;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;

namespace FedActors.EndToEnd.Tests;

/// <summary>Fine-tunes a TorchSharp network whose pretrained base only the researcher has.</summary>
public sealed class FrozenBaseClusterTests
{
    private const string Run = """
        name = tuned
        run { rounds = 2, cohort = 2, uploads-min = 2, members-min = 2, deadline = 60 s }
        model { kind = module, from = first.safetensors }
        data { source = declared, declared { features = 4, classes = 3 } }
        """;

    private static readonly string[] Rows =
        ["model.from=null", "data.source=blobs", "data.centres=2", "data.blobs.features=4", "data.blobs.classes=3"];

    private static readonly ModelShape Pretrained = ModelShape.Of(
        ("body.0.bias", [8]), ("body.0.weight", [8, 4]), ("body.1.bias", [8]), ("body.1.running_mean", [8]),
        ("body.1.running_var", [8]), ("body.1.weight", [8]), ("head.bias", [5]), ("head.weight", [5, 8]));

    private static string Assembly => Shared.BuiltProgram.PathOf("My.Networks");

    [Fact]
    public void Nodes_that_have_installed_the_network_fetch_the_base_and_send_only_the_new_head()
    {
        PictureClusterTests.RequireTrainers();
        using var cluster = new Cluster(Run);
        string directory = Path.GetDirectoryName(cluster.RunFile)!, configuration = Path.Combine(directory, "first.conf");
        File.WriteAllText(configuration, $$"""
            model { kind = module, assembly = "{{Assembly}}", class = Tuned, from = "{{WriteBase(directory)}}" }
            data { source = blobs, centres = 2, blobs { features = 4, classes = 3 } }, run.cohort = 2
            """);
        string made = OperatorCommand.Run("model", "first", configuration, "--to", Path.Combine(directory, "first.safetensors"));
        Site seed = cluster.Seed();

        string[] installed = [.. Rows, $"model.assembly=\"{Assembly}\"", "model.class=Tuned"];
        Site node = cluster.Node(0, [.. installed, "seed=5"]);
        cluster.Node(1, installed);
        node.Await("first-model");
        seed.Until("round", line => line.GetProperty("round").GetInt32() == 2 && line.GetProperty("counted").GetInt32() == 2);

        RequireWholeModel(cluster, directory);
        Assert.Contains(" 27 parameters", made);
    }

    private static string WriteBase(string directory)
    {
        string path = Path.Combine(directory, "base.safetensors");
        float[] values = [.. Enumerable.Range(0, Pretrained.Dimension).Select(index => 0.1f + (index % 7 / 10f))];
        TensorFile.Of(new ModelVector(Pretrained, values)).Save(path);
        return path;
    }

    private static void RequireWholeModel(Cluster cluster, string directory)
    {
        string file = Path.Combine(directory, "model.safetensors");
        OperatorCommand.Ask("model", "export", "--kit", cluster.Operator(), "--to", file);
        TensorFile model = TensorFile.Open(file), given = TensorFile.Open(Path.Combine(directory, "base.safetensors"));
        Sha256Digest DigestOfBase(TensorFile whole) =>
            new TensorFile([.. whole.Tensors.Where(tensor => tensor is { IsFloat: true, Name: ['b', ..] })]).Digest();

        Assert.Equal(DigestOfBase(given), DigestOfBase(model));
        Assert.Equal([3, 8], model.Tensors.Single(tensor => tensor.Name == "head.weight").Dimensions);
        Assert.Equal(
            ["body.1.num_batches_tracked", "order"], model.Tensors.Where(tensor => !tensor.IsFloat).Select(tensor => tensor.Name));
    }
}
