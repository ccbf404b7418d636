using System.Globalization;
using Contracts.Postgres;
using FedActors.Core.Rounds;
using FedActors.Storage;
using FedActors.Storage.Audit;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// Cuts off the database's synchronous replica during a private run. FEDACTORS_PROMOTIONS chooses the drawn promotions, such as
/// 1-20.
/// </summary>
public sealed class ReplicaTests : IAsyncDisposable
{
    private const int Nodes = 3;
    private const string RunId = "replicated";

    private readonly PostgresPair _pair = new();
    private readonly Cluster _cluster;
    private readonly Site[] _seeds;

    public ReplicaTests()
    {
        _cluster = new Cluster(Run, new ClusterShape { Seeds = 2, Store = _pair.Address });
        _seeds = [_cluster.Seed(1), _cluster.Seed(2)];
        for (int node = 0; node < Nodes; node++)
        {
            _cluster.Node(node, "node.emulate.overhead=20ms", "node.log.level=debug");
        }
    }

    private enum WaitEnd
    {
        TimesOut,
        Cancelled,
        Terminated,
    }

    private enum PrimaryFate
    {
        Stops,
        Hangs,
        KeepsRunning,
    }

    public static TheoryData<int> Draws
    {
        get
        {
            int[] range = [.. (Environment.GetEnvironmentVariable("FEDACTORS_PROMOTIONS") ?? "1-3").Split('-')
                .Select(end => int.Parse(end, CultureInfo.InvariantCulture))];
            return [.. Enumerable.Range(range[0], range[^1] - range[0] + 1)];
        }
    }

    private static string Run => $$"""
        name = {{RunId}}
        run {
          rounds = 100000, cohort = {{Nodes}}, uploads-min = {{Nodes}}, members-min = {{Nodes}}
          deadline = 20 s, attempts-max = 1000, retry-delay = 100 ms
        }
        privacy { mechanism = central, noise-multiplier = 100, epsilon = 50, delta = 1e-3 }
        model.kind = logistic
        data { source = blobs, centres = {{Nodes}}, blobs { features = 4, classes = 2, examples = 50, test-examples = 20 } }
        """;

    private ClusterLog Log => _cluster.Log;

    public async ValueTask DisposeAsync()
    {
        _cluster.Dispose();
        await _pair.DisposeAsync();
    }

    [Theory]
    [MemberData(nameof(Draws))]
    public void A_promotion_loses_no_announced_round_or_charge_and_the_run_goes_on_with_all_sites(int draw)
    {
        var random = new Random(draw);
        (WaitEnd end, PrimaryFate fate) = ((WaitEnd)(draw % 3), (PrimaryFate)random.Next(3));
        bool restartsSeed = random.Next(2) == 0;
        Log.Note($"test: FEDACTORS_PROMOTIONS={draw}: {end}, {fate}, a seed node restarts: {restartsSeed}");
        Site leader = AwaitRound(2).Who;
        Thread.Sleep(random.Next(500));

        _pair.CutReplica();
        EndWaitsFor(TimeSpan.FromMilliseconds(random.Next(200, 5000)), end);
        if (restartsSeed)
        {
            Restart(leader);
            EndWaitsFor(TimeSpan.FromSeconds(2), end);
        }

        SaidLine[] announced = Log.All(line => line.Event is "round" or "resumed");
        int trained = Log.All(line => line.Event == "training").Max(line => line.Int("round"));
        int known = Math.Max(trained - 1, announced.Max(line => line.Int("round")));
        Assert.InRange(Count(_pair.Replica, "rounds", known), known, int.MaxValue);
        Assert.InRange(Count(_pair.Replica, "privacy_draws", known), known, int.MaxValue);
        Log.Note($"test: round {known} is known; the primary has {Count(_pair.Primary, "rounds", 0)} rounds");

        Fail(fate);
        _pair.PromoteReplica();
        Log.Note("test: the replica is promoted");
        AwaitRound(known + 5);
        _pair.Primary.Stop();
        CheckJournal();
    }

