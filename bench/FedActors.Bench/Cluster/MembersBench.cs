using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Cluster;

/// <summary>Measures how quickly nodes join the Akka.NET cluster and how quickly their actors reply.</summary>
internal static class MembersBench
{
    private const int Cohort = 2, Seeds = 2, Questions = 50;

    private static readonly TimeSpan FormMax = TimeSpan.FromSeconds(90);

    public static void Few(BenchReport report)
    {
        const int count = 3;
        Form(report, count, null);
        report.Ours("members that are Up and respond", count, "members", atLeast: count);
    }

    public static void Fifty(BenchReport report) => Form(report, 50, 12);

    public static void Hundred(BenchReport report) => Form(report, 100, 25);

    public static void TwoHundred(BenchReport report) => Form(report, 200, 45);

    private static void Form(BenchReport report, int count, double? secondsMax)
    {
        // All nodes share this process's thread pool, and each actor system blocks a thread while it starts.
        ThreadPool.SetMinThreads(Math.Max(32, count), Math.Max(32, count));
        using var cluster = new BenchCluster();
        IReadOnlyList<string> kits = cluster.Kits(count);
        using SeedProcess seed = SeedProcess.Start("seed-1", cluster.Configure(new SeedPlan { Cohort = Cohort }));
        long trainedAt = 0;
        var ground = new NoOpGround(LoadPlan.Examples, TimeSpan.FromHours(1)) { OnStart = (_, _) => Interlocked.CompareExchange(ref trainedAt, Stopwatch.GetTimestamp(), 0) };
        var asking = new AskingSeed(cluster.SeedKit("seed-2"), seed);
        var fleet = new LoadFleet(new LoadPlan { Kits = kits, Seeds = [seed.Address], AreMembers = true }, ground);
        try
        {
            double spentBySeed = ProcessFacts.ProcessorSeconds(seed.Id), spent = Environment.CpuUsage.TotalTime.TotalSeconds;
            long began = Stopwatch.GetTimestamp();
            fleet.Connect(FormMax);
            double connected = Stopwatch.GetElapsedTime(began).TotalSeconds;
            MemberCount.AwaitUp([asking.Member], count + Seeds, FormMax);
            double seen = Stopwatch.GetElapsedTime(began).TotalSeconds;
            MemberCount.AwaitUp([.. fleet.Nodes.Select(node => node.Member!)], count + Seeds, FormMax);
            report.Ours($"{count} members Up from a cold start", Stopwatch.GetElapsedTime(began).TotalSeconds, "s", atMost: secondsMax, note: string.Create(
                CultureInfo.InvariantCulture,
                $"as seen by every member; by the seed nodes after {seen:0.0} s; sessions after {connected:0.0} s; first "
                + $"training after {Stopwatch.GetElapsedTime(began, trainedAt).TotalSeconds:0.0} s; processor time of the nodes "
                + $"{Environment.CpuUsage.TotalTime.TotalSeconds - spent:0.0} s, of the seed node "
                + $"{ProcessFacts.ProcessorSeconds(seed.Id) - spentBySeed:0.0} s; load average {Machine.LoadNow():0.0}"));
            Ask(report, count, fleet, asking);
        }
        catch (Exception error) when (error is TimeoutException or ActorNotFoundException)
        {
            throw new TimeoutException($"{error.Message} {string.Join(' ', asking.Said.Take(20))} {string.Join(' ', fleet.Nodes.Select(node => node.Trouble).Where(trouble => trouble is not null).Distinct().Take(20))}", error);
        }
        finally
        {
            fleet.DisposeAsync().AsTask().GetAwaiter().GetResult();
            asking.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }

    private static void Ask(BenchReport report, int count, LoadFleet fleet, AskingSeed asking)
    {
        foreach (LoadNode node in fleet.Nodes)
        {
            node.Member!.System!.ActorOf(Props.Create(() => new Answering()), "answering");
        }

        IActorRef[] actors = asking.Find(fleet.Nodes.Select(node => node.Member!), "answering");
        var delays = new Delays();
        for (int i = 0; i < 2 * Questions; i++)
        {
            TimeSpan taken = AskingSeed.Ask(actors);
            if (i >= Questions)
            {
                delays.Add(taken.TotalMilliseconds);
            }
        }

        report.Ours($"a request to an actor at each of {count} sites", delays.Percentile(0.5), "ms", atMost: count == 50 ? 50 : null, note: string.Create(
            CultureInfo.InvariantCulture, $"until the last reply; median of {delays.Count}, longest {delays.Percentile(1):0}"));
    }

    private sealed class Answering : ReceiveActor
    {
        public Answering() => Receive<int>(number => Sender.Tell(number));
    }
}
