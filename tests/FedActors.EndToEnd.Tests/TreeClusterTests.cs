using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Contracts.Postgres;
using FedActors.Federation.Tests.Tasks;
using FedActors.Sites.Records;
using FedActors.Storage;
using FedActors.Storage.Audit;

namespace FedActors.EndToEnd.Tests;

/// <summary>Boosted trees on a cluster of three made-up banks with different customers.</summary>
public sealed class TreeClusterTests
{
    private const int Banks = 3;
    // The pooled table has the rows in another order, so only their content can decide which are test rows.
    private const string Run = """
        name = loans
        data.split = stable
        data.label = defaulted
        model.kind = trees
        model.trees = { count = 30, depth = 4, min-rows = 5, increasing = [late_payments] }
        """;

    [Fact]
    public void Masked_banks_get_the_pooled_model_despite_a_killed_leader_and_it_explains_and_loads_in_XGBoost()
    {
        PostgresServer.Require();
        string store = PostgresServer.Shared.Address($"trees_{Environment.ProcessId}");
        using var cluster = new Cluster("", new ClusterShape { Seeds = 2, Store = store, IsProxied = true });
        string[] run = [.. Run.Split('\n'), $"run.members-min={Banks}", Cluster.LongLease];
        cluster.Proxy(1).Delay = TimeSpan.FromMilliseconds(50);
        HostProcess first = cluster.SeedOf(1, run);
        first.Until("leads");
        Site second = cluster.Seed(2, run);
        second.Until("follows");
        Site[] banks = StartBanks(cluster);

        // A restarted node has lost its margins and needs all trees again.
        int left = first.Until("round", line => line.GetProperty("queries").GetInt32() > 1).GetProperty("round").GetInt32();
        banks[1].Terminate();
        banks[1].End();
        StartBank(cluster, 1);
        first.Until("round", line => line.GetProperty("round").GetInt32() > left + 2);
        first.Kill();
        cluster.Proxy(1).Close();
        second.Until("run-ended");

        string kit = cluster.Operator(), model = PathOf(cluster, "fetched/model.safetensors");
        JsonElement result = OperatorCommand.Ask("results", "--to", PathOf(cluster, "fetched"), "--kit", kit);
        Assert.True(second.HasSaid("round") && result.GetProperty("study").GetProperty("isMasked").GetBoolean());
        Assert.Equal(File.ReadAllBytes(Pooled(cluster, "pooled")), File.ReadAllBytes(model));
        JsonElement status = OperatorCommand.Ask("status", "--kit", kit).GetProperty("run");
        Assert.Equal((30, result.GetProperty("loss").GetDouble()),
            (status.GetProperty("trees").GetInt32(), status.GetProperty("loss").GetDouble()));
        using FederationStore stored = cluster.OpenStore();
        Assert.Empty(StoreAudit.Check(stored).Findings);

        string applicants = PathOf(cluster, "applicants.csv");
        File.WriteAllText(applicants,
            "income,loan,late_payments,housing\n16000,38000,0,owns\n110000,3000,0,rents\n,20000,4,rents\n");
        OperatorCommand.Run("predict", "--model", model, "--data", applicants, "--explain", "--to", PathOf(cluster, "out.csv"));
        string[][] lines = [.. File.ReadLines(PathOf(cluster, "out.csv")).Select(line => line.Split(','))];
        string[] Column(string name) => [.. lines.Skip(1).Select(cells => cells[Array.IndexOf(lines[0], name)])];
        Assert.Matches(@"^(income = 16000|loan = 38000) \(\+", Column("reasons(yes)")[0]);
        Assert.Equal(
            Column("P(yes)").Select(cell => double.Parse(cell, provider: null)), PredictInXgboost(model, applicants),
            (ours, theirs) => Math.Abs(ours - theirs) < 1e-5);
    }

