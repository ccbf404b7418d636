using System.Text.Json.Nodes;
using Contracts;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Lifecycle;
using FedActors.Core.Pacing;
using FedActors.Core.Privacy;
using FedActors.Core.Rounds;
using FedActors.Core.Training;
using FedActors.Daemon.Logging;
using FedActors.Network.Admin;
using FedActors.Network.Server;
using FedActors.Network.Wire;
using FedActors.Seed.Hosting;
using FedActors.Seed.Membership;
using FedActors.Seed.Operations;
using FedActors.Seed.Page;
using FedActors.Seed.State;
using FedActors.Storage;
using FedActors.Storage.Opening;
using Shared;

namespace FedActors.Seed.Tests.Operations;

/// <summary>Tests operator commands at a leader that has the queued run <c>trial</c> and capacity for three runs.</summary>
public sealed class SeveralRunsTests : IDisposable
{
    private static readonly RunEnd Done = new(RunEndReason.RoundsDone, 10, default, "all 10 rounds are committed");

    private readonly TestFederation _federation = new();
    private readonly HostLog _log = new(new LogOptions(), TextWriter.Null, TimeProvider.System);
    private readonly SeedIncarnation _self = new("seed-1", Guid.NewGuid());
    private readonly SeedState _state = new(() => new Instant(0), Options("trial"));
    private readonly StoreConnection _store;
    private readonly SeedView _view;
    private readonly Epoch _epoch;

    public SeveralRunsTests()
    {
        _federation.Seed();
        var address = new StoreAddress.Sqlite(Path.Combine(_federation.Path, "store"));
        _store = new StoreConnection($"{address}", () => StoreFactory.Open(address, new StoreOptions()), _log, TimeProvider.System);
        Assert.True(_store.TryOpen());
        SeedOptions options = SeedSettings.Defaults with { Federation = Options("trial"), Limits = new() { RunsMax = 3 } };
        _view = new SeedView(
            options, _state, _store, _federation.Load("seed-1"), _log, TimeProvider.System, TableKinds.Steps, TableKinds.Operations);
        _epoch = _store.Store.Lease.Claim(new LeaseClaim(_self, "https://seed-1:7443", TimeSpan.FromHours(1))).Epoch;
        _state.Lead("seed-1", "https://seed-1:7443", _epoch);
        _view.SetWishAsync("trial", RunWish.Run, "olga").GetAwaiter().GetResult();
        Offer("trial");
    }

    public void Dispose()
    {
        _state.Dispose();
        _store.Dispose();
        _log.Dispose();
        _federation.Dispose();
    }

    [Fact]
    public void A_run_is_queued_unless_it_is_started_now_and_the_queue_skips_concurrent_runs()
    {
        Lead("beside");
        Assert.Null(Start("later", now: false));

        Assert.Equal(["later"], _view.Catalog.Queued());
        Assert.Equal(
            [("trial", false, RunPhase.Waiting), ("beside", true, RunPhase.Waiting), ("later", false, RunPhase.Queued)],
            _view.Runs(new RunFilter())!.Select(run => (run.RunId, run.IsConcurrent, run.State)));
        Assert.Equal("it is queued behind the runs that are computing", _view.Status("later", out _)!.Detail);
    }

    [Fact]
    public void The_limit_counts_only_the_runs_that_compute()
    {
        Lead("a");
        Lead("b");
        Problem refused = Start("c")!;
        Assert.Equal((409, Reasons.TooManyRuns), (refused.Status, refused.Reason));
        Assert.Contains("of 3 active runs (seed-node.limits.runs-max) has been reached (trial, a, b)", refused.Detail, StringComparison.Ordinal);
        Assert.DoesNotContain(_view.Runs(new RunFilter())!, run => run.RunId == "c");

        End(_state.Current, Done);
        Assert.Null(Start("c"));
        Assert.Equal(Reasons.TooManyRuns, Start("d")?.Reason);

        Enter(_state.Find("a")!, new LifecycleState.Waiting(WaitReason.Approval, ["anna"]));
        Assert.Null(Start("d"));
        Assert.Null(Start("e", now: false));
    }

