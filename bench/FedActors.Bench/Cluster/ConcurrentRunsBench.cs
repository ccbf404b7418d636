using System.Diagnostics;
using System.Globalization;
using Contracts.Postgres;
using FedActors.Bench.Harness;
using Shared;

namespace FedActors.Bench.Cluster;

/// <summary>Measures concurrent runs on one cluster: their total rate, a short run during a long one, and failover.</summary>
internal static class ConcurrentRunsBench
{
    private const int Runs = 8, Nodes = 10;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>Measures one run alone, then together with seven others.</summary>
    public static void Rate(BenchReport report)
    {
        using var cluster = new BenchCluster();
        var plan = new SeedPlan { Cohort = Nodes };
        using SeedProcess seed = SeedProcess.Start("seed-1", cluster.Configure(plan));
        using var fleets = new Fleets(cluster, plan, [seed.Address]);
        double alone = RoundsPerSecond(report, fleets);
        fleets.StartOthers();
        report.Limit($"no-op rounds of one run on {Nodes} nodes", alone, "rounds/s");
        report.Ours($"no-op rounds of {Runs} concurrent runs on {Nodes} nodes, in total", RoundsPerSecond(report, fleets), "rounds/s", atLeast: alone);
    }

    /// <summary>Uses real node processes whose first training slot is occupied by a task of about a minute.</summary>
    public static void QuickBesideLong(BenchReport report)
    {
        const int sites = 2;
        const string Data = "model.kind = softmax\ndata { source = blobs, centres = 2, blobs { features = 20, classes = 3, examples = 500 } }";
        using var cluster = new BenchCluster();
        string[] busy = [Data, "training.epochs = 1000000", "run { deadline = 1 h, update-value-max = 100 }"];
        using SeedProcess seed = SeedProcess.Start("seed-1", cluster.Configure(new SeedPlan { Cohort = sites, Settings = busy, DrawsUpdates = false }));
        SeedProcess[] nodes = [.. cluster.Kits(sites).Select((kit, site) =>
        {
            string file = Path.Combine(cluster.Path, $"node-{site}.conf");
            File.WriteAllText(file, $$"""
                node { kit = "{{kit}}", seeds = ["{{seed.Address}}"], state = state-{{site}}, training-slots = 2, log.format = json }
                threads = 1
                {{Data}}
                """);
            return SeedProcess.LaunchNode($"node-{site}", file);
        })];
        try
        {
            Array.ForEach(nodes, node => node.Await("connected", Patience));
            Thread.Sleep(TimeSpan.FromSeconds(2));
            var person = new Operator(cluster, [seed.Address]);
            long began = Stopwatch.GetTimestamp();
            person.StartNow("quick", $"run {{ rounds = 20, cohort = {sites}, members-min = {sites}, uploads-min = {sites} }}\n{Data}");
            SeedLine ended = seed.Await("run-ended", Patience, line => line.Word("run") == "quick");
            bool isValid = ended.Word("reason") == "RoundsDone" && seed.Lines("round").All(line => line.Word("run") == "quick");
            report.Ours("a run of 20 rounds during a long training task, from the start "
                + "command", isValid ? Stopwatch.GetElapsedTime(began, ended.At).TotalSeconds : null,
                "s", atMost: 5, note: $"{sites} node processes with two training slots; the long task keeps {sites} cores busy");
        }
        finally
        {
            Array.ForEach(nodes, node => node.Dispose());
        }
    }

