using System.Text.RegularExpressions;

namespace FedActors.EndToEnd.Tests;

/// <summary><c>start --model FILE</c> on a machine without data, for sites without code.</summary>
public sealed class PackedCodeTests : IDisposable
{
    private const string Unconfined = "trainer.sandbox.kind=none";
    private readonly StandingCluster _cluster = new(sites: 2);

    public PackedCodeTests() => ScriptClusterTests.RequirePython();

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void The_sites_are_asked_once_for_their_shape_and_the_code_outlasts_the_leader()
    {
        Site seed = _cluster.Seed();
        Site[] nodes = [Node(0), Node(1)];
        File.WriteAllText(_cluster.PathOf("step.txt"), "3");
        Write("fedactors.features * fedactors.classes", "float(open('step.txt').read())");

        (int code, string errors) = Start("--label", "died");
        Assert.True(code == 3 && errors.Contains("names them: step.txt", StringComparison.Ordinal), errors);

        Array.ForEach(nodes, StandingCluster.Stop);
        (code, errors) = Start("--label", "died", "--set", "model.files=[step.txt]");
        Assert.True(code == 0 && errors.Contains("2 features and 2 classes: 4 parameters", StringComparison.Ordinal), errors);
        Assert.Contains("Updates are masked, so the seed node sees only their sum", errors, StringComparison.Ordinal);
        string digest = Regex.Match(errors, "[0-9a-f]{64}").Value;
        StandingCluster.Stop(seed);
        seed = _cluster.Seed();
        _ = (Node(0), Node(1));
        Array.ForEach([0, 1], site => _cluster.Decide(site, "approve", "own"));

        Assert.Equal(2 * 3, LastWeight());
        Assert.Matches(@"^shape-\w+ finished,own finished$", string.Join(',', _cluster.Listed()));
        _cluster.Ask("model", "export", "--run", "own", "--format", "code", "--to", _cluster.PathOf("fetched"));
        Assert.Equal("3", File.ReadAllText(_cluster.PathOf("fetched/step.txt")));
        Assert.Contains($"code: {digest}", OperatorCommand.Run("model", "show", _cluster.PathOf("own.safetensors")));
        _cluster.Try("audit", "--csv", _cluster.PathOf("audit.csv"));
        Assert.Contains($"with code {digest}", File.ReadAllText(_cluster.PathOf("audit.csv")));
        Assert.Contains(digest, seed.Said("run-code")[0].Sentence);

        (code, errors) = Start(
            "--label", "died", "--set", "model.files=[step.txt]", "--set", "data.declared.features=3", "--set", "name=other",
            "--wait");
        Assert.True(code == 3 && errors.Contains("the sites now have 2 features", StringComparison.Ordinal), errors);

        (code, errors) = Start("--label", "died", "--set", $"model.from=\"{_cluster.PathOf("own.safetensors")}\"");
        Assert.True(code == 3 && errors.Contains("error: trying the code", StringComparison.Ordinal), errors);
    }

    [Fact]
    public void A_region_passes_on_code_and_a_model_that_its_own_file_does_not_name()
    {
        _cluster.Seed();
        using Cluster region = _cluster.Cluster.Region(
            "north", 10, "name = regional, data.source = none, model.kind = none, run.uploads-min = 1");
        region.Seed();
        region.Node(0, "model.kind=softmax", "data.source=csv", $"data.csv.file=\"{_cluster.PathOf("0.csv")}\"", Unconfined,
            Cluster.AllowsUnmasked);
        Write("1", "fedactors.settings['step'] + int(sys.argv[1])");

        Assert.Equal(0, Start("--set", "data.source=none", "--set", "run.members-min=1",
            "--set", "model.settings.step=2", "--set", "model.arguments=[3]").Code);
        StandingCluster.Until(
            "the request", () => OperatorCommand.Try("site", "approve", "own", "--kit", region.KitOf("node-0")).Code == 0);

        Assert.Equal(2 * 5, LastWeight());
    }

    private Site Node(int site) => _cluster.Node(site, Unconfined);

    private void Write(string length, string step) => File.WriteAllText(_cluster.PathOf("train.py"), $$"""
        import array, sys, fedactors
        model, step = {"w": array.array("f", [0.0] * ({{length}}))}, {{step}}
        for task in fedactors.tasks(model):
            model["w"][-1] += step
            task.count(50)
        """);

    private (int Code, string Errors) Start(params string[] options) => _cluster.Try(
    [
        "start", "--model", _cluster.PathOf("train.py"), "--set", "name=own", "--set", "run.rounds=2", "--set",
        "training.automatic=false", "--set", "strategy.schedule.kind=constant", .. options,
    ]);

    private float LastWeight()
    {
        _cluster.Await("own", "finished");
        _cluster.Ask("model", "export", "--run", "own", "--to", _cluster.PathOf("own.safetensors"));
        return BitConverter.ToSingle(File.ReadAllBytes(_cluster.PathOf("own.safetensors")).AsSpan()[^4..]);
    }
}