    [Theory]
    [InlineData("trial", true)]
    [InlineData("a", true)]
    [InlineData("a", false)]
    public void A_name_is_given_once(string name, bool now)
    {
        Lead("a");
        Assert.Contains($"a run named {name} already exists", Start(name, now)!.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Starts_at_the_same_moment_do_not_exceed_the_limit() =>
        Assert.Equal(
            2, Enumerable.Range(0, 12).AsParallel().WithDegreeOfParallelism(12).Count(number => Start($"run-{number}") is null));

    [Fact]
    public void A_name_that_a_step_of_another_run_would_have_is_refused()
    {
        Lead("a");
        Assert.Contains("column sums or scores", Start("zed.columns-1", now: true)!.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_seed_that_stands_by_neither_starts_nor_queues_a_run_that_is_to_begin_now()
    {
        Lead("a");
        _state.NotLead(("seed-2", "https://seed-2:7443"), new Epoch(9));

        Assert.Equal(Reasons.NotLeader, Start("b")?.Reason);
        Assert.Equal(["trial", "a"], _view.Runs(new RunFilter())!.Select(run => run.RunId));
        Assert.Empty(_view.Status().Runs!);
    }

    [Fact]
    public void Each_run_says_what_it_waits_for_and_its_advice_names_it()
    {
        RunProgress paused = Lead("a");
        Enter(paused, new LifecycleState.Paused());
        paused.Hear(new RunEvent.RoundCommitted(Records.Make(1, _epoch, null)));
        Lead("b c").Hear(new RunEvent.WaitingForMembers(1, 2));
        Enter(_state.Current, new LifecycleState.Paused());

        SeedStatus status = _view.Status();
        Assert.Equal(("trial", "`fedactors resume --run trial` continues the run"), (status.Run!.RunId, status.Run.Next));
        Assert.Equal(
            [("trial", RunPhase.Paused), ("a", RunPhase.Paused), ("b c", RunPhase.Waiting)],
            status.Runs!.Select(run => (run.RunId, run.Phase)));
        Assert.StartsWith("`fedactors resume --run a`", status.Runs![1].Next, StringComparison.Ordinal);
        Assert.Contains("`fedactors resume --run 'b c' --members-min 1`", status.Runs[2].Next, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Wishes_and_quorums_reach_only_the_run_that_is_named()
    {
        Lead("a");
        Lead("b");
        await _view.SetWishAsync("a", RunWish.Pause, "olga");
        await _view.ResumeAsync("b", new Steering(1, null), "olga");

        Assert.Equal([RunWish.Run, RunWish.Pause, RunWish.Run], _view.Runs(new RunFilter())!.Select(run => run.Wish));
        Assert.Equal([null, null, 1], _view.Runs(new RunFilter())!.Select(run => _store.Store.Steering.Of(run.RunId).MembersMin));
    }

    [Fact]
    public async Task A_wish_for_the_ended_run_of_the_queue_names_the_runs_under_way()
    {
        Lead("a");
        End(_state.Current, Done);
        (_, Problem? problem) = await _view.SetWishAsync("trial", RunWish.Pause, "olga");
        Assert.EndsWith("Active runs: a; select one with --run.", problem!.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_next_leader_knows_how_a_concurrent_run_ended_and_does_not_resume_a_finished_one()
    {
        End(Lead("done"), Done);
        End(Lead("failed"), new RunEnd(RunEndReason.Failed, 4, default, "nobody came"));
        _state.Lead("seed-1", "https://seed-1:7443", _epoch);

        RunStatus failed = _view.Status("failed", out _)!;
        Assert.Equal((RunPhase.Ended, true, "it has failed: nobody came"), (failed.Phase, failed.IsFailing, failed.Detail));
        Assert.Contains("`fedactors resume --run failed` then continues with round 1", failed.Next, StringComparison.Ordinal);
        Assert.Equal([RunPhase.Waiting, RunPhase.Ended, RunPhase.Failed], _view.Runs(new RunFilter())!.Select(run => run.State));

        (_, Problem? over) = await _view.SetWishAsync("done", RunWish.Run, "olga");
        Assert.Equal(Reasons.RunEnded, over?.Reason);
    }

    [Fact]
    public void A_site_that_has_declined_is_called_neither_away_nor_absent()
    {
        RunProgress run = Lead("a");
        _store.Store.Sites.Register(new SiteName("dora", new ClientId(1)), Guid.NewGuid());
        _store.Store.Steering.Save("a",
            new FleetEstimate { Opportunities = 5, Sites = { [1] = new() { Absent = 5, Presence = [0, 1] } } });
        (run.Record, run.Decisions) = (run.Record! with { Excluded = ["dora", "eve"] }, new SiteDecisions(TimeProvider.System));
        Enter(run, run.Record.State);
        Assert.Equal(["eve", "dora"], _view.Measured.Shares("a")!
            .Where(site => site.Finding!.Contains("it has declined the run", StringComparison.Ordinal))
            .Select(site => site.Name));

        run.Decisions.Hear(new SiteVerdict("dora", Acceptance.Declined, DeclineCause.Policy, "policy: runs"));
        Assert.Equal("not selected: it has declined the run", _view.Members("a")![0].State);
    }

    [Fact]
    public void Members_and_reports_count_in_their_own_run_only()
    {
        Lead("a");
        var anna = new ClientId(1);
        _store.Store.Sites.Register(new SiteName("anna", anna), Guid.NewGuid());
        RoundRecord first = Records.Make(1, _epoch, null, run: "a") with
        {
            Accepted = [new AcceptedUpdate(new TaskKey(new RoundNumber(1), 1, 0), anna, new Incarnation(1), 10, 10, default)],
        };
        Assert.Equal(CommitOutcome.Committed, _store.Store.OpenJournal(_self).Append(first));
        Assert.True(_view.Report("a", anna, new Core.Metrics.CentreReport(1, 0.5), out _));

        Assert.Equal((1, 0), (_view.Members("a")![0].Counted, _view.Members()![0].Counted));
        Assert.Equal((0.5, null), (_view.Centres("a")!.Rows[0].Accuracy, _view.Centres("trial")!.Rows[0].Accuracy));
        Assert.Null(_view.Members("nobody's"));
    }

    [Fact]
    public void Metrics_have_a_series_for_each_run_and_keep_those_of_the_queue()
    {
        Lead("a\"b").Resume(_epoch, Records.Make(7, _epoch, null), RunWish.Run);
        using var network = new NetworkMetrics();

        string[] lines = MetricsPage.Of(_view.Status(), network).Split('\n');

        Assert.Equal(
            ["fedactors_rounds_committed 0", "fedactors_run_rounds_committed{run=\"trial\"} 0", "fedactors_run_rounds_committed{run=\"a\\\"b\"} 7"],
            lines.Where(line => !line.StartsWith('#') && line.Contains("rounds_committed", StringComparison.Ordinal)));
        Assert.Contains("fedactors_runs 2", lines);
    }

    [Fact]
    public async Task The_page_shows_the_chosen_run_and_a_site_reads_no_other_site_s_words()
    {
        Lead("a").Hear(new RunEvent.RoundFailed(new RoundNumber(1), 1, "ben says: disk full"));
        _federation.Node("anna", 1);
        var page = new PageSource(_view, _federation.Load("seed-1"), TimeProvider.System);
        async Task<JsonNode> Read(string reader, string? show) => JsonNode.Parse(await page.ReadAsync(
            _federation.Load(reader).Identity, new PageQuery(show, null, 0, 0, null), TestContext.Current.CancellationToken))!;

        JsonNode ofQueue = await Read("seed-1", null), chosen = await Read("seed-1", "a"), ofSite = await Read("anna", "a");

        Assert.Equal(["trial", "a", "a"], new[] { ofQueue, chosen, ofSite }.Select(data => $"{data["run"]!["runId"]}"));
        Assert.Contains("ben says", $"{chosen["run"]!["detail"]}", StringComparison.Ordinal);
        Assert.DoesNotContain("ben says", $"{ofSite}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Operators_can_open_queued_and_finished_runs_and_a_site_sees_only_the_active_ones()
    {
        Assert.Null(Start("old"));
        Assert.Equal(CommitOutcome.Committed, _store.Store.OpenJournal(_self).Append(Records.Make(1, _epoch, null, run: "old")));
        End(Offer("old"), Done);
        _state.Forget("old");
        Assert.Null(Start("later", now: false));
        Lead("beside");
        _federation.Node("anna", 1);
        var page = new PageSource(_view, _federation.Load("seed-1"), TimeProvider.System);
        async Task<JsonNode> Read(string reader, string show) => JsonNode.Parse(await page.ReadAsync(
            _federation.Load(reader).Identity, new PageQuery(show, null, 0, 0, null), TestContext.Current.CancellationToken))!;
        static IEnumerable<string> Listed(JsonNode data) => data["runs"]!.AsArray().Select(run => $"{run!["runId"]} {run["phase"]}");

        JsonNode old = await Read("seed-1", "old"), later = await Read("seed-1", "later"), ofSite = await Read("anna", "old");

        Assert.Equal(["trial waiting", "beside waiting", "later queued", "old ended"], Listed(old));
        Assert.Equal(("old", true, "[1]"), ($"{old["run"]!["runId"]}", (bool)old["isInactive"]!, old["rounds"]!["numbers"]!.ToJsonString()));
        Assert.Equal(("later", "queued"), ($"{later["run"]!["runId"]}", $"{later["run"]!["phase"]}"));
        Assert.Equal("trial", $"{ofSite["run"]!["runId"]}");
        Assert.Equal(["trial waiting", "beside waiting"], Listed(ofSite));
    }

    [Fact]
    public void Of_many_runs_that_have_ended_only_the_last_stay_in_memory()
    {
        RunProgress open = _state.Add(Options("open"), record: null);
        for (int number = 0; number < 30; number++)
        {
            _state.Add(Options($"run-{number}"), record: null).End(Done);
        }

        Assert.Equal(["trial", "open", .. Enumerable.Range(21, 9).Select(number => $"run-{number}")], _state.Runs.Select(run => run.RunId));
        Assert.NotSame(_state.Current.Exports, open.Exports);
    }

    /// <summary>These runs may be told to continue with a single site.</summary>
    private static string Settings(string name) =>
        $"name = {JsonValue.Create(name).ToJsonString()}, data.source = declared, run {{ members-min = 2, uploads-min = 1 }}";

    private static FederationOptions Options(string name) => TabularSettings.Reader.ReadText(Settings(name), "run.conf");

    private Problem? Start(string name, bool now = true)
    {
        RunRow? started = _view.Start(Settings(name), "olga", out Problem? problem, now);
        Assert.Equal(problem is null ? now : (bool?)null, started?.IsConcurrent);
        return problem;
    }

    /// <summary>Starts a concurrent run and performs the first steps of its lane.</summary>
    private RunProgress Lead(string name)
    {
        Assert.Null(Start(name));
        return Offer(name);
    }

    private void Enter(RunProgress run, LifecycleState state) =>
        Assert.True(_store.Store.Records.Save(run.Record = run.Record! with { State = state }, _self, _epoch));

    private RunProgress Offer(string name)
    {
        RunProgress progress = _state.Add(Options(name), _store.Store.Records.Find(name)! with { Address = RunAddress.Named });
        Enter(progress, new LifecycleState.Running(RunStep.Train));
        progress.Resume(_epoch, null, RunWish.Run);
        return progress;
    }

    private void End(RunProgress run, RunEnd end)
    {
        run.End(end);
        Enter(run, LifecycleState.Ended.Of(end.Reason, end.Detail));
    }
}
