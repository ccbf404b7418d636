using FedActors.Core.Protocol;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;
using FedActors.Learning.Models;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests tensor roles on a cluster whose seed node knows the model only from a file.</summary>
public sealed class TensorRoleClusterTests
{
    private const string Run = """
        name = roles
        run { rounds = 2, cohort = 1, uploads-min = 1, members-min = 1, deadline = 60 s }
        strategy.name = fedavgm
        training.automatic = false
        model { kind = python, from = first.safetensors }
        data.source = none
        """;

    private const string Script = """
        import array, fedactors
        class Model(dict):
            buffers = {"mean"}
        model = Model(
            base=array.array("f", [5]), mean=array.array("f", [0]), order=array.array("q", [3]), w=array.array("f", [0]))
        for task in fedactors.tasks(model, data=([[0.0]], [0])):
            model["mean"][0] += 1
            model["w"][0] += model["order"][0]
        """;

    [Fact]
    public void Nodes_with_another_base_or_other_constants_say_so_and_stay_and_the_export_is_whole()
    {
        const string Trained = "training.parameters = [w, mean]";
        ScriptClusterTests.RequirePython();
        using var cluster = new Cluster($"{Run}\n{Trained}");
        string directory = Path.GetDirectoryName(cluster.RunFile)!, configuration = Path.Combine(directory, "first.conf");
        string script = Script.Replace("base=", "bounds=array.array('f', [7, float('inf')]), base=", StringComparison.Ordinal);
        File.WriteAllText(
            configuration, $"{Trained}, model.kind = python, {string.Join(", ", Settings(directory, "same", script))}");
        OperatorCommand.Run("model", "first", configuration, "--to", Path.Combine(directory, "first.safetensors"));
        Site seed = cluster.Seed();

        Site otherBase = cluster.Node(0, Settings(directory, "base", script.Replace("[5]", "[6]", StringComparison.Ordinal)));
        Site otherBounds = cluster.Node(1, Settings(directory, "bounds", script.Replace("[7", "[8", StringComparison.Ordinal)));
        otherBase.Await("not-connected", line =>
            $"{line}".Contains("the tensors of the frozen base (base) differ", StringComparison.Ordinal));
        otherBounds.Await("not-connected", line =>
            $"{line}".Contains("constant buffers (bounds) differ", StringComparison.Ordinal));

        // Integers are exchanged, so this node takes the run's.
        cluster.Node(2, Settings(directory, "order", script.Replace("[3]", "[4]", StringComparison.Ordinal)));
        seed.Until("run-ended");

        Assert.Equal([5, 2, 3, 3 + 3 + (0.9f * 3)], Export(cluster), (a, b) => Math.Abs(a - b) < 1e-5);
        otherBase.Terminate();
        Assert.Equal((0, ""), otherBase.End());
    }

    [Fact]
    public void A_node_follows_a_first_model_without_roles_and_warns()
    {
        ScriptClusterTests.RequirePython();
        using var cluster = new Cluster(Run);
        string directory = Path.GetDirectoryName(cluster.RunFile)!;

        // The format of an earlier release, which stored integer tensors in the float vector.
        var first = new ModelVector(ModelShape.Of(("base", [1]), ("mean", [1]), ("order", [1]), ("w", [1])), [5, 0, 10, 0]);
        File.WriteAllBytes(Path.Combine(directory, "first.safetensors"), SafetensorsWriter.ToArray(first));
        Site seed = cluster.Seed("strategy.name=fedavg"), node = cluster.Node(0, Settings(directory, "same", Script));
        seed.Until("run-ended");

        Assert.Contains("which tensors are buffers (mean)", node.Await("tensor-roles").Sentence, StringComparison.Ordinal);
        Assert.Equal([5, 2, 10, 20], Export(cluster));
    }

    private static string[] Settings(string directory, string name, string script)
    {
        string path = Path.Combine(directory, $"{name}.py");
        File.WriteAllText(path, script);
        return ["model.from=null", "data.source=none", $"model.script=\"{path}\""];
    }

    private static float[] Export(Cluster cluster)
    {
        string kit = cluster.Operator(), file = Path.Combine(kit, "model.safetensors");
        OperatorCommand.Ask("model", "export", "--kit", kit, "--to", file);
        var model = new WeightsFile(file);
        return [.. ((string[])["base", "mean", "order", "w"]).SelectMany(name => IntegerTensor.Read(model.Find([name])!))];
    }
}