    [Fact]
    public void An_operator_continues_a_model_and_the_sites_get_neither_its_statistics_nor_a_flood_of_entries()
    {
        using var cluster = new Cluster("");
        Site seed = cluster.Seed("name=idle", "data { source = declared, set = none }");
        StartBanks(cluster);
        string kit = cluster.Operator(), half = Pooled(cluster, "half", "--set", "model.trees.count=15");
        string[] start = ["start", PathOf(cluster, "trees.conf"), "--now", "--kit", kit, "--set",
            "run.sites=[node-0, node-1, node-2]"];

        OperatorCommand.Ask([.. start, "--wait", "--set", "model.trees.count=15", "--set", $"model.from=\"{half}\""]);

        OperatorCommand.Ask("results", "--run", "loans", "--to", PathOf(cluster, "fetched"), "--kit", kit);
        Assert.Equal(File.ReadAllBytes(Pooled(cluster, "pooled")),
            File.ReadAllBytes(PathOf(cluster, "fetched/model.safetensors")));
        SiteLogEntry[] Logged() => [.. SiteLog.Read(Path.Combine(cluster.KitOf("node-0"), "state"))];
        StandingCluster.Until("the totals", () => Logged().Any(entry => Regex.IsMatch(entry.Summary, @"sent 6\d answers")));
        Assert.InRange(Logged().Length, 5, 41);
        using FederationStore store = cluster.OpenStore();
        Assert.All(
            [store.LastEntry("loans")!.Open(store.Name).NextModel, store.Runs.Find("loans")!.StartingWeights!.Value],
            blob => Assert.Equal(403, cluster.DownloadAsSite(blob)));

        OperatorCommand.Ask([.. start, "--set", "name=open", "--set", "aggregation.encryption=none"]);
        cluster.Log.Until("a refusal",
            line => line.Who == seed && line.Sentence.Contains("must add unmasked-histograms to node.policy.permissions"));
    }

    private static double[] PredictInXgboost(string model, string table)
    {
        const string Script = """
            import sys, pandas, xgboost
            rows = xgboost.DMatrix(pandas.read_csv(sys.argv[2], dtype={"housing": "category"}), enable_categorical=True)
            print(xgboost.Booster(model_file=sys.argv[1]).predict(rows).tolist())
            """;
        string exported = Path.ChangeExtension(model, "json");
        OperatorCommand.Ask("model", "export", "--model", model, "--to", exported);
        var start = new ProcessStartInfo(Python.With("xgboost"),
            ["-c", Script, exported, table]) { RedirectStandardOutput = true };
        using Process python = Process.Start(start)!;
        return [.. JsonElement.Parse(python.StandardOutput.ReadToEnd()).EnumerateArray().Select(value => value.GetDouble())];
    }

    private static string PathOf(Cluster cluster, string file) => Path.Combine(Path.GetDirectoryName(cluster.RunFile)!, file);

    private static Site[] StartBanks(Cluster cluster)
    {
        const string Header = "income,loan,late_payments,housing,defaulted";
        string[][] tables = [.. Enumerable.Range(0, Banks).Select(LoansOf)];
        File.WriteAllLines(PathOf(cluster, "all.csv"),
            tables.SelectMany(rows => rows).Order(StringComparer.Ordinal).Prepend(Header));
        File.WriteAllText(PathOf(cluster, "trees.conf"), Run);
        foreach ((int bank, string[] rows) in tables.Index())
        {
            File.WriteAllLines(PathOf(cluster, $"bank-{bank}.csv"), rows.Prepend(Header));
        }

        return [.. Enumerable.Range(0, Banks).Select(bank => StartBank(cluster, bank))];
    }

    private static Site StartBank(Cluster cluster, int bank) =>
        cluster.Node(bank, "data.source=csv", $"data.csv.file=\"{PathOf(cluster, $"bank-{bank}.csv")}\"");

    /// <summary>Each bank has richer customers than the one before, and lacks one kind of housing.</summary>
    private static string[] LoansOf(int bank)
    {
        var random = new Random(bank);
        string[] housing = ["rents", "family", "mortgage", "owns"];
        return [.. Enumerable.Range(0, 400 * (bank + 1)).Select(_ =>
        {
            (int income, int loan, int late) = (random.Next(15_000, 40_000) * (bank + 1), random.Next(2000, 40_000),
                random.Next(5 - bank));
            string home = housing[(bank + random.Next(3)) % 4];
            bool defaults = random.NextDouble() < (loan > income / 2 ? 0.4 : 0.05) + (home == "rents" ? 0.1 * late : 0);
            return $"{(random.Next(20) == 0 ? "" : income)},{loan},{late},{home},{(defaults ? "yes" : "no")}";
        })];
    }

    /// <summary>Trains on all rows as one site, and returns the path of the model.</summary>
    private static string Pooled(Cluster cluster, string directory, params string[] more)
    {
        OperatorCommand.Ask(["run", PathOf(cluster, "trees.conf"), "--set", $"data.csv.file=\"{PathOf(cluster, "all.csv")}\"",
            "--out", PathOf(cluster, directory), .. more]);
        return PathOf(cluster, $"{directory}/model.safetensors");
    }
}