    public static void Killed(BenchReport report)
    {
        if (PostgresServer.Missing is { } missing)
        {
            report.Peer("fail-over", null, "s", missing);
            return;
        }

        using var cluster = new BenchCluster();
        using var postgres = new PostgresServer(isDurable: true);
        var plan = new SeedPlan { Cohort = FailoverBench.Nodes, Store = postgres.Address("bench") };
        using var trio = new SeedTrio(cluster, plan);
        using var fleets = new Fleets(cluster, plan, trio.Addresses);
        fleets.StartOthers();
        var gaps = new Delays();
        int lost = 0;
        for (int i = 0; i < (report.IsQuick ? 3 : 10); i++)
        {
            trio.AwaitRoles();
            trio.AwaitWarm();
            fleets.All.ForEach(fleet => fleet.AwaitPast(fleet.Rounds.Latest + 2, Patience));
            lost += Kill(trio, fleets.All, gaps);
        }

        string note = string.Create(CultureInfo.InvariantCulture, $"{gaps.Count} times, worst {gaps.Percentile(1):0} ms; load average {Machine.LoadNow():0.0}");
        report.Ours($"leader of {Runs} runs killed, until each run has counted an update, "
            + "median", gaps.Percentile(0.5) / 1000, "s", atMost: 1, note: note);
        report.Ours("committed rounds that were repeated", lost, "rounds", atMost: 0);
    }

    /// <returns>
    /// The number of committed rounds that the runs repeated. A counted update implies that the previous round was committed.
    /// </returns>
    private static int Kill(SeedTrio trio, List<LoadFleet> fleets, Delays gaps)
    {
        (int leader, long epoch) = trio.Leader;
        using var waiting = new CountdownEvent(fleets.Count);
        var resumed = new int[fleets.Count];
        long lastAt = 0;
        foreach ((int run, LoadFleet fleet) in fleets.Index())
        {
            fleet.OnCounted = (node, ended, now) =>
            {
                if (node.Epoch > epoch && Interlocked.CompareExchange(ref resumed[run], ended.Key.Round.Value, 0) == 0)
                {
                    Volatile.Write(ref lastAt, now);
                    waiting.Signal();
                }
            };
        }

        int[] before = [.. fleets.Select(fleet => fleet.Rounds.Latest)];
        long began = Stopwatch.GetTimestamp();
        trio.Seeds[leader].Signal(ProcessSignal.Kill);
        if (!waiting.Wait(Patience))
        {
            throw new TimeoutException($"{waiting.CurrentCount} runs have not resumed. {string.Join(' ', fleets.Select(fleet => fleet.Trouble()))}");
        }

        gaps.Add(began, Volatile.Read(ref lastAt));
        fleets.ForEach(fleet => fleet.OnCounted = null);
        trio.Restart(leader);
        return before.Zip(resumed, (was, now) => Math.Max(0, was - now)).Sum();
    }

    private static double RoundsPerSecond(BenchReport report, Fleets fleets)
    {
        Thread.Sleep(TimeSpan.FromSeconds(report.IsQuick ? 2 : 10));
        (long began, int before) = (Stopwatch.GetTimestamp(), fleets.All.Sum(fleet => fleet.Rounds.Latest));
        Thread.Sleep(TimeSpan.FromSeconds(report.IsQuick ? 3 : 10));
        return (fleets.All.Sum(fleet => fleet.Rounds.Latest) - before) / Stopwatch.GetElapsedTime(began).TotalSeconds;
    }

    /// <summary>One fleet per run, all with the same sites. The first fleet belongs to the seed node's configured run.</summary>
    private sealed class Fleets : IDisposable
    {
        private readonly Operator _operator;
        private readonly SeedPlan _plan;
        private readonly LoadPlan _load;

        public Fleets(BenchCluster cluster, SeedPlan plan, IReadOnlyList<string> seeds)
        {
            (_operator, _plan, _load) = (new Operator(cluster, seeds), plan, new LoadPlan { Kits = cluster.Kits(plan.Cohort), Seeds = seeds });
            Join("");
        }

        public List<LoadFleet> All { get; } = [];

        public void StartOthers()
        {
            string[] names = [.. Enumerable.Range(2, Runs - 1).Select(number => $"run-{number}")];
            Array.ForEach(names, name => _operator.StartNow(name, _plan.RunSettings));
            Array.ForEach(names, Join);
        }

        public void Dispose() => All.ForEach(fleet => fleet.DisposeAsync().AsTask().GetAwaiter().GetResult());

        private void Join(string lane)
        {
            All.Add(new LoadFleet(_load with { Lane = lane }));
            All[^1].Connect(Patience);
        }
    }
}
