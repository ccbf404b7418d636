using System.Diagnostics;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests runs whose model is defined only by the sites' scripts.</summary>
public sealed class ScriptClusterTests
{
    private const string Script = """
        import array, fedactors
        model = {"w": array.array("f", [1.0, 2.0])}
        for task in fedactors.tasks(model, data=([[0.0]], [0]), predict=lambda x: [[1.0, 0.0] for _ in x]):
            for x, y in task.batches():
                model["w"][0] += 1
            task.note(0.5)
        """;

    [Fact]
    public void A_run_is_started_with_weights_that_only_the_operator_has()
    {
        RequirePython();
        using var cluster = new Cluster("""
            name = first
            run { rounds = 1, cohort = 2, uploads-min = 2, members-min = 2, deadline = 60 s }
            model { kind = python, from = first.safetensors }
            data { source = declared, declared.classes = 2 }
            """);
        string directory = Path.GetDirectoryName(cluster.RunFile)!;
        File.WriteAllText(Path.Combine(directory, "train.py"), Script);
        File.WriteAllText(Path.Combine(directory, "node.conf"), "model { kind = python, script = train.py }, data.source = none, node.seeds = [\"https://localhost:1\"]");
        OperatorCommand.Run("model", "first", Path.Combine(directory, "node.conf"), "--to", Path.Combine(directory, "first.safetensors"));
        Site seed = cluster.Seed();
        foreach (int site in (int[])[0, 1])
        {
            cluster.Node(site, "model.from=null", $"model.script=\"{Path.Combine(directory, "train.py")}\"", "data.source=none");
        }

        seed.Until("run-ended");
        File.WriteAllText(Path.Combine(directory, "train.py"), Script.Replace("[1.0, 2.0]", "[5.0, 7.0]", StringComparison.Ordinal));
        OperatorCommand.Run("model", "first", Path.Combine(directory, "node.conf"), "--to", Path.Combine(directory, "second.safetensors"));
        string kit = cluster.Operator();
        OperatorCommand.Ask("start", cluster.RunFile, "--set", "name=second", "--set", $"model.from=\"{Path.Combine(directory, "second.safetensors")}\"", "--kit", kit);
        seed.Until("run-ended", _ => seed.Said("run-ended").Length > 1);

        OperatorCommand.Ask("model", "export", "--run", "second", "--round", "0", "--to", Path.Combine(directory, "begun.safetensors"), "--kit", kit);
        Assert.Equal(File.ReadAllBytes(Path.Combine(directory, "second.safetensors"))[^8..], File.ReadAllBytes(Path.Combine(directory, "begun.safetensors"))[^8..]);

        // Run enough rounds that the early models are pruned.
        OperatorCommand.Ask("start", cluster.RunFile, "--set", "name=third", "--set", "run.rounds=12", "--set", $"model.from=\"{Path.Combine(directory, "second.safetensors")}\"", "--kit", kit);
        seed.Until("run-ended", line => line.GetProperty("rounds").GetInt32() == 12);
        seed.Terminate();
        seed.End();
        cluster.Seed().Until("run-ended", line => line.GetProperty("rounds").GetInt32() == 12);
    }

