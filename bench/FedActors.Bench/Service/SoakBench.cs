using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using FedActors.Network.Client;
using FedActors.Network.Identity;

namespace FedActors.Bench.Service;

/// <summary>
/// Serves 1,000 mixed runs on one cluster, a queued and a concurrent one at a time. A restart would hide a leak, so the seed node
/// is killed only in the first hundred and after the last, and the node that is killed in every hundred is not measured.
/// </summary>
internal static class SoakBench
{
    public static void Run(BenchReport report)
    {
        using var cluster = new SoakCluster();
        using var transport = new PeerTransport(new SiteCredentials(SiteKit.Load(cluster.OperatorKit)));
        var person = new SoakOperator(cluster, new SeedClient(transport, [cluster.Address]));

        // Later results are compared with these, which each run gives alone.
        Array.ForEach([.. SoakRun.Good, .. SoakRun.Long], run => person.Start(run, isNow: false).GetAwaiter().GetResult());
        (int count, int size) = report.IsQuick ? (3, 12) : (10, 100);
        Figure[][] blocks = [.. Enumerable.Range(0, count).Select(block => Serve(report, cluster, person, block, size))];
        person.Start(SoakRun.Long[1], isNow: false, SoakCluster.SeedIndex).GetAwaiter().GetResult();
        person.CheckList();

        report.Ours("runs with a wrong outcome or result", person.Errors.Distinct().Count(), "runs", atMost: 0,
            note: $"of {person.Started}; no measured process restarts between the compared runs");
        foreach ((Figure second, Figure last) in blocks[1].Zip(blocks[^1]))
        {
            report.Ours($"{last.What}, last {size} runs over second {size}", last.Value / second.Value, "times",
                atMost: report.IsQuick ? null : 1.2, note: $"{last.Value:0} over {second.Value:0} {last.Unit}");
        }
    }

    /// <summary>Serves a block of runs, and returns the mean of each figure.</summary>
    private static Figure[] Serve(BenchReport report, SoakCluster cluster, SoakOperator person, int block, int size)
    {
        List<Figure> samples = [];
        for (int pair = 0; pair < size / 2; pair++)
        {
            // The second and last hundred have the same mix. The quick form spreads one mix, with more faults, over its blocks.
            (int step, int period) = report.IsQuick ? ((block * size / 2) + pair, 2) : (pair, 5);
            int? victim =
                (block, pair) switch { (_, 0) => SoakCluster.LastNodeIndex, (0, 2) => SoakCluster.SeedIndex, _ => null };
            bool isFaulty = step % period == period - 1, isNow = block % 2 == 0;
            SoakRun other = victim is not null ? SoakRun.Long[block / 2 % 2]
                : isFaulty ? SoakRun.Faulty[step / period % SoakRun.Faulty.Length]
                : SoakRun.Good[step / period % SoakRun.Good.Length];
            double[] seconds = Task.WhenAll(
                person.Start(SoakRun.Good[(step + (step / 10)) % SoakRun.Good.Length], !isNow),
                person.Start(other, isNow, victim)).GetAwaiter().GetResult();

            // Restarts and time-outs take a constant time, which would dilute a slowdown.
            if (victim is null && !isFaulty)
            {
                samples.Add(new Figure("time per good run", 1000 * seconds.Average(), "ms"));
                samples.AddRange(cluster.Processes.Take(SoakCluster.LastNodeIndex).SelectMany(Resources));
            }
        }

        Figure[] means = [.. samples.GroupBy(
            sample => sample.What, (_, same) => same.First() with { Value = same.Average(each => each.Value) })];
        report.Progress($"{(block + 1) * size} runs, {person.Errors.Count} errors; "
            + string.Join(", ", means.Select(mean => $"{mean.What} {mean.Value:0} {mean.Unit}")));
        return means;
    }

    private static Figure[] Resources(SeedProcess process) =>
    [
        new($"{process.Name} memory", ProcessFacts.Megabytes(process.Id, "VmRSS"), "MB"),
        new($"{process.Name} handles", Directory.GetFileSystemEntries($"/proc/{process.Id}/fd").Length, "open"),
    ];

    private sealed record Figure(string What, double Value, string Unit);
}
