using System.Diagnostics;
using System.Text.Json;
using Contracts.Postgres;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Network.Identity;

namespace FedActors.Bench.Service;

/// <summary>Compares a store of 10,000 ended runs with a store of 10. The two alternate, and each row compares medians.</summary>
internal static class StoredRunsBench
{
    private const int Few = 10;

    // The seed node reuses the dashboard's data for a second.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1), PageInterval = TimeSpan.FromSeconds(1.1);

    public static void Sqlite(BenchReport report) => Compare(report, postgres: null);

    public static void Postgres(BenchReport report)
    {
        if (PostgresServer.Missing is { } missing)
        {
            report.Peer("PostgreSQL", null, "times", missing);
            return;
        }

        using var postgres = new PostgresServer();
        Compare(report, postgres);
    }

    private static void Compare(BenchReport report, PostgresServer? postgres)
    {
        using var cluster = new BenchCluster();
        (IReadOnlyList<string> kits, string kit) = (cluster.Kits(FailoverBench.Nodes), cluster.Operator());
        int many = report.IsQuick ? 500 : 10_000;
        SeedPlan Plan(int runs) =>
            new() { Cohort = kits.Count, Store = postgres?.Address($"runs{runs}") ?? $"sqlite:{cluster.Path}/runs{runs}" };
        void Alternate(int turns, Func<int, IEnumerable<Timing>> measure)
        {
            IEnumerable<int> sizes = Enumerable.Range(0, report.IsQuick ? 2 : 2 * turns)
                .Select(turn => turn % 2 == 0 ? Few : many);
            foreach (IGrouping<string,
                (int Runs, double Value)> same in sizes.SelectMany(measure, (runs, timing) => (runs, timing))
                .GroupBy(each => each.timing.What, each => (each.runs, each.timing.Milliseconds)))
            {
                double Median(int runs) => same.Where(each => each.Runs == runs).Order().ElementAt(same.Count() / 4).Value;
                report.Ours($"{same.Key}, {(postgres is null ? "SQLite" : "PostgreSQL")}", Median(many) / Median(Few), "times",
                    atMost: 1.5, note: $"{Median(many):0.0} ms with {many:#,0} runs, {Median(Few):0.0} ms with {Few}");
            }
        }

        report.Progress($"storing {many:#,0} runs");
        Array.ForEach([Few, many], runs => FilledStore.Create(cluster, kits, Plan(runs), runs));
        report.Progress("measuring");
        Alternate(5, runs => Visit(cluster.Configure(Plan(runs) with { HasRun = false }), kit, runs));
        if (postgres is not null)
        {
            Alternate(3, runs => [Failover(cluster, kits, Plan(runs), report.IsQuick ? 1 : 3)]);
        }
    }

    private static IEnumerable<Timing> Visit(string configuration, string kit, int runs)
    {
        using var transport = new PeerTransport(new SiteCredentials(SiteKit.Load(kit)));
        long began = Stopwatch.GetTimestamp();
        using SeedProcess seed = SeedProcess.Start("seed-1", configuration);
        var client = new SeedClient(transport, [seed.Address]);
        while (client.StatusAsync().GetAwaiter().GetResult() is { IsIdle: false, Run: null })
        {
            Thread.Sleep(Stopwatch.GetElapsedTime(began) < Patience ? 10 : throw new TimeoutException(seed.Tail()));
        }

        yield return new Timing("start-up, until the runs are loaded", Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        SchemaBench.AwaitCalm([seed]);
        yield return Time("fedactors runs", () => Operator.Command("runs", "--kit", kit, "--seed", seed.Address));
        yield return Time("dashboard data, first request", () => ReadPage(client, runs));
        for (int request = 0; request < 3; request++)
        {
            Thread.Sleep(PageInterval);
            yield return Time("dashboard data, later requests", () => ReadPage(client, runs));
        }
    }

    private static void ReadPage(SeedClient client, int runs)
    {
        var page = JsonElement.Parse(client.PassOnAsync(HttpMethod.Get, AdminPaths.PageData, null).GetAwaiter().GetResult().Body);
        if (page.GetProperty("runs").GetArrayLength() + page.GetProperty("moreRuns").GetInt32() is var shown && shown != runs)
        {
            throw new InvalidOperationException($"The dashboard counts {shown} runs, but the store has {runs}.");
        }
    }

    private static Timing Failover(BenchCluster cluster, IReadOnlyList<string> kits, SeedPlan plan, int times)
    {
        using var seeds = new SeedTrio(cluster, plan, count: 2);
        var fleet = new LoadFleet(new LoadPlan { Kits = kits, Seeds = seeds.Addresses });
        try
        {
            fleet.Connect(Patience);
            return new Timing("failover, until an update is counted", FailoverBench.Kill(seeds, fleet, times).Percentile(0.5));
        }
        finally
        {
            fleet.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }

    private static Timing Time(string what, Action action)
    {
        long began = Stopwatch.GetTimestamp();
        action();
        return new Timing(what, Stopwatch.GetElapsedTime(began).TotalMilliseconds);
    }

    private sealed record Timing(string What, double Milliseconds);
}
