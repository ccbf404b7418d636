using System.Text.Json.Nodes;
using FedActors.Analyses.SavedModels.TreeFiles;
using Microsoft.Extensions.DependencyInjection;

namespace FedActors.Promises.Tests;

/// <summary>What stewards find in their kits after runs on a real cluster.</summary>
public sealed class TakeHomeTests
{
    private const string Exits = "node.exit-when-run-ends=true";
    private const int Inputs = 8;

    private readonly string _folder = Scratch.CreatePath("first");
    private readonly Random _random = new(1);

    [Fact]
    public void Without_the_seed_node_a_site_beats_its_own_regression_and_later_sees_whether_to_switch()
    {
        double[][] own = Draw(60, extra: 3), fresh = Draw(2000, extra: 3);
        Init([("north", Draw(600, 0)), ("south", Draw(300, 1)), ("east", own)], "--label", "days", "--regression");
        var east = new Steward(_folder, "east");
        using ServiceProvider host = new ServiceCollection()
            .AddFederatedModel<Dictionary<string, object?>>($"{east.Models}/first", reload: true).BuildServiceProvider();
        var served = host.GetRequiredService<IFederatedModel<Dictionary<string, object?>>>();
        using (var cluster = new HostedCluster(_folder, ["north", "south"]))
        {
            AwaitEnd(cluster.StartNode("east", Exits).Ended);
        }

        Steward.Await(() => served.Current is not null, () => $"{east.ReadResults("first")}");
        double Predict(double[] row) => served.Predict(row[..Inputs].Index().ToDictionary(
            cell => $"x{cell.Index}", object? (cell) => cell.Item)).Value!.Value;
        Func<double[], double> alone = FitLeastSquares(own);
        Assert.InRange(
            fresh.Sum(row => Math.Pow(Predict(row) - row[^1], 2)), 0, fresh.Sum(row => Math.Pow(alone(row) - row[^1], 2)));
        Assert.Contains("(the combined model)", east.Ask("site", "results").Output, StringComparison.Ordinal);
        Assert.Contains("final model", File.ReadAllText($"{east.Models}/../site-log.jsonl"), StringComparison.Ordinal);
        east.Ask("model", "export", "--to", $"{_folder}/east.onnx").RequireSuccess(Reason.Refused);

        byte[] before = File.ReadAllBytes($"{east.Models}/first/model.safetensors");
        File.AppendAllLines(LocateTable("east"), Draw(400, extra: 8, shift: 2).Select(row => string.Join(',', row)));
        using (var cluster = new HostedCluster(_folder, ["north", "south", "east"]))
        {
            cluster.Ask("start", $"{_folder}/run.conf", "--set", "name=\"../next month\"").RequireSuccess(Reason.Refused);
            Assert.StartsWith(
                $"{east.Models}/___next_month-", $"{east.AwaitModel("../next month")["file"]}", StringComparison.Ordinal);
        }

        JsonNode earlier = east.ReadResults("../next month")["results"]![0]!["result"]!["assessment"]!["earlier"]!;
        Assert.Equal(("first", true), ((string?)earlier["run"], (bool?)earlier["shouldSwitch"]));
        Assert.Equal(["days", "x0"], earlier["driftedColumns"]!.AsArray().Select(name => $"{name}").Order());
        Assert.Equal(before, File.ReadAllBytes($"{east.Models}/first/model.safetensors"));
    }