    [Fact]
    public void A_model_of_many_tensors_and_several_pieces_is_summed_under_masks()
    {
        const int Tensors = 1100, Length = 1000;
        RequirePython();
        using var cluster = new Cluster("""
            name = many
            run { rounds = 1, cohort = 4, members-min = 4, deadline = 120 s }
            aggregation { encryption = secagg-plus, dropout-rate = 0, corruption-rate = 0, stage-timeout = 60 s }
            training { automatic = false, clip-norm = 4 }
            model { kind = python, from = first.safetensors }

            # A busy machine looks like a slow link, for which the new model would be rounded.
            compression.automatic = false
            data { source = declared, declared.classes = 2 }
            """);
        string directory = Path.GetDirectoryName(cluster.RunFile)!, script = Path.Combine(directory, "train.py");
        File.WriteAllText(script, $$"""
            import array, fedactors
            model = {f"model.layers.{i:04}.self_attn.q_proj.weight": array.array("f", [i] * {{Length}}) for i in range({{Tensors}})}
            for task in fedactors.tasks(model, data=([[0.0]], [0])):
                for values in model.values():
                    values[-1] += 1 / 16
            """);
        string node = Path.Combine(directory, "node.conf"), result = Path.Combine(directory, "result.safetensors");
        File.WriteAllText(node, "model { kind = python, script = train.py }, data.source = none, node.seeds = [\"https://localhost:1\"]");
        OperatorCommand.Run("model", "first", node, "--to", Path.Combine(directory, "first.safetensors"));
        Site seed = cluster.Seed();
        foreach (int site in Enumerable.Range(0, 4))
        {
            cluster.Node(site, "model.from=null", $"model.script=\"{script}\"", "data.source=none");
        }

        seed.Until("run-ended");
        OperatorCommand.Ask("model", "export", "--to", result, "--kit", cluster.Operator());

        float[] expected = [.. Enumerable.Range(0, Tensors * Length).Select(i => (i / Length) + (i % Length == Length - 1 ? 1 / 16f : 0))];
        ReadOnlySpan<byte> values = File.ReadAllBytes(result).AsSpan()[^(expected.Length * sizeof(float))..];
        float[] found = System.Runtime.InteropServices.MemoryMarshal.Cast<byte, float>(values).ToArray();
        int[] wrong = [.. Enumerable.Range(0, found.Length).Where(at => found[at] != expected[at])];
        Assert.True(wrong is [], $"{wrong.Length} values differ, up to {wrong.LastOrDefault()}: "
            + string.Join(", ", wrong.Take(10).Select(at => $"{found[at]} for {expected[at]} at {at}")));
    }

    [Fact]
    public void A_script_trains_under_narrow_masks_through_a_sudden_large_update()
    {
        const int Length = 100_000;
        RequirePython();
        using var cluster = new Cluster("""
            name = narrow
            run { rounds = 4, cohort = 4, members-min = 4, deadline = 120 s }
            aggregation { encryption = secagg-plus, stage-timeout = 60 s }
            training.automatic = false
            model { kind = python, from = first.safetensors }
            data { source = declared, declared.classes = 2 }
            """);
        string PathOf(string file) => Path.Combine(Path.GetDirectoryName(cluster.RunFile)!, file);
        File.WriteAllText(PathOf("train.py"), $$"""
            import array, math, fedactors
            weights = array.array("f", [0] * {{Length}})
            for task in fedactors.tasks({"weights": weights}, data=([[0.0]], [0])):
                for i in range({{Length}}):
                    weights[i] += math.sin(i) * (task.centre + 1) / 2.5 * (0.01 if task.round < 3 else 0.49)
            """);
        File.WriteAllText(PathOf("node.conf"),
            "model { kind = python, script = train.py }, data.source = none, node.seeds = [\"https://localhost:1\"]");
        OperatorCommand.Run("model", "first", PathOf("node.conf"), "--to", PathOf("first.safetensors"));
        Site seed = cluster.Seed();
        foreach (int site in Enumerable.Range(0, 4))
        {
            cluster.Node(site, "model.from=null", $"model.script=\"{PathOf("train.py")}\"", "data.source=none", "data.centres=4");
        }

        seed.Until("run-ended");
        OperatorCommand.Ask("model", "export", "--to", PathOf("result.safetensors"), "--kit", cluster.Operator());

        byte[] weights = File.ReadAllBytes(PathOf("result.safetensors"))[^(sizeof(float) * Length)..];
        double error = Math.Sqrt(Enumerable.Range(0, Length)
            .Average(i => Math.Pow(BitConverter.ToSingle(weights, sizeof(float) * i) - Math.Sin(i), 2)));
        Assert.Contains("round 3", Assert.Single(seed.Said("round-failed")).Sentence, StringComparison.OrdinalIgnoreCase);

        // A wide ring in the last round would be more exact than the lower bound.
        Assert.InRange(error, 1e-3, 0.08);
    }

