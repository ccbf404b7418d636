using System.Text.Json.Nodes;
using Contracts;
using FedActors.Computations.Scoring;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Edges;
using FedActors.Core.Findings;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Lifecycle;
using FedActors.Core.Metrics;
using FedActors.Core.Privacy;
using FedActors.Core.Rounds;
using FedActors.Daemon.Logging;
using FedActors.Network.Wire;
using FedActors.Seed.Hosting;
using FedActors.Seed.Operations;
using FedActors.Seed.State;
using FedActors.Seed.Tabular.Results;
using FedActors.Seed.Tests.Operations;
using FedActors.Storage;
using FedActors.Storage.Opening;
using Shared;

namespace FedActors.Seed.Tests.Hosting;

public sealed class SeedViewTests : IDisposable
{
    private static readonly SeedOptions NoRun = SeedSettings.Defaults with { HasRun = false };

    private readonly TestFederation _federation = new();
    private readonly HostLog _log = new(new LogOptions(), TextWriter.Null, TimeProvider.System);
    private readonly SeedState _state = new(() => new Instant(0), TabularSettings.Reader.ReadText("name = trial", "run.conf"));
    private readonly StoreConnection _door;
    private readonly SeedView _view;

    public SeedViewTests()
    {
        _federation.Seed();
        var address = new StoreAddress.Sqlite(Path.Combine(_federation.Path, "store"));
        _door = new StoreConnection($"{address}", () => StoreFactory.Open(address, new StoreOptions()), _log, TimeProvider.System);
        _view = new SeedView(
            NoRun, _state, _door, _federation.Load("seed-1"), _log, TimeProvider.System, TableKinds.Steps, TableKinds.Operations);
    }

    public void Dispose()
    {
        _state.Dispose();
        _door.Dispose();
        _log.Dispose();
        _federation.Dispose();
    }

    [Fact]
    public void The_result_of_a_configured_network_is_pending_until_the_run_has_a_status()
    {
        Open();
        _view.OwnRun = TabularSettings.Reader.ReadText("name = early, model.kind = softmax", "run.conf");

        Assert.Null(_view.Catalog.StatusOf("early"));
        Assert.Null(new StudyResults(_view).Fetch("early", out Problem? problem));
        Assert.Equal(Reasons.NoResult, problem!.Reason);
    }

    [Theory]
    [InlineData(false, 4, """{"sites":2,"names":["site-1","site-4"],"rows":null,"trainingRows":500}""")]
    [InlineData(true, 0, null)]
    public void A_report_has_the_tasks_and_sites_of_all_rounds_unless_the_selection_is_secret(
        bool isSecret, int tasks, string? basis)
    {
        Open();
        FederationOptions options = TabularSettings.Reader.ReadText("name = trial", "run.conf");
        var privacy = new ClientPrivacy { PopulationSize = 3, NoiseMultiplier = 1, EpsilonMax = 10, Delta = 1e-2 };
        _view.OwnRun = options with { Run = options.Run with { Privacy = isSecret ? privacy : null } };
        var leader = new SeedIncarnation("seed-1", Guid.NewGuid());
        Epoch epoch = _door.Store.Lease.Claim(new LeaseClaim(leader, "https://localhost:7443", TimeSpan.FromMinutes(5))).Epoch;
        RoundRecord? last = null;
        foreach ((int round, int site) in ((int, int)[])[(1, 1), (2, 4)])
        {
            var update = new AcceptedUpdate(new(new(round), 1, 0), new(site), default, 100 * site, 1, default);
            last = Records.Make(round, epoch, last, run: "trial") with { Accepted = [update] };
            Assert.Equal(CommitOutcome.Committed, _door.Store.OpenJournal(leader).Append(last));
        }

        Assert.Null(new RunDownloads(_view).Find("trial"));
        var ended = new RunRecord("trial", RunKind.Training) { State = LifecycleState.Ended.Of(RunEndReason.RoundsDone, "") };
        Assert.True(_door.Store.Archive([ended], leader, epoch, keptMax: 2));

        Dictionary<string, string> files = new RunDownloads(_view).Find("trial")!.Files!;

        Assert.Equal((1 + 2, 1 + tasks), (files["rounds.csv"].Count('\n'), files["timeline.csv"].Count('\n')));
        Assert.Equal(basis, JsonNode.Parse(files["summary.json"])!["basis"]?.ToJsonString());
    }

