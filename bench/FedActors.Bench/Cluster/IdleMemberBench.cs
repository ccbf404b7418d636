using System.Globalization;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Cluster;

/// <summary>Compares the processor time and memory of an idle cluster member with those of an idle non-member node.</summary>
internal static class IdleMemberBench
{
    private static readonly TimeSpan ReadyMax = TimeSpan.FromMinutes(1), Settle = TimeSpan.FromSeconds(10), Time = TimeSpan.FromSeconds(20);

    public static void Run(BenchReport report)
    {
        using var cluster = new BenchCluster();
        IReadOnlyList<string> kits = cluster.Kits(2);
        using SeedProcess seed = SeedProcess.Start("seed-1", cluster.Configure(new SeedPlan { Cohort = 3 }));
        using SeedProcess member = SeedProcess.LaunchNode("member", Configure(cluster, kits[0], seed, "member")), guest = SeedProcess.LaunchNode("guest", Configure(cluster, kits[1], seed, "guest"));
        using var bare = new BareAkka();
        member.Await("cluster", ReadyMax);
        guest.Await("connected", ReadyMax);
        Thread.Sleep(Settle);
        int[] all = [member.Id, guest.Id, seed.Id, bare.Id];
        IReadOnlyDictionary<string, double>[] before = [.. all.Select(ProcessFacts.LastingThreads)];
        Thread.Sleep(Time);
        double[] shares = [.. all.Select((process, i) => 100 * ProcessFacts.LastingThreads(process).Sum(thread => thread.Value - before[i].GetValueOrDefault(thread.Key)) / Time.TotalSeconds)];
        report.Ours("processor time of an idle member", shares[0], "% of a core", atMost: 0.5, note: string.Create(
            CultureInfo.InvariantCulture, $"non-member node {shares[1]:0.00}, seed node {shares[2]:0.00}; load average "
                + $"{Machine.LoadNow():0.0}"));
        report.Ours("resident memory of a member's process", ProcessFacts.Megabytes(member.Id, "VmRSS"), "MB", atMost: 80, note: string.Create(
            CultureInfo.InvariantCulture,
            $"includes {ProcessFacts.Megabytes(member.Id, "RssFile"):0} for shared executables and libraries; non-member node "
            + $"{ProcessFacts.Megabytes(guest.Id, "VmRSS"):0}, seed node {ProcessFacts.Megabytes(seed.Id, "VmRSS"):0}"));
        report.Peer("processor time of an idle plain Akka.NET cluster member, without TLS", shares[3], "% of a core");
        report.Peer("resident memory of an idle plain Akka.NET cluster member", ProcessFacts.Megabytes(bare.Id, "VmRSS"), "MB");
    }

    private static string Configure(BenchCluster cluster, string kit, SeedProcess seed, string membership)
    {
        string file = Path.Combine(cluster.Path, $"{membership}.conf");
        File.WriteAllText(file, $$"""
            node { kit = "{{kit}}", seeds = ["{{seed.Address}}"], state = "state-{{membership}}", membership = {{membership}}, log.format = json }
            model { kind = none, parameters = 1000 }
            data { source = none, centres = 3 }
            training.synthetic = true
            """);
        return file;
    }
}
