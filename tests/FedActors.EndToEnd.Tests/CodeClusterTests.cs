using System.Text.Json;

namespace FedActors.EndToEnd.Tests;

/// <summary>The code that trains is the code that the run names. Each task adds the number in the site's step.py.</summary>
public sealed class CodeClusterTests : IDisposable
{
    private const string Script = """
        import array, os, fedactors, step
        model = {"w": array.array("f", [0.0])}
        for task in fedactors.tasks(model):
            if task.round == 2 and os.path.exists("edit"):
                os.replace("edit", "step.py")
                os._exit(1)
            model["w"][0] += step.size
            task.count(50)
        """;

    private const string Run = """
        data.source = none
        training.automatic = false
        model { kind = python, from = first.safetensors }
        run { rounds = 2, cohort = 2, members-min = 2, uploads-min = 2, deadline = 60 s }
        """;

    private const string Named = $"{Run}\nmodel {{ script = office/train.py, code = installed }}";

    private readonly StandingCluster _cluster = new(sites: 2);

    public CodeClusterTests()
    {
        ScriptClusterTests.RequirePython();
        Array.ForEach(["office", "0", "1"], folder => Write(folder, step: 1));
        File.WriteAllText(_cluster.PathOf("own.conf"), "model { kind = python, script = office/train.py }, data.source = none");
        OperatorCommand.Run("model", "first", _cluster.PathOf("own.conf"), "--to", _cluster.PathOf("first.safetensors"));
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_standing_cluster_trains_only_the_code_that_each_run_names()
    {
        _cluster.Seed();
        Site[] nodes = [Node(0), Node(1)];

        // The nodes started their scripts before the files changed.
        Array.ForEach(["office", "0", "1"], folder => Write(folder, step: 2));
        Assert.Equal("", StandingCluster.Text(_cluster.Run("same", $"{Named}\nmodel.code = same"), "codeWarning"));
        Assert.Equal(2 * 2, Weight("same"));

        Write("office", step: 30);
        JsonElement declined = _cluster.Run("edited", Named, outcome: "failed");
        Assert.Contains("differs from the run's train.py", StandingCluster.Text(declined, "detail"), StringComparison.Ordinal);
        Assert.Contains("step.py (", nodes[0].Said("decision")[^1].Sentence, StringComparison.Ordinal);

        Array.ForEach(["0", "1"], folder => Write(folder, step: 30));
        _cluster.Follow(declined, "resume");
        _cluster.Await("edited", "finished");
        Assert.Equal(2 * 30, Weight("edited"));

        (int code, string errors) = _cluster.Start("absent", $"{Run}\nmodel.script = better.py", "--wait");
        Assert.Equal(3, code);
        Assert.Contains("better.py is not on this machine", errors, StringComparison.Ordinal);
        Assert.Contains("differs from the run's better.py", errors, StringComparison.Ordinal);
    }

    [Fact]
    public void Sites_that_differ_are_named_also_after_a_restart_and_keep_training()
    {
        Write("1", step: 300);
        Site seed = _cluster.Seed();
        _ = (Node(0, Cluster.AllowsUnmasked), Node(1, Cluster.AllowsUnmasked));
        _cluster.Run("unnamed", Run);
        _cluster.Run("waived", $"{Named}\nmodel.code = any");
        _cluster.Run("without", $"{Named}\nrun {{ members-min = 1, uploads-min = 1 }}");
        Assert.Equal(2, seed.Said("code").Count(line => line.Sentence.Contains("different code", StringComparison.Ordinal)));
        StandingCluster.Stop(seed);
        _cluster.Seed();

        Assert.Equal((1 + 300, 1 + 300, 2), (Weight("unnamed"), Weight("waived"), Weight("without")));
        Assert.Matches(@"warning: .*different code: \w{12} at node-\d; \w{12} at node-\d", Text("status", "unnamed"));
        Assert.Contains("different code", Text("centres", "waived"), StringComparison.Ordinal);
        Assert.Matches("node-1.*differs from the run's train.py", Text("status", "without"));
    }

    [Fact]
    public void A_trainer_that_restarts_after_an_edit_does_not_train()
    {
        File.WriteAllText(_cluster.PathOf("1/edit"), "size = 300");
        _cluster.Seed();
        _ = (Node(0), Node(1));

        JsonElement failed = _cluster.Run("first", Named, outcome: "failed");

        Assert.Contains("node-1 has declined the run: its code", StandingCluster.Text(failed, "detail"), StringComparison.Ordinal);
        Assert.Equal(1, Weight("first"));
    }

    [Fact]
    public void The_sites_of_a_region_compare_their_code_with_the_parents()
    {
        Write("1", step: 300);
        _cluster.Seed();
        using Cluster region = _cluster.Cluster.Region("north", 10, $$"""
            name = regional, data.source = none, model { kind = python, from = "{{_cluster.PathOf("first.safetensors")}}" }
            """);
        region.Seed();
        Site node = region.Node(1, [.. Settings(1), "model.from=null"]);

        Assert.Equal(0, _cluster.Start("above", Named).Code);

        node.Until("decision", line => line.GetProperty("decision").GetString() == "declined");
        Assert.Contains("the run names train.py", node.Said("decision")[^1].Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void A_begun_run_keeps_its_digest_at_a_seed_node_that_lacks_the_file()
    {
        string[] own =
        [
            "name=own", "data.source=none", "model.kind=python", "run.cohort=1", "training.automatic=false",
            $"model.from=\"{_cluster.PathOf("first.safetensors")}\"",
            $"model.script=\"{_cluster.PathOf("office/train.py")}\"",
        ];
        Site seed = _cluster.Seed([.. own, "run.rounds=1"]), node = Node(0, Cluster.AllowsUnmasked);
        seed.Until("run-ended");
        StandingCluster.Stop(seed);
        File.Delete(_cluster.PathOf("office/train.py"));
        Write("0", step: 300);

        _cluster.Seed([.. own, "run.rounds=2"]);

        node.Until("decision", line => line.GetProperty("decision").GetString() == "declined");
        Assert.Equal(1, Weight("own"));
    }

    private void Write(string folder, int step)
    {
        Directory.CreateDirectory(_cluster.PathOf(folder));
        File.WriteAllText(_cluster.PathOf($"{folder}/train.py"), Script);
        File.WriteAllText(_cluster.PathOf($"{folder}/step.py"), $"size = {step}");
    }

    private string[] Settings(int site) =>
        ["data.source=none", "model.kind=python", $"model.script=\"{_cluster.PathOf($"{site}/train.py")}\""];

    private Site Node(int site, params string[] more) => _cluster.Node(site, [.. Settings(site), "data.csv=null", .. more]);

    private string Text(string command, string run) =>
        OperatorCommand.Run(command, "--run", run, "--kit", _cluster.Cluster.Operator());

    /// <summary>Masks change the last digit of a float, so the weight is rounded.</summary>
    private float Weight(string run)
    {
        _cluster.Ask("model", "export", "--run", run, "--partial", "--to", _cluster.PathOf($"{run}-last.safetensors"));
        byte[] model = File.ReadAllBytes(_cluster.PathOf($"{run}-last.safetensors"));
        return MathF.Round(BitConverter.ToSingle(model.AsSpan()[^4..]), digits: 5);
    }
}