    [Fact]
    public async Task A_stopped_run_is_not_resumed()
    {
        Open();
        (bool exists, Problem? problem) = await _view.SetWishAsync("trial", RunWish.Pause, "olga");
        Assert.True(exists);
        Assert.Null(problem);
        (exists, problem) = await _view.SetWishAsync("trial", RunWish.Stop, "olga");
        Assert.True(exists);
        Assert.Null(problem);
        foreach (RunWish late in (RunWish[])[RunWish.Run, RunWish.Pause])
        {
            (_, problem) = await _view.SetWishAsync("trial", late, "olga");
            Assert.Equal((409, Reasons.RunEnded, false), (problem!.Status, problem.Reason, problem.Retryable));
            Assert.Contains("was stopped by an operator", problem.Detail, StringComparison.Ordinal);
        }

        Assert.Equal(RunWish.Stop, Assert.Single(_view.Runs(new RunFilter())!).Wish);
        (exists, problem) = await _view.SetWishAsync("trial", RunWish.Stop, "olga");
        Assert.True(exists);
        Assert.Null(problem);
    }

    [Fact]
    public async Task A_run_that_has_ended_by_itself_is_not_resumed()
    {
        Open();
        End("trial", LifecycleState.Ended.Of(RunEndReason.RoundsDone, "all 10 rounds are committed"));
        (_, Problem? problem) = await _view.SetWishAsync("trial", RunWish.Run, "olga");
        Assert.Contains("all 10 rounds are committed", problem!.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(RunEndReason.Failed, "has failed: nobody came. `fedactors resume --run trial` continues it.")]
    [InlineData(RunEndReason.RoundsDone, "raise run.rounds")]
    [InlineData(RunEndReason.TargetReached, "change run.target-accuracy")]
    [InlineData(RunEndReason.TimeSpent, "raise run.time-budget")]
    [InlineData(RunEndReason.Stopped, "cannot be resumed; to start another run, change the name")]
    internal async Task A_run_that_is_over_is_refused_with_what_makes_it_go_on(RunEndReason reason, string expected)
    {
        Open();
        End("trial", LifecycleState.Ended.Of(reason, "nobody came."));
        (_, Problem? problem) = await _view.SetWishAsync("trial", RunWish.Pause, "olga");
        Assert.Equal((409, Reasons.RunEnded, false), (problem!.Status, problem.Reason, problem.Retryable));
        Assert.Contains(expected, problem.Detail, StringComparison.Ordinal);
        Assert.Equal(reason == RunEndReason.Stopped, problem.Detail.Contains("cannot be resumed", StringComparison.Ordinal));

        // A run that is stopped after it has failed or finished cannot be resumed.
        (bool exists, problem) = await _view.SetWishAsync("trial", RunWish.Stop, "olga");
        Assert.True(exists);
        Assert.Null(problem);
        (_, problem) = await _view.SetWishAsync("trial", RunWish.Run, "olga");
        Assert.Contains("cannot be resumed", problem!.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(RunWish.Run)]
    [InlineData(RunWish.Pause)]
    internal async Task A_wish_that_comes_just_after_a_stop_is_not_answered_as_done(RunWish wish)
    {
        Open();
        var view = new SeedView(
            NoRun, _state, _door, _federation.Load("seed-1"), _log, TimeProvider.System, TableKinds.Steps, TableKinds.Operations)
        {
            Registry = new StoppedMeanwhile(_door.Store.Runs),
        };
        (bool exists, Problem? problem) = await view.SetWishAsync("trial", wish, "olga");
        Assert.True(exists);
        Assert.Equal((409, Reasons.RunEnded), (problem!.Status, problem.Reason));
        Assert.Equal(RunWish.Stop, Assert.Single(view.Runs(new RunFilter())!).Wish);
    }

    [Fact]
    public void The_next_run_starts_from_the_present_one_and_is_queued_until_it_is_cancelled()
    {
        Open();
        _view.OwnRun = TabularSettings.Reader.ReadText("name = trial, description = \"Zürich\", model { kind = mlp, hidden = [8] }, export.tensorboard = board", "run.conf");
        Assert.Equal("name = \"trial-2\"\ndescription = \"Zürich\"\nmodel.kind = \"mlp\"\nmodel.hidden = [8]\n", _view.Catalog.NextSettings());
        _view.Start($"{_view.Catalog.NextSettings()}training.epochs = 4", "olga", out _);
        _view.Start(_view.Catalog.NextSettings(), "olga", out _);
        Assert.Equal(["trial-2", "trial-3"], _view.Catalog.Queued());
        End("trial-3", LifecycleState.Ended.Of(RunEndReason.Stopped));
        Assert.Equal(["trial-2"], _view.Catalog.Queued());

        _state.Add(_view.Catalog.OptionsOf("trial-2")!, record: null);
        Assert.Equal("name = \"trial-4\"\ndescription = \"Zürich\"\nmodel.kind = \"mlp\"\nmodel.hidden = [8]\ntraining.epochs = 4\n", _view.Catalog.NextSettings());
    }

    [Fact]
    public void A_mistake_in_the_next_run_names_its_place_once()
    {
        Open();
        _view.Start("name = second\nrun.rounds = many", "olga", out Problem? problem);
        Assert.Matches(@"^the run's configuration:2:\d+: run\.rounds: ", problem!.Detail);
    }

    [Fact]
    public async Task A_run_that_nobody_knows_is_none()
    {
        Open();
        (bool exists, Problem? problem) = await _view.SetWishAsync("other", RunWish.Stop, "olga");
        Assert.False(exists);
        Assert.Null(problem);
        Assert.Null(_view.Model("other", null, null, out problem));
        Assert.Null(problem);
        Assert.Null(_view.Model("trial", 9, null, out problem));
        Assert.Equal("Run trial has no committed round 9; its last one is 0.", problem!.Detail);
    }

    [Fact]
    public void The_first_model_is_had_or_told_to_be_gone()
    {
        Open();
        Sha256Digest digest = Sha256Digest.Of("model"u8);
        Assert.NotNull(_view.Model("trial", 0, null, out Problem? problem));
        Assert.Equal(Reasons.ModelNotKept, problem!.Reason);
        _door.Store.Blobs.Put(digest, stream => stream.Write("model"u8));
        Assert.Equal($"{digest}", _view.Model("trial", null, null, out problem)!.Digest);
        Assert.Null(problem);
    }

    [Fact]
    public void Members_show_how_often_each_was_asked_and_counted_unless_sampling_is_secret()
    {
        Open();
        var leader = new SeedIncarnation("seed-1", Guid.NewGuid());
        Epoch epoch = _door.Store.Lease.Claim(new LeaseClaim(leader, "https://localhost:7443", TimeSpan.FromMinutes(5), null)).Epoch;
        IRoundJournal journal = _door.Store.OpenJournal(leader);
        foreach (int client in (int[])[1, 4, 5])
        {
            _door.Store.Sites.Register(new SiteName($"site-{client}", new ClientId(client)), Guid.NewGuid());
        }

        long?[] rows = [10, null, null];
        (int, int?, int?)[] Told(SeedView view) => [.. view.Members()!.Select(member => (member.Client, member.Asked, member.Counted))];
        RoundRecord? last = null;
        for (int round = 1; round <= 3; round++)
        {
            last = Records.Make(round, epoch, last, run: "trial") with
            {
                Accepted = [new AcceptedUpdate(new TaskKey(new RoundNumber(round), 1, 0), new ClientId(1), new Incarnation(1), 10, 10, default)],
            };
            Assert.Equal(CommitOutcome.Committed, journal.Append(last));
            Assert.Equal([(1, round, round), (4, round, 0), (5, 0, 0)], Told(_view));
            Assert.Equal(rows, _view.Members()!.Select(member => member.Examples));
        }

        Assert.True(_view.Report("trial", new ClientId(4), new CentreReport(3, 0.25, PersonalAccuracy: 0.75), out _));
        Assert.True(_view.Report("trial", new ClientId(5), new CentreReport(2, 0.5), out _));
        Assert.False(_view.Report("trial", new ClientId(5), new CentreReport(4, 1), out Problem? early));
        Assert.Equal((Reasons.FutureRound, "Run trial has no model of round 4 yet; its last committed round is 3."), (early!.Reason, early.Detail));
        Assert.False(_view.Report("other", new ClientId(5), new CentreReport(3, 0.5), out _));
        CentresSummary centres = _view.Centres("trial")!;
        Assert.Null(_view.Centres("other"));
        Assert.Equal([("site-1", 3, 3, null, null), ("site-4", 3, 0, 0.25, 3), ("site-5", 0, 0, 0.5, 2)], centres.Rows.Select(row => (row.Name, row.Asked, row.Counted, row.Accuracy, row.Round)));
        Assert.Equal((3, 1, 0, 3, "test"), (centres.Centres, centres.TookPart, centres.CountedLeast, centres.CountedMost, centres.MeasuredOn));
        Assert.Equal((0.25, 4, 0.5, 0.375, 0.75), (centres.Accuracy!.Worst, centres.Accuracy.WorstCentre, centres.Accuracy.Best, centres.Accuracy.Mean, centres.PersonalAccuracy!.Mean));

        using var secret = new SeedState(() => new Instant(0), NoRun.Federation);
        var privacy = new ClientPrivacy { PopulationSize = 3, NoiseMultiplier = 1, EpsilonMax = 10, Delta = 1e-2 };
        secret.Add(
            NoRun.Federation with { Run = NoRun.Federation.Run with { RunId = "trial", Privacy = privacy } }, record: null);
        Assert.Equal([(1, null, null), (4, null, null), (5, null, null)],
            Told(new SeedView(
                NoRun, secret, _door, _federation.Load("seed-1"), _log, TimeProvider.System, TableKinds.Steps,
                TableKinds.Operations)));
    }

    [Fact]
    public async Task What_sites_say_of_their_test_rows_adds_up_to_all_of_them_for_the_last_model_that_they_judged()
    {
        Open();
        var leader = new SeedIncarnation("seed-1", Guid.NewGuid());
        Epoch epoch = _door.Store.Lease.Claim(new LeaseClaim(leader, "https://localhost:7443", TimeSpan.FromMinutes(5), null)).Epoch;
        IRoundJournal journal = _door.Store.OpenJournal(leader);
        RoundRecord first = Records.Make(1, epoch, null, run: "trial");
        Assert.Equal(CommitOutcome.Committed, journal.Append(first));
        Assert.Equal(CommitOutcome.Committed, journal.Append(Records.Make(2, epoch, first, run: "trial")));
        (int Client, int Round, int Right, int Wrong)[] sites = [(1, 2, 30, 0), (4, 2, 1, 4), (5, 1, 0, 50)];
        foreach ((int client, int round, int right, int wrong) in sites)
        {
            _door.Store.Sites.Register(new SiteName($"site-{client}", new ClientId(client)), Guid.NewGuid());
            ScoreCounts counts = ScoreCounts.ForClasses(2);
            for (int i = 0; i < right + wrong; i++)
            {
                counts.Add(i % 2, (i < right) == (i % 2 == 0) ? [0.75, 0.25] : [0.25, 0.75]);
            }

            Assert.True(_view.Report("trial", new ClientId(client), new CentreReport(round, (double)right / (right + wrong)) { Scores = PackedScores.Of(counts) }, out _));
        }

        CentresSummary centres = _view.Centres("trial")!;
        Assert.Equal((35, 31.0 / 35), (centres.Metrics!.Examples, centres.Metrics.Accuracy));
        Assert.Equal((2, 2, 3), (centres.MetricsCentres, centres.MetricsRound, centres.Centres));
        Assert.Equal([30, 5, 50], centres.Rows.Select(row => row.Metrics!.Examples));
        Assert.Equal(5, centres.Auc!.WorstCentre);

        using var said = new StringWriter();
        using (var log = new HostLog(new LogOptions(), said, TimeProvider.System))
        {
            await new JudgedModels(_view.Centres, log, TimeSpan.Zero, _state.Time).HearAsync("trial");
        }

        Assert.Contains("run trial: the model of round 2 has accuracy 88.6 %, AUC ", $"{said}", StringComparison.Ordinal);
        Assert.Contains(" on 35 test rows of 2 of 3 sites (site-1, site-4)", $"{said}", StringComparison.Ordinal);
    }

    [Fact]
    public void With_a_best_model_the_pooled_figures_are_its_own_and_name_the_sites_that_have_evaluated_it()
    {
        Open();
        var leader = new SeedIncarnation("seed-1", Guid.NewGuid());
        Epoch epoch = _door.Store.Lease.Claim(new LeaseClaim(leader, "https://localhost:7443", TimeSpan.FromMinutes(5), null)).Epoch;
        IRoundJournal journal = _door.Store.OpenJournal(leader);
        RoundRecord first = Records.Make(1, epoch, null, run: "trial");
        var best = new BestModel(ModelMeasure.Loss, first.Round, first.NextModel, 0.5);
        Assert.Equal(CommitOutcome.Committed, journal.Append(first));
        Assert.Equal(CommitOutcome.Committed, journal.Append(Records.Make(2, epoch, first, run: "trial") with { Best = best }));
        (int Client, int Round, double Accuracy)[] reports = [(1, 2, 0.25), (1, 1, 0.75), (2, 1, 0.5), (2, 2, 0.25), (3, 2, 0.25)];
        foreach ((int client, int round, double accuracy) in reports)
        {
            _door.Store.Sites.Register(new SiteName($"site-{client}", new ClientId(client)), Guid.NewGuid());
            Assert.True(_view.Report("trial", new ClientId(client), new CentreReport(round, accuracy) { Rows = 20 }, out _));
        }

        CentresSummary centres = _view.Centres("trial")!;
        Assert.Equal((1, 1, 40, 0.625), (centres.ExportedRound, centres.MetricsRound, centres.Metrics!.Examples, centres.Metrics.Accuracy));
        Assert.Equal(["site-1", "site-2"], centres.MetricsSites);
        Assert.Equal([1, 1, 2], centres.Rows.Select(row => row.Round));
    }

    [Theory]
    [InlineData(3, 1, null, false)]
    [InlineData(30, 2, 0.875, false)]
    [InlineData(30, 10, 0.9, true)]
    public void Masked_totals_are_published_by_the_rule_for_a_sites_report(int well, int ill, double? accuracy, bool hasAuc)
    {
        // The two rows of each class that are nearest to the other class are misclassified.
        ScoreCounts counts = ScoreCounts.ForClasses(2);
        for (int row = 0; row < well + ill; row++)
        {
            double risk = 0.5 + (0.01 * (row < well ? 1.5 - row : row - well - 1.5));
            counts.Add(row < well ? 0 : 1, [1 - risk, risk]);
        }

        ModelMetrics? metrics = PublishedScores.Of(new SummedScores(counts, Sites: 3, WorstFrom: 0.5), cellMin: 5).Metrics;
        Assert.Equal((accuracy, hasAuc, null), (metrics?.Accuracy, metrics?.Auc is not null, metrics?.Confusion));
    }

    [Fact]
    public void Before_the_store_is_reached_questions_say_which_it_is()
    {
        IOException error = Assert.ThrowsAny<IOException>(() => _view.Members());
        Assert.Contains("sqlite:", error.Message, StringComparison.Ordinal);
        Assert.Equal("sqlite", _view.Status().Store.Kind);
    }

    /// <summary>
    /// A registry in which another operator's stop request arrives just before each change of the desired state.
    /// </summary>
    private sealed class StoppedMeanwhile(IRunRegistry runs) : IRunRegistry
    {
        public RegisteredRun Open(RegisteredRun run) => runs.Open(run);

        public RegisteredRun Correct(RegisteredRun run, SeedIncarnation holder, Epoch epoch) => runs.Correct(run, holder, epoch);

        public IReadOnlyList<EarlierSettings> Earlier(string runId) => runs.Earlier(runId);

        public bool SetWish(string runId, RunWish wish) => runs.SetWish(runId, RunWish.Stop) && runs.SetWish(runId, wish);

        public IReadOnlyList<RegisteredRun> All() => runs.All();
    }

    private void End(string run, LifecycleState.Ended end)
    {
        var leader = new SeedIncarnation("seed-1", Guid.NewGuid());
        Epoch epoch = _door.Store.Lease.Claim(new LeaseClaim(leader, "https://localhost:7443", TimeSpan.FromMinutes(5))).Epoch;
        Assert.True(_door.Store.Archive([new RunRecord(run, RunKind.Training) { State = end }], leader, epoch, keptMax: 2));
    }

    private void Open()
    {
        Assert.True(_door.TryOpen());
        _door.Store.Runs.Open(new RegisteredRun("trial", default, "{}", Sha256Digest.Of("model"u8), RunWish.Run, default));
    }
}
