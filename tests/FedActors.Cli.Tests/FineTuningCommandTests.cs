using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;
using FedActors.Federation.Tests.Tasks;
using FedActors.Learning.Models;
using Shared;

namespace FedActors.Cli.Tests;

public sealed class FineTuningCommandTests
{
    private static readonly ModelShape Base = ModelShape.Of(
        ("body.0.bias", [8]), ("body.0.weight", [8, 2]), ("body.1.bias", [8]), ("body.1.running_mean", [8]),
        ("body.1.running_var", [8]), ("body.1.weight", [8]));

    [Fact]
    public void A_cluster_trains_a_head_for_a_base_that_has_none_and_each_node_keeps_the_whole_model()
    {
        using var directory = new WorkDirectory();
        File.Copy(OwnAssembly.Path, directory["My.Networks.dll"]);
        File.WriteAllLines(directory["a.csv"],
            ["x,z,y", .. Enumerable.Range(0, 60).Select(row => $"{row % 7}.5,{row % 11}.25,{(row % 7 > 3 ? "yes" : "no")}")]);
        var pretrained =
            new ModelVector(Base, [.. Enumerable.Range(0, Base.Dimension).Select(index => 0.1f + (index % 7 / 10f))]);
        TensorFile.Of(pretrained).Save(directory["base.safetensors"]);

        string created = Run(
            directory, "init", "--to", "study", "a=a.csv", "--label", "y", "--model", "My.Networks.dll", "--class",
            "Tuned", "--port", $"{FreePorts.Take()}", "--set", "run.rounds=2", "--set",
            $"model.from=\"{directory["base.safetensors"].Replace('\\', '/')}\"");
        Run(directory, "up", "study", "--exit-when-run-ends");

        Assert.Contains("keep their initial ones: head.bias, head.weight", created);
        Assert.Equal("head.bias[2], head.weight[2x8], order[8]",
            $"{new WeightsFile(directory["study/kits/seed-1/first.safetensors"]).Travelling([])}");
        string kept =
            Assert.Single(Directory.GetFiles(directory["study/kits/a"], "model.safetensors", SearchOption.AllDirectories));
        Assert.All([new WeightsFile(kept), new WeightsFile(directory["study/results/study/model.safetensors"])], file =>
        {
            Assert.Equal(pretrained.Values.ToArray(), file.Read(Base).Values.ToArray());
            Assert.Equal(["body.1.num_batches_tracked", "order", "head.bias", "head.weight"],
                file.Stored.Tensors.Select(tensor => tensor.Name).Where(name => Base.Find(name) is null));
        });
    }

    private static string Run(WorkDirectory directory, params string[] arguments)
    {
        CliOutcome outcome = CliProcess.Run(directory.Path, arguments);
        Assert.True(outcome.Code == 0, outcome.Output + outcome.Errors);
        return outcome.Output + outcome.Errors;
    }
}
