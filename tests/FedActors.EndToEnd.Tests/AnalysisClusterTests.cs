using System.Globalization;
using System.Text.Json;
using Contracts.Postgres;
using FedActors.Cli;
using FedActors.Storage;
using FedActors.Storage.Audit;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests runs of analyses on a seed node and nodes, as an operator starts them and reads their results.</summary>
public sealed class AnalysisClusterTests
{
    private const int Sites = 4;
    private const string Analysis = """
        name = wards
        analysis = { kind = glm, family = binomial, formula = "outcome ~ age + ward + pressure" }
        """;

    private static readonly string[] OwnRun = Analysis.Split('\n');

    // With this latency, rounds are slow enough for a test to inject a fault between two of them.
    private static readonly TimeSpan Distance = TimeSpan.FromMilliseconds(100);

    [Fact]
    public async Task A_masked_regression_gives_the_bits_of_run_and_can_be_fetched_after_a_restart()
    {
        using var cluster = new Cluster("");
        Site seed = cluster.Seed(OwnRun);
        StartNodes(cluster);
        string kit = cluster.Operator();
        seed.Until("waiting", line => line.GetProperty("reason").GetString()!.EndsWith("node-2, node-3 are ready", StringComparison.Ordinal));
        Assert.False(seed.HasSaid("cohort"));

        OperatorCommand.Ask("resume", "--members-min", $"{Sites}", "--kit", kit);
        JsonElement result = OperatorCommand.Ask("results", "--wait", "--kit", kit);

        Assert.True(result.GetProperty("study").GetProperty("isMasked").GetBoolean());
        Assert.Equal(Terms(InOneProcess(cluster, Sites)), Terms(result));
        JsonElement again = OperatorCommand.Ask("start", StudyFile(cluster), "--set", "name=again", "--now", "--wait", "--kit", kit);
        Assert.Equal(Terms(result), Terms(again));

        Assert.NotEqual(0, CommandLine.Run(
            ["start", StudyFile(cluster), "--set", "name=typo", "--set", "analysis.formula=\"outcome ~ aeg\"", "--wait", "--kit", kit]));
        Assert.Contains("names \"aeg\"", seed.Until("run-ended", line => line.GetProperty("reason").GetString() == "Failed").GetProperty("detail").GetString());

        seed.Terminate();
        seed.End();
        cluster.Seed([.. OwnRun, "name=renamed"]).Until("leads");

        // The seed node's new study is waiting for its quorum, and an earlier result must not be returned instead.
        Assert.NotEqual(0, CommandLine.Run(["results", "--kit", kit]));
        string directory = Path.Combine(Path.GetDirectoryName(cluster.RunFile)!, "fetched");
        Assert.Equal(Terms(result), Terms(OperatorCommand.Ask("results", "--run", "wards", "--to", directory, "--kit", kit)));
        Assert.NotEmpty(Directory.GetFiles(directory, "*.safetensors"));
        RequireSound(cluster);

        using var page = new PageTests.PageProcess(kit);
        using var browser = new HttpClient();
        CancellationToken stop = TestContext.Current.CancellationToken;
        await browser.GetStringAsync(page.Link, stop);
        string shown = await browser.GetStringAsync(new Uri(new Uri(page.Link), "/v1/page/report?run=wards"), stop);
        Assert.Equal(
            File.ReadAllText(Path.Combine(directory, "report", "coefficients.csv")),
            JsonElement.Parse(shown).GetProperty("files").GetProperty("coefficients.csv").GetString());
        Assert.Contains("name = \"wards\"", JsonElement.Parse(shown).GetProperty("settings").GetString());
        Assert.Equal(
            File.ReadAllBytes(Directory.GetFiles(directory, "*.safetensors").Single()),
            await browser.GetByteArrayAsync(new Uri(new Uri(page.Link), "/v1/runs/wards/model.safetensors"), stop));
    }

