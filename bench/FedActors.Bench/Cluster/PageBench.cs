using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using FedActors.Bench.Harness;
using FedActors.Core.Metrics;
using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Network.Identity;

namespace FedActors.Bench.Cluster;

/// <summary>
/// Measures the dashboard's load time and size after 1,000 rounds of 100 sites, and the seed node's load from 100 open
/// dashboards.
/// </summary>
internal static class PageBench
{
    private const int Sites = 100, Cohort = 20, Pages = 100, Looks = 9;

    // The dashboard is fully rendered once the timeline and the table have a site's row.
    private const string Site = "main:has(.t-site) #sites tbody tr";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3), Every = TimeSpan.FromSeconds(2), RoundTripMax = TimeSpan.FromMilliseconds(100);

    public static void Run(BenchReport report)
    {
        using var cluster = new BenchCluster();
        IReadOnlyList<string> kits = cluster.Kits(Sites);
        var plan = new SeedPlan { Cohort = Cohort, MembersMin = Sites, Settings = ["run.receipts = off"] };
        using SeedProcess seed = SeedProcess.Start("seed-1", cluster.Configure(plan));
        using (var fast = new Fleet(kits, seed, TimeSpan.Zero))
        {
            fast.Nodes.AwaitPast(RoundsOf(report), Patience);
        }

        // One-second rounds are typical while someone watches the dashboard.
        using var slow = new Fleet(kits, seed, TimeSpan.FromSeconds(1));
        Judge(kits, seed, RoundsOf(report), report.IsQuick ? 10 : 60);
        string kit = cluster.Operator();
        using var operators = new PeerTransport(new SiteCredentials(SiteKit.Load(kit)));
        Transfer(report, operators, seed);
        FirstPicture(report, kit, seed, Sites, RoundsOf(report), report.IsQuick ? 3 : Looks, atMost: 0.5);
        OpenPages(report, operators, seed, TimeSpan.FromSeconds(report.IsQuick ? 6 : 20));
    }

    /// <summary>Measures the dashboard of 1,000 connected sites after 1,000 rounds, each of which selects some of them.</summary>
    public static void RunLarge(BenchReport report)
    {
        const int sites = 1000, rounds = 1000, roundsPerStep = 200, reports = 1;
        (int cohort, int looks) = report.IsQuick ? (10, 3) : (20, 5);
        report.Progress($"connecting {sites:#,0} sites");
        using var cluster = new BenchCluster();
        IReadOnlyList<string> kits = cluster.Kits(sites);
        string[] settings = ["run.receipts = off", $"data.centres = {sites}", "clients.heartbeat = 10 s"];
        using SeedProcess seed =
            SeedProcess.Start("seed-1", cluster.Configure(new SeedPlan { Cohort = cohort, Settings = settings }));

        // Rounds take a second while the sites connect and while the dashboard is measured.
        using var fleet = new Fleet(kits, seed, TimeSpan.FromSeconds(1));
        fleet.Nodes.Ground.Duration = TimeSpan.Zero;
        for (int round = roundsPerStep; round <= rounds; round += roundsPerStep)
        {
            report.Progress($"training until round {round:#,0}");
            fleet.Nodes.AwaitPast(round, Patience);
        }

        fleet.Nodes.Ground.Duration = TimeSpan.FromSeconds(1);
        report.Progress("reporting the sites' scores");
        Judge(kits, seed, rounds, reports);
        string kit = cluster.Operator();
        using var operators = new PeerTransport(new SiteCredentials(SiteKit.Load(kit)));
        var client = new SeedClient(operators, [seed.Address]);
        long began = Stopwatch.GetTimestamp();
        byte[] first = Ask(client, AdminPaths.PageData);
        double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        JsonNode shown = JsonNode.Parse(first)!;
        string size = $"{shown["siteCount"]} sites, {shown["run"]!["committed"]} rounds of {cohort} sites each; "
            + $"scores per site: {reports}";
        report.Ours("the seed node's first answer to a dashboard", seconds, "s", atMost: 1, note: size);
        int bytes = Math.Max(first.Length, Ask(client, $"{AdminPaths.PageData}?last=50").Length);
        report.Ours("largest refresh, with the whole history", bytes / 1e3, "kB", atMost: 1000, note: size);
        report.Progress("opening the dashboard in Chromium");
        FirstPicture(report, kit, seed, sites, rounds, looks, atMost: 1);
    }

    private static int RoundsOf(BenchReport report) => report.IsQuick ? 200 : 1000;

    /// <summary>Makes each site report evaluation scores for models throughout the run.</summary>
    private static void Judge(IReadOnlyList<string> kits, SeedProcess seed, int rounds, int reports) =>
        Parallel.ForEachAsync(kits.Index(), new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (site, _) =>
    {
        using var transport = new PeerTransport(new SiteCredentials(SiteKit.Load(site.Item)));
        var client = new SeedClient(transport, [seed.Address]);
        for (int i = 1; i <= reports; i++)
        {
            double share = (double)i / reports;
            await client.ReportAsync("bench", new CentreReport(
                rounds * i / reports, 0.5 + (0.4 * Math.Sqrt(share)) - (site.Index * 0.2 / kits.Count),
                1.5 - share + (site.Index * 0.003)));
        }
    }).GetAwaiter().GetResult();

    private static void Transfer(BenchReport report, PeerTransport transport, SeedProcess seed)
    {
        var client = new SeedClient(transport, [seed.Address]);
        var seconds = new List<double>();
        int bytes = 0;
        for (int i = 0; i < Looks; i++)
        {
            // Wait long enough that the seed node does not reuse its previous response.
            Thread.Sleep(1200);
            long began = Stopwatch.GetTimestamp();
            bytes = Ask(client, AdminPaths.Page).Length + Ask(client, AdminPaths.PageData).Length;
            seconds.Add(Stopwatch.GetElapsedTime(began).TotalSeconds);
        }

        seconds.Sort();
        report.Ours($"dashboard and data of {Sites} sites and {RoundsOf(report):#,0} rounds, over "
            + "TLS", seconds[Looks / 2], "s", atMost: 0.5, note: string.Create(
            CultureInfo.InvariantCulture, $"median of {Looks}, longest {seconds[^1]:0.000} s; load average {Machine.LoadNow():0.0}"));
        report.Ours("size of the dashboard and data", bytes / 1e3, "kB", atMost: 300);
    }

    /// <summary>
    /// Measures the first render as an operator sees it: through <c>fedactors page</c>, in a browser that is already running.
    /// </summary>
    private static void FirstPicture(
        BenchReport report, string kit, SeedProcess seed, int sites, int rounds, int looks, double atMost)
    {
        string what = $"first render of {sites:#,0} sites and {rounds:#,0} rounds in Chromium";
        using Browser? browser = Browser.Start();
        if (browser is null)
        {
            report.Peer(what, null, "s", "chromium is not installed");
            return;
        }

        double[] seconds = [.. Enumerable.Range(0, looks).Select(_ => FirstVisit(browser, kit, seed))];
        report.Ours(what, seconds.Order().ElementAt(looks / 2), "s", atMost: atMost, note: string.Create(
            CultureInfo.InvariantCulture, $"median of {looks} new links, longest {seconds.Max():0.00} s, first load "
                + $"{seconds[0]:0.00} s; load average {Machine.LoadNow():0.0}"));
    }

    private static double FirstVisit(Browser browser, string kit, SeedProcess seed)
    {
        using Process relay = Process.Start(new ProcessStartInfo("dotnet", [Programs.Cli, "page", "--kit", kit, "--seed", seed.Address, "--no-browser"]) { RedirectStandardOutput = true })!;
        try
        {
            return browser.SecondsTo(relay.StandardOutput.ReadLine()!.Split(' ')[0], Site);
        }
        finally
        {
            relay.Kill();
        }
    }

    private static void OpenPages(BenchReport report, PeerTransport transport, SeedProcess seed, TimeSpan time)
    {
        double without = Share(seed, time);
        using var closed = new CancellationTokenSource();
        var client = new SeedClient(transport, [seed.Address]);
        Task[] pages = [.. Enumerable.Range(0, Pages).Select(page => WatchAsync(client, Every * page / Pages, RoundTripMax * page / Pages, closed.Token))];
        Thread.Sleep(Every * 4);
        double with = Share(seed, time);

        // Rethrow any failure: a failed dashboard causes no load and would make the result look too good.
        Array.Find(pages, page => page.IsFaulted)?.GetAwaiter().GetResult();
        closed.Cancel();
        Task.WhenAll(pages).ContinueWith(_ => { }, TaskScheduler.Default).GetAwaiter().GetResult();
        report.Ours($"share of a core used by {Pages} open dashboards", 100 * (with - without), "%", atMost: 2, note: string.Create(
            CultureInfo.InvariantCulture, $"the seed node uses {100 * with:0.0} % with the dashboards open, {100 * without:0.0} "
                + $"% without"));
    }

    /// <summary>
    /// Polls like the dashboard: requests only new data, at the time that the seed node specifies plus the round-trip time.
    /// </summary>
    private static async Task WatchAsync(SeedClient client, TimeSpan offset, TimeSpan roundTrip, CancellationToken closed)
    {
        await Task.Delay(offset, closed);
        string known = "";
        int last = 0;
        while (!closed.IsCancellationRequested)
        {
            SeedAnswer answer = await client.PassOnAsync(HttpMethod.Get, AdminPaths.PageData + known, null, closed);
            JsonNode told = JsonNode.Parse(answer.Body)!;
            last = told["rounds"]!["numbers"]!.AsArray() is [.., { } round] ? (int)round : last;
            known = $"?run=bench&after={last}&heard={told["heard"]}";
            await Task.Delay(TimeSpan.FromMilliseconds((int)told["askInMillis"]!) + roundTrip, closed);
        }
    }

    private static double Share(SeedProcess seed, TimeSpan time)
    {
        double before = ProcessFacts.ProcessorSeconds(seed.Id);
        long began = Stopwatch.GetTimestamp();
        Thread.Sleep(time);
        return (ProcessFacts.ProcessorSeconds(seed.Id) - before) / Stopwatch.GetElapsedTime(began).TotalSeconds;
    }

    private static byte[] Ask(SeedClient client, string path)
    {
        SeedAnswer answer = client.PassOnAsync(HttpMethod.Get, path, null).GetAwaiter().GetResult();
        return answer.Status == 200 ? answer.Body
            : throw new InvalidOperationException($"{path} was answered with status {answer.Status}; expected 200.");
    }

    private sealed class Fleet : IDisposable
    {
        public Fleet(IReadOnlyList<string> kits, SeedProcess seed, TimeSpan training)
        {
            Nodes = new LoadFleet(new LoadPlan { Kits = kits, Seeds = [seed.Address], Training = training });
            Nodes.Connect(Patience);
        }

        public LoadFleet Nodes { get; }

        public void Dispose() => Nodes.DisposeAsync().AsTask().GetAwaiter().GetResult();
    }
}