    [Fact]
    public void A_site_whose_model_has_other_tensors_is_turned_away_and_the_others_train_on()
    {
        RequirePython();
        using var cluster = new Cluster("""
            name = mixed
            run { rounds = 2, cohort = 1, uploads-min = 1, members-min = 1, deadline = 60 s }
            model { kind = python, from = first.safetensors }
            data { source = declared, declared.classes = 2 }
            """);
        string directory = Path.GetDirectoryName(cluster.RunFile)!, script = Path.Combine(directory, "train.py"), other = Path.Combine(directory, "other.py");
        File.WriteAllText(script, Script);
        File.WriteAllText(other, Script.Replace("[1.0, 2.0]", "[1.0, 2.0, 3.0]", StringComparison.Ordinal));
        File.WriteAllText(Path.Combine(directory, "node.conf"), "model { kind = python, script = train.py }, data.source = none, node.seeds = [\"https://localhost:1\"]");
        OperatorCommand.Run("model", "first", Path.Combine(directory, "node.conf"), "--to", Path.Combine(directory, "first.safetensors"));
        Site seed = cluster.Seed();

        Site odd = cluster.Node(0, "model.from=null", "data.source=none", $"model.script=\"{other}\"");
        odd.Await("run-trouble");
        cluster.Node(1, "model.from=null", "data.source=none", $"model.script=\"{script}\"");

        Assert.Contains("trains a model with the tensors w[2]; this node is set up for w[3]", odd.Await("run-trouble").Sentence,
            StringComparison.Ordinal);
        seed.UntilRound(2);
        Assert.Contains("last refusal of node-0: bad-tensors: the node's model has different tensors: w[3]", OperatorCommand.Run("members", "--kit", cluster.Operator()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[1.0, 2.0]", "[1.0, 2.0, 3.0]", "not-connected", "this node is set up for w[3]")]
    [InlineData("import array", "import no_such_module", "passed-over", "No module named 'no_such_module'")]
    public void A_node_whose_script_does_not_suit_a_later_run_says_so_and_stays(string before, string after, string happened, string reason)
    {
        RequirePython();
        using var cluster = new Cluster("""
            name = first
            run { rounds = 1, cohort = 1, uploads-min = 1, members-min = 1, deadline = 60 s }
            model { kind = python, from = first.safetensors }
            data { source = declared, declared { features = 2, classes = 2 } }
            """);
        string directory = Path.GetDirectoryName(cluster.RunFile)!, script = Path.Combine(directory, "train.py"), rows = Path.Combine(directory, "rows.csv");
        File.WriteAllLines(rows,
            ["age,pressure,ill", .. Enumerable.Range(0, 12).Select(row => $"{40 + row},{120 + row},{(row < 6 ? "no" : "yes")}")]);
        File.WriteAllText(script, """
            import array, fedactors
            for task in fedactors.tasks({"w": array.array("f", [1.0, 2.0])}, predict=lambda x: [[0.5, 0.5]] * len(x)):
                task.note(0.5)
            """);
        string[] own = ["model.from=null", $"model.script=\"{script}\"", "data.source=csv", $"data.csv.file=\"{rows}\"", "data.csv.label=ill"];
        File.WriteAllText(Path.Combine(directory, "node.conf"), $"model {{ kind = python, script = \"{script}\" }}, data {{ source = csv, csv {{ file = \"{rows}\", label = ill }} }}, node.seeds = [\"https://localhost:1\"]");
        OperatorCommand.Run("model", "first", Path.Combine(directory, "node.conf"), "--to", Path.Combine(directory, "first.safetensors"));
        Site seed = cluster.Seed(), node = cluster.Node(0, [.. own, Cluster.AllowsUnmasked]);
        seed.Until("run-ended");

        File.WriteAllText(script, File.ReadAllText(script).Replace(before, after, StringComparison.Ordinal));
        OperatorCommand.Ask("start", cluster.RunFile, "--set", "name=second", "--kit", cluster.Operator());
        node.Await(happened, line => line.GetProperty("reason").GetString()!.Contains(reason, StringComparison.Ordinal));
        node.Terminate();
        Assert.Equal((0, ""), node.End());
    }

    [Fact]
    public void A_module_and_a_saved_network_with_the_same_tensors_are_trained_together()
    {
        string assembly = Shared.BuiltProgram.PathOf("My.Networks");
        string python = PictureClusterTests.RequireTrainers();
        using var cluster = new Cluster("""
            name = own
            run { rounds = 2, cohort = 2, uploads-min = 2, members-min = 2, deadline = 60 s }
            model { kind = module, from = first.safetensors }
            data { source = declared, declared { features = 4, classes = 3 } }
            """);
        string directory = Path.GetDirectoryName(cluster.RunFile)!, net = Path.Combine(directory, "net.pt");
        File.WriteAllText(Path.Combine(directory, "save.py"), $$"""
            import torch
            class Small(torch.nn.Module):
                def __init__(self):
                    super().__init__()
                    self.hidden = torch.nn.Linear(4, 16)
                    self.last = torch.nn.Linear(16, 3)
                def forward(self, x):
                    return self.last(torch.relu(self.hidden(x)))
            torch.jit.script(Small()).save("{{net}}")
            """);
        using (Process save = Process.Start(python, [Path.Combine(directory, "save.py")]))
        {
            save.WaitForExit();
        }

        const string Rows = "data { source = blobs, centres = 2, blobs { features = 4, classes = 3 } }";
        string module = $"model {{ kind = module, assembly = \"{assembly}\", class = Small }}";
        File.WriteAllText(Path.Combine(directory, "node.conf"), $"{module}, {Rows}, node.seeds = [\"https://localhost:1\"]");
        OperatorCommand.Run("model", "first", Path.Combine(directory, "node.conf"), "--to", Path.Combine(directory, "first.safetensors"));
        Site seed = cluster.Seed("seed-node.exit-when-run-ends=true");
        string[] rows = ["model.from=null", "data.source=blobs", "data.centres=2", "data.blobs.features=4", "node.exit-when-run-ends=true"];
        cluster.Node(0, [.. rows, $"model.assembly=\"{assembly}\"", "model.class=Small"]);
        cluster.Node(1, [.. rows, "model.kind=torchscript", $"model.script=\"{net}\""]);

        seed.Until("round", line => line.GetProperty("round").GetInt32() == 2 && line.GetProperty("counted").GetInt32() == 2);
        Assert.Equal((0, ""), seed.End());
    }

    [Fact]
    public void A_script_and_a_saved_network_train_the_same_head_together()
    {
        string python = PictureClusterTests.RequireTrainers();
        using var cluster = new Cluster("""
            name = tuned
            run { rounds = 2, cohort = 2, uploads-min = 2, members-min = 2, deadline = 60 s }
            model { kind = torchscript, from = first.safetensors }
            training.parameters = ["2.*"]
            data { source = declared, declared { features = 4, classes = 3 } }
            """);
        string directory = Path.GetDirectoryName(cluster.RunFile)!, net = Path.Combine(directory, "net.pt"), script = Path.Combine(directory, "train.py");
        File.WriteAllText(Path.Combine(directory, "save.py"), $"import torch\nn = torch.nn\ntorch.jit.script(n.Sequential(n.Linear(4, 16), n.ReLU(), n.Linear(16, 3))).save('{net}')\n");
        File.WriteAllText(script, $$"""
            import fedactors
            import torch
            model = torch.nn.Sequential(torch.nn.Linear(4, 16), torch.nn.ReLU(), torch.nn.Linear(16, 3))
            model.load_state_dict(torch.jit.load("{{net}}").state_dict())
            for task in fedactors.tasks(model):
                optimizer = torch.optim.SGD(model.parameters(), lr=task.learning_rate)
                for x, y in task.batches():
                    optimizer.zero_grad()
                    task.backward(torch.nn.functional.cross_entropy(model(x), y))
                    optimizer.step()
            """);
        using (Process save = Process.Start(python, [Path.Combine(directory, "save.py")]))
        {
            save.WaitForExit();
        }

        const string Rows = "data { source = blobs, centres = 2, blobs { features = 4, classes = 3 } }";
        File.WriteAllText(Path.Combine(directory, "node.conf"), $"model {{ kind = torchscript, script = \"{net}\" }}, {Rows}, node.seeds = [\"https://localhost:1\"]");
        OperatorCommand.Run("model", "first", Path.Combine(directory, "node.conf"), "--to", Path.Combine(directory, "first.safetensors"));
        Site seed = cluster.Seed("seed-node.exit-when-run-ends=true");
        string[] rows = ["model.from=null", "data.source=blobs", "data.centres=2", "data.blobs.features=4", "node.exit-when-run-ends=true"];
        cluster.Node(0, [.. rows, "model.kind=python", $"model.script=\"{script}\"", $"trainer.python={python}"]);
        cluster.Node(1, [.. rows, $"model.script=\"{net}\""]);

        seed.Until("round", line => line.GetProperty("round").GetInt32() == 2 && line.GetProperty("counted").GetInt32() == 2);
        Assert.Equal((0, ""), seed.End());
    }

    internal static void RequirePython()
    {
        try
        {
            using Process python = Process.Start("python3", ["-c", ""]);
            python.WaitForExit();
        }
        catch (System.ComponentModel.Win32Exception)
        {
            Assert.Skip("There is no python3 here.");
        }
    }
}