    [Fact]
    public void A_killed_leader_changes_no_bit_of_the_result()
    {
        PostgresServer.Require();
        string store = PostgresServer.Shared.Address($"analysis_{Environment.ProcessId}");
        using var cluster = new Cluster("", new ClusterShape { Seeds = 2, Store = store, IsProxied = true });
        string[] run = [.. OwnRun, $"run.members-min={Sites}", Cluster.LongLease];
        cluster.Proxy(1).Delay = Distance;
        HostProcess first = cluster.SeedOf(1, run);
        first.Until("leads");
        Site second = cluster.Seed(2, run);
        second.Until("follows");
        StartNodes(cluster);

        first.UntilRound(2);
        first.Kill();
        cluster.Proxy(1).Close();

        second.Until("run-ended");
        Assert.True(second.HasSaid("round") && !second.HasSaid("cohort"));
        Assert.Equal(Terms(InOneProcess(cluster, Sites)), Terms(OperatorCommand.Ask("results", "--kit", cluster.Operator())));
        RequireSound(cluster);
    }

    [Fact]
    public void A_run_waits_for_a_site_that_has_left_says_so_and_continues_when_it_is_back()
    {
        using var cluster = new Cluster("", new ClusterShape { IsProxied = true });
        cluster.Proxy().Delay = Distance;
        Site seed = cluster.Seed([.. OwnRun, "run.sites=[node-0, node-1, node-2]"]);
        Site[] nodes = StartNodes(cluster);
        string kit = cluster.Operator();

        seed.UntilRound(1);
        int mark = cluster.Log.Count;
        nodes[1].Terminate();
        seed.Until("waiting", after: mark);
        cluster.Proxy().Delay = TimeSpan.Zero;

        JsonElement status = OperatorCommand.Ask("status", "--kit", kit).GetProperty("run");
        Assert.DoesNotContain("node-3", status.GetProperty("detail").GetString());
        Assert.StartsWith("waiting for node-1,", status.GetProperty("detail").GetString());
        Assert.Contains("`fedactors resume --run wards --without node-1`", status.GetProperty("next").GetString());
        Assert.NotEqual(0, CommandLine.Run(["resume", "--members-min", "2", "--kit", kit]));
        Assert.NotEqual(0, CommandLine.Run(["results", "--kit", kit]));

        nodes[1].End();
        cluster.Node(1, DataOf(cluster, 1));
        JsonElement result = OperatorCommand.Ask("results", "--wait", "--kit", kit);
        Assert.Equal(["node-0", "node-1", "node-2"], result.GetProperty("study").GetProperty("sites").EnumerateArray().Select(site => site.GetString()));
        Assert.Equal(Terms(InOneProcess(cluster, sites: 3)), Terms(result));

        JsonElement restarted = OperatorCommand.Ask("resume", "--without", "node-1", "--kit", kit);
        Assert.Equal("wards-2", restarted.GetProperty("runId").GetString());
        Assert.Equal(["node-0", "node-2"], restarted.GetProperty("sites").EnumerateArray().Select(site => site.GetString()));
    }

    private static Site[] StartNodes(Cluster cluster)
    {
        PatientTables.Write(cluster, Sites, (_, patient) => patient.Line("age,ward,pressure,outcome", ',', "1", "0", "surgery"));
        return [.. Enumerable.Range(0, Sites).Select(site => cluster.Node(site, DataOf(cluster, site)))];
    }

    private static string TableOf(Cluster cluster, int site) =>
        Path.Combine(Path.GetDirectoryName(cluster.RunFile)!, string.Create(CultureInfo.InvariantCulture, $"table-{site}.csv"));

    private static string[] DataOf(Cluster cluster, int site) => ["data.source=csv", $"data.csv.file=\"{TableOf(cluster, site)}\""];

    private static string StudyFile(Cluster cluster)
    {
        string file = Path.Combine(Path.GetDirectoryName(cluster.RunFile)!, "study.conf");
        File.WriteAllText(file, Analysis);
        return file;
    }

    private static JsonElement InOneProcess(Cluster cluster, int sites) => OperatorCommand.Ask(
        "run", StudyFile(cluster), "--set", "data.source=csv",
        "--set", $"data.csv.files=[{string.Join(", ", Enumerable.Range(0, sites).Select(site => $"\"{TableOf(cluster, site)}\""))}]",
        "--out", Path.Combine(Path.GetDirectoryName(cluster.RunFile)!, "local"));

    private static string Terms(JsonElement result) => JsonSerializer.Serialize(result.GetProperty("analysis").GetProperty("terms"));

    private static void RequireSound(Cluster cluster)
    {
        using FederationStore store = cluster.OpenStore();
        Assert.Empty(StoreAudit.Check(store).Findings);
    }
}
