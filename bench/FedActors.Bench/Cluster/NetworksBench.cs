using System.Diagnostics;
using System.Text.Json;
using FedActors.Bench.Harness;
using Shared.Networks;

namespace FedActors.Bench.Cluster;

/// <summary>Trains a 1 MB model with the run file that <c>init</c> writes, at sites whose bad lines keep failing.</summary>
internal static class NetworksBench
{
    private static readonly LineQuality[] Lines =
    [
        new(100, 20), new(2, 60, QueueSeconds: 4), new(20, 40, Loss: 0.005), new(50, 150, Loss: 0.001),
        new(1, 100, QueueSeconds: 4), new(10, 300, Loss: 0.02), new(5, 200, Loss: 0.01, QueueSeconds: 2),
        new(1, 300, Loss: 0.02, QueueSeconds: 4), new(8, 80, Loss: 0.02, QueueSeconds: 1), new(30, 30, QueueSeconds: 0.5),
    ];

    private static readonly int[] CutSeconds = [6, 20, 3, 12];
    private static readonly TimeSpan FaultInterval = TimeSpan.FromSeconds(10), EndMax = TimeSpan.FromMinutes(10);

    public static void Run(BenchReport report)
    {
        if (NetworkNamespace.Unavailable() is { } reason)
        {
            report.Skip("sites that count in every run", reason);
            return;
        }

        using var federation = new RemoteFederation(Programs.Find);
        string[] sites = [.. Enumerable.Range(0, report.IsQuick ? 4 : Lines.Length).Select(site => $"site-{site}")];
        foreach ((string site, LineQuality line) in sites.Zip(Lines))
        {
            federation.AddSite(site, line);
        }

        federation.Command(
        [
            "init", "--to", federation.PathOf("init"), .. sites.Select(site => $"{site}={federation.PathOf($"{site}.csv")}"),
            "--label", "outcome", "--model", "mlp", "--set", "model.hidden=[500,500]",
        ]);
        federation.Nodes.ForEach(node => node.Await("cluster"));
        using var over = new CancellationTokenSource();
        Task<int> faults = StrikeAsync(federation.Sites, over.Token);
        List<string> runs;
        try
        {
            runs = Train(report, federation, TimeSpan.FromSeconds(report.IsQuick ? 20 : 600));
        }
        finally
        {
            over.Cancel();
            faults.Wait();
            KeepLogs(report, federation, sites);
        }

        Report(report, federation, runs, faults.Result);
    }

    /// <summary>Automatic training ends by itself, so runs follow each other until the time is up.</summary>
    private static List<string> Train(BenchReport report, RemoteFederation federation, TimeSpan duration)
    {
        List<string> runs = [];
        for (var clock = Stopwatch.StartNew(); duration - clock.Elapsed is { TotalSeconds: >= 1 } left;)
        {
            runs.Add($"run-{runs.Count + 1}");
            report.Progress($"{runs[^1]}, for at most {(int)left.TotalSeconds} s");
            federation.Ask(
            [
                "start", federation.PathOf("init/run.conf"), "--wait", "--set", $"name={runs[^1]}",
                "--set", $"run.time-budget={(int)left.TotalSeconds}s",
            ], left + EndMax);
        }

        return runs;
    }

    /// <summary>Strikes the sites in turn. Every third fault is a new address, and the others are cuts.</summary>
    /// <returns>The number of faults.</returns>
    private static async Task<int> StrikeAsync(List<RemoteSite> sites, CancellationToken over)
    {
        for (int faults = 0, cuts = 0; ; faults++)
        {
            await Task.Delay(FaultInterval, over).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (over.IsCancellationRequested)
            {
                return faults;
            }

            RemoteSite site = sites[faults % sites.Count];
            if (faults % 3 == 1)
            {
                site.ChangeAddress();
            }
            else
            {
                _ = site.CutAsync(TimeSpan.FromSeconds(CutSeconds[cuts++ % CutSeconds.Length]));
            }
        }
    }

    private static void Report(BenchReport report, RemoteFederation federation, List<string> runs, int faults)
    {
        HashSet<(string Run, int Round)>[] finished = [.. federation.Nodes.Select(node => FinishedTasks(node, runs))];
        int[] rounds = [.. runs.SelectMany(run => Rows("rounds", "rounds", "--run", run, "--from", "1", "--count", "1000"))
            .Select(round => round.GetProperty("accepted").GetInt32())];
        ILookup<string?, int> counted = runs.SelectMany(run => Rows("members", "members", "--run", run))
            .ToLookup(site => site.GetProperty("name").GetString(), site => site.GetProperty("counted").GetInt32());
        int exited = federation.Nodes.Append(federation.Seed).Count(process => process.HasExited);
        int tasks = finished.Sum(site => site.Count);
        report.Ours("sites that count in every run", counted.Count(site => site.Min() > 0), "sites", atLeast: finished.Length,
            note: $"{runs.Count} runs, {rounds.Length} rounds, {faults} faults; updates by site: "
                + string.Join(", ", counted.Select(site => site.Sum())));
        report.Ours("finished tasks that count", 100.0 * rounds.Sum() / tasks, "%", atLeast: 95,
            note: $"{rounds.Sum()} in committed rounds, of {tasks} that the nodes trained");
        report.Ours("processes that exited", exited, "", atMost: 0);
        string? flaw = Verify(federation);
        report.Ours("stores that verify", flaw is null ? 1 : 0, "", atLeast: 1, note: flaw);

        IEnumerable<JsonElement> Rows(string key, params string[] command) =>
            federation.Ask(command).GetProperty(key).EnumerateArray();
    }

    /// <summary>A task's entry has the duration of the node's latest training, so a new duration shows a finished one.</summary>
    private static HashSet<(string Run, int Round)> FinishedTasks(RemoteProcess node, List<string> runs)
    {
        HashSet<(string Run, int Round)> finished = [];
        (string run, double before) = ("", 0);
        foreach (JsonElement entry in node.Events("connected", "task"))
        {
            run = entry.TryGetProperty("run", out JsonElement named) ? named.GetString()! : run;
            if (runs.Contains(run) && entry.TryGetProperty("seconds", out JsonElement took)
                && took.ValueKind == JsonValueKind.Number && took.GetDouble() != before)
            {
                before = took.GetDouble();
                finished.Add((run, entry.GetProperty("round").GetInt32()));
            }
        }

        return finished;
    }

    private static string? Verify(RemoteFederation federation)
    {
        try
        {
            federation.Command(["verify", "--store", federation.Store]);
            return null;
        }
        catch (IOException error)
        {
            return error.Message;
        }
    }

    private static void KeepLogs(BenchReport report, RemoteFederation federation, string[] sites)
    {
        string directory = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "../../../networks")).FullName;
        report.Progress($"writing the logs to {directory}");
        foreach ((string name, RemoteProcess process) in sites.Zip(federation.Nodes).Append(("seed-1", federation.Seed)))
        {
            File.WriteAllLines(Path.Combine(directory, $"{name}.log"), process.Lines);
        }
    }
}
