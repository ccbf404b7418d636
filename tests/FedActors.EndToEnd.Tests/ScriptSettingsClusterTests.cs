namespace FedActors.EndToEnd.Tests;

/// <summary>Tests the settings that a cluster run passes to the sites' scripts, and the state that the scripts keep.</summary>
public sealed class ScriptSettingsClusterTests
{
    // The script requires the run's settings and arguments. It adds step x factor x the number of rounds that the site has
    // trained.
    private const string Script = """
        import argparse, array, fedactors
        parser = argparse.ArgumentParser()
        parser.add_argument("--factor", type=int, required=True)
        factor, step = parser.parse_args().factor, fedactors.settings["own"]["step"]
        model = {"w": array.array("f", [0.0])}
        for task in fedactors.tasks(model):
            assert (task.site, task.epochs, task.rounds) == ("node-0", 1, fedactors.settings["rounds"])
            task.state["done"] = task.state.get("done", 0) + 1
            model["w"][0] += step * factor * task.state["done"]
            task.count(77)
        """;

    private const string Run = """
        name = first
        run { rounds = 2, cohort = 1, uploads-min = 1, members-min = 1, deadline = 60 s }
        model { kind = python, from = first.safetensors, settings { own.step = 1, rounds = 2 }, arguments = ["--factor", 10] }
        data.source = declared
        training.automatic = false
        """;

    [Fact]
    public void Each_run_passes_its_own_settings_within_the_policy_of_a_node_that_stays_up()
    {
        using var cluster = new Cluster(Run);
        string[] own = Prepare(cluster);
        Site seed = cluster.Seed(), node = cluster.Node(
            0, [.. own, "node.policy={ runs = [\"*\"], settings = [\"own.*\", rounds], arguments = [\"--factor\"] }"]);
        string kit = cluster.Operator();
        seed.Until("run-ended");
        Assert.Equal(10 + 20, Weight(cluster, kit, "first"));

        OperatorCommand.Ask("start", cluster.RunFile, "--set", "name=reading", "--set", "model.arguments=[\"--data\", x]", "--kit", kit);
        node.Await("decision", line => line.GetProperty("run").GetString() == "reading");
        Assert.Contains("add \"--data\" to node.policy.arguments", node.Said("decision")[^1].Sentence, StringComparison.Ordinal);
        OperatorCommand.Ask("stop", "--yes", "--run", "reading", "--kit", kit);

        OperatorCommand.Ask("start", cluster.RunFile, "--set", "name=lacking", "--set", "model.arguments=[]", "--kit", kit);
        node.Await("passed-over");
        OperatorCommand.Ask("stop", "--yes", "--run", "lacking", "--kit", kit);

        OperatorCommand.Ask("start", cluster.RunFile, "--set", "name=last", "--set", "model.settings.own.step=20", "--kit", kit);
        seed.Until("run-ended", _ => seed.Said("run-ended").Length == 4);
        Assert.Equal(200 + 400, Weight(cluster, kit, "last"));
    }

    [Fact]
    public void The_state_of_a_script_outlives_its_node()
    {
        using var cluster = new Cluster(Run.Replace("rounds = 2", "rounds = 8", StringComparison.Ordinal));
        string[] own = Prepare(cluster);
        string directory = Path.GetDirectoryName(cluster.RunFile)!, again = Path.Combine(directory, "again");
        File.AppendAllText(Path.Combine(directory, "train.py"), """

                while task.round == 3 and not __import__("os").path.exists("again"):
                    __import__("time").sleep(0.05)
            """);
        Site seed = cluster.Seed(), node = cluster.Node(0, own);
        node.Until("task", line => line.GetProperty("round").GetInt32() == 2);
        node.Terminate();
        node.End();

        File.WriteAllText(again, "");
        cluster.Node(0, own);
        seed.Until("run-ended");

        Assert.Equal(10 * (8 * 9 / 2), Weight(cluster, cluster.Operator(), "first"));
    }

    [Fact]
    public void Concurrent_runs_have_scripts_and_state_of_their_own_which_outlive_the_node()
    {
        using var cluster = new Cluster(Run.Replace("rounds = 2", "rounds = 4", StringComparison.Ordinal));
        string[] own = [.. Prepare(cluster), "node.training-slots=2"];
        string directory = Path.GetDirectoryName(cluster.RunFile)!, kit = cluster.Operator();
        File.AppendAllText(Path.Combine(directory, "train.py"), """

                while task.round == 3 and not __import__("os").path.exists("again"):
                    __import__("time").sleep(0.05)
            """);
        Site seed = cluster.Seed(), node = cluster.Node(0, own);
        OperatorCommand.Ask("start", cluster.RunFile, "--now", "--set", "name=beside", "--set", "model.settings.own.step=20", "--kit", kit);
        node.Until("task", _ => node.Said("task").Count(line => line.Int("round") == 2) == 2);
        node.Terminate();
        node.End();

        File.WriteAllText(Path.Combine(directory, "again"), "");
        cluster.Node(0, own);
        seed.Until("run-ended", _ => seed.Said("run-ended").Length == 2);

        Assert.Equal((10 * 10, 200 * 10), (Weight(cluster, kit, "first"), Weight(cluster, kit, "beside")));
    }

    /// <summary>Writes the script and the initial model, and returns a node's settings.</summary>
    private static string[] Prepare(Cluster cluster)
    {
        ScriptClusterTests.RequirePython();
        string directory = Path.GetDirectoryName(cluster.RunFile)!, script = Path.Combine(directory, "train.py");
        File.WriteAllText(script, Script);
        File.WriteAllText(Path.Combine(directory, "own.conf"), """
            model { kind = python, script = train.py, settings.own.step = 0, arguments = ["--factor", 0] }, data.source = none
            """);
        OperatorCommand.Run("model", "first", Path.Combine(directory, "own.conf"), "--to", Path.Combine(directory, "first.safetensors"));
        return
        [
            "model.from=null", "model.settings=null", "model.arguments=null", $"model.script=\"{script}\"", "data.source=none",
            Cluster.AllowsUnmasked,
        ];
    }

    private static float Weight(Cluster cluster, string kit, string run)
    {
        string file = Path.Combine(Path.GetDirectoryName(cluster.RunFile)!, $"{run}-last.safetensors");
        OperatorCommand.Ask("model", "export", "--run", run, "--to", file, "--kit", kit);
        return BitConverter.ToSingle(File.ReadAllBytes(file).AsSpan()[^4..]);
    }
}
