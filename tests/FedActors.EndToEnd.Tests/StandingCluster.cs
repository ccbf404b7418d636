using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.Data.Sqlite;

namespace FedActors.EndToEnd.Tests;

/// <summary>A federation that starts without a run, with made-up tables, and the commands that its operator uses.</summary>
internal sealed class StandingCluster : IDisposable
{
    public const string Glm = "analysis { kind = glm, family = binomial, formula = \"died ~ age + pressure\" }";
    public const string Training = "model.kind = logistic, data.label = died, run.rounds = 3";
    public const string Manual = "node.policy.approval=manual";

    private readonly int _sites;

    public StandingCluster(int sites, ClusterShape? shape = null)
    {
        (_sites, Cluster) = (sites, new("", shape));
        for (int site = 0; site < sites; site++)
        {
            var random = new Random(site);
            File.WriteAllLines(PathOf($"{site}.csv"), Enumerable.Range(0, 120).Select(_ => random.Next(30, 90))
                .Select(age => $"{age},{random.Next(100, 160)},{(random.Next(10, 110) < age ? "yes" : "no")}")
                .Prepend("age,pressure,died"));
        }
    }

    public Cluster Cluster { get; }

    public string Sites => $"seed-node.sites=[{string.Join(", ", Enumerable.Range(0, _sites).Select(site => $"node-{site}"))}]";

    public string PathOf(string file) => Path.Combine(Path.GetDirectoryName(Cluster.RunFile)!, file);

    public Site Seed(params string[] settings) => Leading(Cluster.Seed([Sites, .. settings]));

    public T Leading<T>(T seed)
        where T : Site
    {
        seed.Until("serving");
        Until("a leader",
            () => Ask("status") is var status && (status.TryGetProperty("isIdle", out _) || Text(status, "run") != ""));
        return seed;
    }

    /// <summary>Starts a node, and waits until the seed node has admitted it to the cluster.</summary>
    public Site Node(int site, params string[] settings) => AwaitMember(StartNode(site, settings));

    public Site StartNode(int site, params string[] settings) => Cluster.Node(
        site, ["data.source=csv", $"data.csv.file=\"{PathOf($"{site}.csv")}\"", "node.policy.permissions=[changed-sites]",
            .. settings]);

    public Site AwaitMember(Site node)
    {
        Until(node.Name, () => Text(Ask("status"), "cluster").Contains(node.Name, StringComparison.Ordinal));
        return node;
    }

    public (int Code, string Errors) Start(string name, string settings, params string[] options)
    {
        File.WriteAllText(PathOf("next.conf"), $"name = {name}, data.source = declared\n{settings}");
        return Try(["start", PathOf("next.conf"), .. options]);
    }

    /// <summary>Starts a run, and asserts that it ends with the given outcome.</summary>
    public JsonElement Run(string name, string settings, string outcome = "finished")
    {
        (int code, string errors) = Start(name, settings);
        Assert.True(code == 0, errors);
        return Await(name, outcome);
    }

    /// <summary>Waits until a run is in the given state. Fails at once if it ends otherwise.</summary>
    public JsonElement Await(string run, string state)
    {
        JsonElement status = default;
        Until($"{run} to be {state}", () => Text(status = Status(run), "lifecycle") == state || Text(status, "outcome") != "");
        Assert.True(Text(status, "lifecycle") == state, $"expected {state}: {status}");
        return status;
    }

    public JsonElement Status(string run) => Ask("status", "--run", run).GetProperty("run");

    public void Decide(int site, string verdict, string run) =>
        Until($"the request for {run}",
            () => OperatorCommand.Try("site", verdict, run, "--kit", Cluster.KitOf($"node-{site}")).Code == 0);

    /// <summary>Runs the first command of the given name in a run's advice, exactly as it is printed.</summary>
    public JsonElement Follow(JsonElement status, string command)
    {
        Match advised = Regex.Match(Text(status, "next"), $"`fedactors ({command}[^`]*)`");
        Assert.True(advised.Success, $"{status}");
        return Ask(advised.Groups[1].Value.Split(' '));
    }

    public JsonElement Ask(params string[] command) => OperatorCommand.Ask([.. command, "--kit", Cluster.Operator()]);

    public (int Code, string Errors) Try(params string[] command) =>
        OperatorCommand.Try([.. command, "--kit", Cluster.Operator()]);

    public JsonElement[] Rounds(string run) => [.. Ask("rounds", "--run", run).GetProperty("rounds").EnumerateArray()];

    /// <summary>Returns "NAME STATE" for each listed main run.</summary>
    public string[] Listed(params string[] options) => [.. Ask(["runs", .. options]).GetProperty("runs").EnumerateArray()
        .Where(run => Text(run, "parent") == "").Select(run => $"{Text(run, "runId")} {Text(run, "lifecycle")}")];

    /// <summary>Changes the store of a stopped seed node.</summary>
    public void ChangeStore(string sql)
    {
        string file = Path.Combine(Cluster.KitOf("seed-1"), "store", Storage.StoreAddress.Sqlite.DatabaseFile);
        using var database = new SqliteConnection($"Data Source={file};Pooling=false");
        database.Open();
        using var command = new SqliteCommand(sql, database);
        command.ExecuteNonQuery();
    }

    public static string Text(JsonElement json, string key) => json.TryGetProperty(key, out JsonElement value) ? $"{value}" : "";

    public static void Stop(Site site)
    {
        site.Terminate();
        Assert.Equal(0, site.End().Code);
    }

    public static void Until(string wanted, Func<bool> isReached)
    {
        // Most conditions run a command, so the pauses grow during a long wait.
        long began = Stopwatch.GetTimestamp();
        for (int pause = 100; !isReached(); Thread.Sleep(pause = Math.Min(pause + 50, 500)))
        {
            Assert.True(Stopwatch.GetElapsedTime(began) < TimeSpan.FromMinutes(2), $"Timed out waiting for {wanted}.");
        }
    }

    public void Dispose() => Cluster.Dispose();
}
