using System.Globalization;
using System.Text.Json;
using FedActors.Sites.Records;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests that faulty sites are named under masks.</summary>
public sealed class FaultyClusterTests
{
    private const string Masked = """
        name = hospitals
        run { cohort = 4, uploads-min = 4, members-min = 4, rounds = 12, deadline = 60 s }
        aggregation { encryption = secagg, dropout-rate = 0, corruption-rate = 0 }
        training.automatic = true
        compression.automatic = true

        """;

    // Each task moves the weights a fifth of the way towards 1.
    private const string Script = """
        import array, random, fedactors
        model, noise = {"w": array.array("f", [0.0] * 64)}, random.Random(1)
        for task in fedactors.tasks(model, data=([[0.0]] * 20, [0] * 20), predict=lambda x: [[1.0, 0.0] for _ in x]):
            for x, y in task.batches():
                task.note(sum((1 - w) ** 2 for w in model["w"]))
            for i in range(64):
                model["w"][i] += 0.2 * (1 - model["w"][i]) + NOISE * noise.gauss(0, 1)
        """;

    [Fact]
    public void A_script_that_adds_noise_is_contained_and_named()
    {
        ScriptClusterTests.RequirePython();
        using var cluster = new Cluster(
            Masked + "model { kind = python, from = first.safetensors }, data { source = declared, declared.classes = 2 }");
        string Place(string name) => Path.Combine(Path.GetDirectoryName(cluster.RunFile)!, name);
        File.WriteAllText(Place("sound.py"), Script.Replace("NOISE", "0", StringComparison.Ordinal));
        File.WriteAllText(Place("broken.py"), Script.Replace("NOISE", "20", StringComparison.Ordinal));
        File.WriteAllText(
            Place("node.conf"),
            "model { kind = python, script = sound.py }, data.source = none, node.seeds = [\"https://localhost:1\"]");
        OperatorCommand.Run("model", "first", Place("node.conf"), "--to", Place("first.safetensors"));
        string kit = cluster.Operator();
        Site seed = cluster.Seed();
        for (int site = 0; site < 4; site++)
        {
            cluster.Node(
                site, "model.from=null", $"model.script=\"{Place(site == 2 ? "broken.py" : "sound.py")}\"", "data.source=none");
        }

        seed.Until("run-ended");

        Assert.Equal("node-2", Assert.Single(ReadFindings(kit, "faulty-updates")).GetProperty("site").GetString());
        OperatorCommand.Ask("model", "export", "--run", "hospitals", "--to", Place("last.safetensors"), "--kit", kit);
        byte[] weights = File.ReadAllBytes(Place("last.safetensors"))[^256..];
        Assert.InRange(weights.Chunk(4).Average(bytes => Math.Abs(1 - BitConverter.ToSingle(bytes))), 0, 0.25);
    }

    [Fact]
    public void A_reversed_label_is_asked_about_but_not_a_confirmed_unit_and_sizes_obey_the_policy()
    {
        using var cluster = new Cluster(
            Masked + "model.kind = softmax, data { source = declared, label = outcome, test-share = 0.3 }");
        string files = PatientTables.Write(cluster, 4, (site, patient) =>
            (patient with { IsIll = patient.IsIll != (site == 1), Pressure = patient.Pressure * (site == 2 ? 133 : 1) })
            .Line("age,ward,pressure,outcome", ',', "yes", "no", "surgery"));
        string kit = cluster.Operator();
        Site seed = cluster.Seed();
        for (int site = 0; site < 4; site++)
        {
            string policy = site == 3
                ? "runs = [hospitals], metrics = [examples, columns, column-sums, test-scores]" : "cell-min = 5";
            string file = string.Format(CultureInfo.InvariantCulture, files, site);
            string[] answers = site == 2 ? ["data.csv.confirmed-units=[pressure]"] : [];
            cluster.Node(site, [.. PatientTables.Data(file), .. answers, $"node.policy={{{policy}}}"]);
        }

        seed.Until("run-ended");

        (int code, _, string errors) = OperatorCommand.In(kit, "results", "--run", "hospitals", "--wait", "--kit", kit);
        Assert.Equal(3, code);
        Assert.Contains("the label may be reversed at node-1:", errors, StringComparison.Ordinal);
        Assert.DoesNotContain("pressure", errors, StringComparison.Ordinal);
        string[][] savers = [["results", "--to", "saved"], ["model", "export", "--to", "exported.safetensors"]];
        Assert.All(savers, command =>
        {
            Assert.Equal(3, OperatorCommand.In(kit, [.. command, "--run", "hospitals", "--kit", kit]).Code);
            Assert.Empty(Directory.GetFiles(kit, "*.safetensors", SearchOption.AllDirectories));
        });
        Assert.Equal([true, true, true, false], Enumerable.Range(0, 4).Select(site =>
            SiteLog.Read(Path.Combine(cluster.KitOf($"node-{site}"), "state"))
                .Any(entry => $"{entry.Values}".Contains("update-size"))));
    }

    private static JsonElement[] ReadFindings(string kit, string kind) =>
        [.. OperatorCommand.Ask("results", "--run", "hospitals", "--wait", "--kit", kit)
            .GetProperty("summary").GetProperty("findings")
            .EnumerateArray().Where(finding => finding.GetProperty("is").GetString() == kind)];
}
