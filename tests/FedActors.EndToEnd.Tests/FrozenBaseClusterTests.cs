using FedActors.Core.Identity;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;
using FedActors.Learning.Sandbox;

namespace FedActors.EndToEnd.Tests;

/// <summary>Fine-tunes a TorchSharp network whose pretrained base only the researcher has.</summary>
public sealed class FrozenBaseClusterTests
{
    private const string Run = """
        name = tuned
        run { rounds = 2, cohort = 2, uploads-min = 2, members-min = 2, deadline = 60 s }
        model { kind = module, from = first.safetensors }
        data { source = declared, declared { features = 2, classes = 2 } }
        """;

    private static readonly string[] Rows =
        ["model.from=null", "data.source=blobs", "data.centres=2", "data.blobs.features=2", "data.blobs.classes=2"];

    private static readonly ModelShape Pretrained = ModelShape.Of(
        ("body.0.bias", [8]), ("body.0.weight", [8, 2]), ("body.1.bias", [8]), ("body.1.running_mean", [8]),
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
            data { source = blobs, centres = 2, blobs { features = 2, classes = 2 } }, run.cohort = 2
            """);
        string made =
            OperatorCommand.Run("model", "first", configuration, "--to", Path.Combine(directory, "first.safetensors"));
        Site seed = cluster.Seed();

        string[] installed = [.. Rows, $"model.assembly=\"{Assembly}\"", "model.class=Tuned"];
        Site node = cluster.Node(0, [.. installed, "seed=5"]);
        cluster.Node(1, installed);
        node.Await("first-model");
        seed.Until("round", line => line.GetProperty("round").GetInt32() == 2 && line.GetProperty("counted").GetInt32() == 2);

        OperatorCommand.Ask("model", "export", "--kit", cluster.Operator(), "--to", Path.Combine(directory, "model.safetensors"));
        RequireWholeModel(directory);
        Assert.Contains(" 26 parameters", made);
    }

    [Fact]
    public void A_network_that_a_run_brings_gets_the_base_in_its_sandbox()
    {
        PictureClusterTests.RequireTrainers();
        using var cluster = new StandingCluster(sites: 2);
        string assembly = cluster.PathOf("My.Networks.dll"), directory = Path.GetDirectoryName(assembly)!;
        string kind = new SandboxOptions().MissingFeature() is null ? "built-in" : "none";
        File.Copy(Assembly, assembly);
        cluster.Seed();
        Site[] nodes = [cluster.Node(0, $"trainer.sandbox.kind={kind}"), cluster.Node(1, $"trainer.sandbox.kind={kind}")];

        (int code, string errors) = cluster.Try("start", "--model", assembly, "--class", "Tuned", "--label", "died",
            "--set", "name=tuned", "--set", "run.rounds=2", "--set", $"model.from=\"{WriteBase(directory)}\"");
        Assert.True(code == 0 && errors.Contains("head.weight[2, 8] (the file has [5, 8])", StringComparison.Ordinal), errors);
        Array.ForEach([0, 1], site => cluster.Decide(site, "approve", "tuned"));
        cluster.Await("tuned", "finished");

        cluster.Ask("model", "export", "--run", "tuned", "--to", Path.Combine(directory, "model.safetensors"));
        RequireWholeModel(directory);
        Assert.All(nodes, node => Assert.Contains(
            node.Said("started"), line => line.Sentence.Contains(" 26 parameters", StringComparison.Ordinal)));
    }

    private static string WriteBase(string directory)
    {
        string path = Path.Combine(directory, "base.safetensors");
        float[] values = [.. Enumerable.Range(0, Pretrained.Dimension).Select(index => 0.1f + (index % 7 / 10f))];
        TensorFile.Of(new ModelVector(Pretrained, values)).Save(path);
        return path;
    }

    private static void RequireWholeModel(string directory)
    {
        string file = Path.Combine(directory, "model.safetensors");
        TensorFile model = TensorFile.Open(file), given = TensorFile.Open(Path.Combine(directory, "base.safetensors"));
        Sha256Digest DigestOfBase(TensorFile whole) =>
            new TensorFile([.. whole.Tensors.Where(tensor => tensor is { IsFloat: true, Name: ['b', ..] })]).Digest();

        Assert.Equal(DigestOfBase(given), DigestOfBase(model));
        Assert.Equal([2, 8], model.Tensors.Single(tensor => tensor.Name == "head.weight").Dimensions);
        Assert.Equal(
            ["body.1.num_batches_tracked", "order"],
            model.Tensors.Where(tensor => !tensor.IsFloat).Select(tensor => tensor.Name));
    }
}