    [Fact]
    public void An_offline_site_gets_the_model_despite_failed_writes_and_declining_or_revoked_sites_get_none()
    {
        string[] trainers = ["north", "offline", "revoked"];
        Init([.. trainers.Append("declines").Select(site => (site, Draw(60, 0)))], "--label", "days", "--regression",
            "--set", "run.rounds=1000000", "--set", "run.members-min=3", "--set", "run.uploads-min=3");
        Steward offline = new(_folder, "offline"), revoked = new(_folder, "revoked");
        using (var cluster = new HostedCluster(_folder, trainers))
        {
            cluster.StartNode("declines", "node.policy.runs=[other]");
            string ReadLogs() => File.ReadAllText(cluster.SeedLog);
            Steward.Await(() => ReadLogs().Contains("\"event\":\"round\"", StringComparison.Ordinal)
                && ReadLogs().Contains("\"event\":\"decision\"", StringComparison.Ordinal), ReadLogs);
        }

        Command.Run("provision", "revoke", "--ca", $"{_folder}/ca", "--name", "revoked").RequireSuccess(Reason.Refused);
        File.Copy($"{_folder}/ca/revoked.crl", $"{_folder}/kits/seed-1/revoked.crl", overwrite: true);
        using var successor = new HostedCluster(_folder, []);
        Steward.Await(() => successor.Ask("stop", "--yes", "--run", "first").Code == 0, () => "The run cannot be stopped.");
        JsonNode Visit(Steward site)
        {
            AwaitEnd(successor.StartNode(site.Site, Exits).Ended);
            return site.ReadResults("first")["models"]![0]!;
        }

        // A folder in the place of a temporary file makes its write fail.
        foreach ((string blocked, string stage) in
            (ValueTuple<string, string>[])[("download", "awaited"), ("result.json", "received")])
        {
            DirectoryInfo obstacle = Directory.CreateDirectory($"{offline.Models}/first/{blocked}.tmp");
            JsonNode failed = Visit(offline);
            Assert.Equal(stage, $"{failed["stage"]}");
            Assert.Contains("tries again", $"{failed["problem"]}", StringComparison.Ordinal);
            Assert.False(File.Exists($"{offline.Models}/first/model.safetensors"));
            obstacle.Delete();
        }

        JsonNode model = Visit(offline);
        successor.Ask("model", "export", "--to", $"{_folder}/model.safetensors").RequireSuccess(Reason.NoModel);
        Assert.Equal("complete", $"{model["stage"]}");
        Assert.Equal(File.ReadAllBytes($"{_folder}/model.safetensors"), File.ReadAllBytes($"{model["global"]}"));
        Assert.Null(Visit(revoked)["file"]);

        // The seed node decides, whatever a site's own record says.
        var declines = new Steward(_folder, "declines");
        Assert.False(Directory.Exists(declines.Models));
        Directory.Move(revoked.Models, declines.Models);
        Assert.Equal("refused", $"{Visit(declines)["stage"]}");
    }

    [Fact]
    public void A_sites_trees_have_its_own_covers_and_no_gains()
    {
        Init([("north", Draw(300, 0)), ("south", Draw(200, 1)), ("east", Draw(60, 3))], "--label", "days", "--regression",
            "--model", "trees", "--set", "model.trees.count=3");
        using var cluster = new HostedCluster(_folder, ["north", "south", "east"]);

        var file = TreeModelFile.Open($"{new Steward(_folder, "east").AwaitModel("first")["global"]}");

        Assert.Equal([60, 60, 60], file!.Model.Trees.Select(tree => (int)tree.Nodes[0].Cover));
        Assert.All(file.Model.Trees.SelectMany(tree => tree.Nodes), node => Assert.Equal(0, node.Gain));
    }