    [Fact]
    public void Status_names_replication_nothing_is_released_and_the_run_goes_on_when_the_replica_is_back()
    {
        AwaitRound(2);
        int cut = Log.Count;
        _pair.CutReplica();
        Array.ForEach(_seeds, seed => seed.Await("store-unconfirmed", after: cut));
        int alarmed = Log.Count;
        EndWaitsFor(TimeSpan.FromSeconds(3), WaitEnd.Cancelled);

        string status = OperatorCommand.In(".", "status", "--kit", _cluster.Operator()).Output;
        Log.Note(status);
        Assert.Contains("store: postgresql, cannot confirm its commits since", status);
        Assert.Contains("alarm: store-unconfirmed: ", status);
        Assert.Contains("restore the database's replication", status);
        string model = Path.Combine(_cluster.Operator(), "model.safetensors");
        (int code, string errors) = OperatorCommand.Try("model", "export", "--kit", _cluster.Operator(), "--to", model);
        Assert.True(code != 0 && !File.Exists(model), errors);
        Assert.Contains("has not had its commits confirmed by replication", errors);
        Assert.DoesNotContain(Log.All(_ => true)[alarmed..], line => line.Event is "store-back" or "round" or "leads");

        int last = Log.All(line => line.Event == "round").Max(line => line.Int("round"));
        _pair.ReconnectReplica();
        AwaitRound(last + 5);
        CheckJournal();
    }

    /// <summary>Counts a table's rows, and gives a replica some time to apply the log that it has received.</summary>
    private static int Count(PostgresServer server, string table, int expected)
    {
        int CountNow() => (int)server.Administer($"select count(*)::int from paired.{table}")!;
        SpinWait.SpinUntil(() => CountNow() >= expected, TimeSpan.FromSeconds(10));
        return CountNow();
    }

    private SaidLine AwaitRound(int round) =>
        Log.Until($"round {round} is committed", line => line.Event == "round" && line.Int("round") >= round);

    private void EndWaitsFor(TimeSpan duration, WaitEnd end)
    {
        for (TimeSpan until = Log.Elapsed + duration; Log.Elapsed < until; Thread.Sleep(50))
        {
            switch (end)
            {
                case WaitEnd.Cancelled: _pair.CancelWaitingCommits(); break;
                case WaitEnd.Terminated: _pair.TerminateWaitingCommits(); break;
                case WaitEnd.TimesOut: break;
            }
        }
    }

    private void Restart(Site seed)
    {
        seed.Terminate();
        seed.End();
        int index = Array.IndexOf(_seeds, seed);
        _seeds[index] = _cluster.Seed(index + 1);
    }

    private void Fail(PrimaryFate fate)
    {
        switch (fate)
        {
            case PrimaryFate.Stops: _pair.Primary.Stop(); break;
            case PrimaryFate.Hangs: _pair.Primary.Pause(); break;
            case PrimaryFate.KeepsRunning: break;
        }
    }

    private void CheckJournal()
    {
        Array.ForEach(_seeds, seed => seed.Terminate());
        Array.ForEach(_seeds, seed => seed.End());
        using FederationStore store = _cluster.OpenStore();
        AuditReport report = StoreAudit.Check(store, RunId);
        Assert.True(report.IsSound, string.Join('\n', report.Findings));

        // The noise is secret, so a round that was lost and repeated would have another model.
        RoundRecord[] records = [.. store.ReadEntries(RunId).Select(entry => entry.Open(store.Name))];
        Assert.All(Log.All(line => line.Event is "round" or "resumed"),
            line => Assert.Equal($"{records[line.Int("round") - 1].NextModel}", line.Text("model")));
        Assert.All(records, record => Assert.Equal((Nodes, true), (record.Accepted.Count, record.Privacy!.LedgerVersion > 0)));
        Assert.Empty(Log.All(line => line.Event is "store-went-back" or "run-ended"));
        Assert.Empty(Log.All(line => line.Who.Name.StartsWith("node", StringComparison.Ordinal)
            && line.Sentence.Contains("postgres://", StringComparison.Ordinal)));
    }
}