    [Fact]
    public void Each_regression_of_a_run_predicts_a_sites_rows_without_the_other_sites_effects()
    {
        Init([("north", Draw(200, 0)), ("south", Draw(200, 1)), ("east", Draw(200, 3))],
            "--analysis", "glm", "--family", "gaussian",
            "--formula", "days ~ x0", "--set", "node.policy.permissions=[event-times]");
        foreach (string table in ((string[])["north", "south", "east"]).Select(LocateTable))
        {
            File.WriteAllLines(
                table, File.ReadAllLines(table).Select((line, at) => at == 0 ? $"{line},left" : $"{line},{at % 2}"));
        }

        File.WriteAllText($"{_folder}/several.conf", """
            name = several, run.members-min = 3
            analyses.crossed { kind = glm, family = gaussian, formula = "days ~ x0 * site + x1" }
            analyses.nested { kind = glm, family = gaussian, formula = "days ~ 0 + site + x0:site" }
            analyses.hazard { kind = cox, baseline = common, grid = 2, formula = "Surv(days, left) ~ x0 + site" }
            """);
        File.WriteAllText($"{_folder}/new.csv", "x0,x1,site\n1.5,-1,south\n-0.5,1,south\n");
        var south = new Steward(_folder, "south");
        using var cluster = new HostedCluster(_folder, ["north", "south", "east"]);
        cluster.Ask("start", $"{_folder}/several.conf", "--wait", "--to", $"{_folder}/all").RequireSuccess(Reason.Refused);
        foreach (string name in (string[])["crossed", "nested", "hazard"])
        {
            double[] Predict(string model)
            {
                string[] time = name == "hazard" ? ["--time", "22"] : [];
                Command.Run(["predict", "--model", model, "--data", $"{_folder}/new.csv", "--to", $"{model}.csv", .. time])
                    .RequireSuccess(Reason.Refused);
                return [.. File.ReadLines($"{model}.csv").Skip(1).Select(line => (double)JsonNode.Parse(line.Split(',')[^2])!)];
            }

            string own = $"{south.Models}/several-{name}/global.safetensors";
            Steward.Await(() => File.Exists(own), () => $"{south.ReadResults("several")}");
            Assert.Equal(
                Predict($"{_folder}/all/model-{name}.safetensors"), Predict(own), (one, other) => Math.Abs(one - other) < 1e-9);
            Assert.DoesNotMatch("north|east", Command.Run("model", "show", own).RequireSuccess(Reason.Refused).Output);
        }
    }

    private static void AwaitEnd(Task node) => Assert.True(node.Wait(WatchedProcess.Patience), "The node does not end.");

    /// <summary>Solves the normal equations by coordinate descent.</summary>
    private static Func<double[], double> FitLeastSquares(double[][] rows)
    {
        var weights = new double[Inputs + 1];
        static double Read(double[] row, int at) => at == Inputs ? 1 : row[at];
        double Predict(double[] row) => weights.Select((weight, at) => weight * Read(row, at)).Sum();
        for (int step = 0; step < 100 * weights.Length; step++)
        {
            int at = step % weights.Length;
            weights[at] +=
                rows.Sum(row => Read(row, at) * (row[^1] - Predict(row))) / rows.Sum(row => Math.Pow(Read(row, at), 2));
        }

        return Predict;
    }

    /// <param name="extra">The days that this site keeps a patient longer.</param>
    /// <param name="shift">The mean of the first input.</param>
    private double[][] Draw(int count, double extra, double shift = 0) => [.. Enumerable.Range(0, count).Select(_ =>
    {
        double[] row = [.. Enumerable.Range(0, Inputs + 1).Select(_ => (4 * _random.NextDouble()) - 2)];
        row[0] += shift;
        row[^1] += 20 + extra + (row[..Inputs].Sum() / 2);
        return Array.ConvertAll(row, value => Math.Round(value, 2));
    })];

    private string LocateTable(string site) => $"{_folder}-{site}.csv";

    private void Init((string Name, double[][] Rows)[] sites, params string[] options)
    {
        string header = string.Join(',', Enumerable.Range(0, Inputs).Select(at => $"x{at}").Append("days"));
        foreach ((string name, double[][] rows) in sites)
        {
            File.WriteAllLines(LocateTable(name), rows.Select(row => string.Join(',', row)).Prepend(header));
        }

        // Automatic pacing follows the clock, so the model would depend on the machine's load.
        string[] pacing = options.Intersect(["--model", "--analysis"]).Any() ? [] : ["--set", "run.deadline=10m"];
        IEnumerable<string> tables = sites.Select(site => $"{site.Name}={LocateTable(site.Name)}");
        Command.Run(["init", "--to", _folder, "--port", $"{FreePorts.Take()}", .. tables, .. pacing, .. options])
            .RequireSuccess(Reason.Refused);
    }
}
