using Contracts;
using FedActors.Core.Metrics;
using FedActors.Core.Payloads;
using FedActors.Core.Randomness;
using FedActors.Core.Rounds;
using FedActors.Core.Training;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Learning;

/// <summary>Long tasks of a small network with batch normalisation at four sites, beside short ones.</summary>
public sealed class LongTaskTests : IDisposable
{
    private const string Short = "training.optimizer=sgd", Agreed = "the sites' updates agreed";
    private const string Masks = "aggregation={ encryption = secagg-plus, dropout-rate = 0 }";
    private const int Sites = 4, Classes = 4, Features = 8;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(2, Masks)]
    public void Alike_sites_need_few_rounds_for_as_good_a_model(ulong seed, params string[] settings)
    {
        Write(seed, areAlike: true);

        (RunSummary run, RunSummary inShortTasks) = (Play(settings).Summary, Play([.. settings, Short]).Summary);

        Assert.Contains(Agreed, run.EndDetail);
        Assert.DoesNotContain("long tasks", inShortTasks.EndDetail);
        Assert.InRange(run.CommittedRounds, 5, inShortTasks.CommittedRounds / 2);
        Assert.InRange(run.Loss!.Value / inShortTasks.Loss!.Value, 0.5, 1.05);
    }

    [Theory]
    [InlineData]
    [InlineData(Masks)]
    public void Sites_with_classes_of_their_own_get_the_model_of_short_tasks(params string[] settings)
    {
        Write(seed: 3, areAlike: false);

        Assert.Equal(Play([.. settings, Short]).Summary.ModelDigest, Play(settings).Summary.ModelDigest);
    }

    [Theory]
    [InlineData(true, 0.9, 0.60, 0.60, true)]
    [InlineData(true, 1.1, 0.60, 0.60, true)]
    [InlineData(true, 1.4, 0.60, 0.60, false)]
    [InlineData(true, 1.3, 1.60, 1.70, true)]
    [InlineData(false, 0.9, 0.40, 0.44, true)]
    [InlineData(false, 0.9, 0.40, 0.40, false)]
    [InlineData(false, 1.3, 1.60, 1.70, false)]
    public void A_stall_ends_the_run_only_if_nothing_is_left_to_learn(
        bool areAlike, double agreement, double best, double last, bool ends)
    {
        var control = new TrainingControl(2000, 500, [0, 1, 2, 3])
        {
            LongTasks = new(16, agreement) { AreAlike = areAlike }, WaitsSince = 8,
            History = new([0, 1, 2, 3], [], First: 2.3, last, best, Mark: best),
        };

        TrainingControl next = LongSteps.FollowStall(control, round: 12);

        Assert.Equal(control, LongSteps.FollowStall(control, round: 11));
        Assert.Equal((ends, ends), (next.PhaseIn(12) == AutomaticPhase.Done, next.TakesLongTasks));
    }

    [Fact]
    public void The_first_round_already_shows_that_the_sites_are_alike()
    {
        Write(seed: 1, areAlike: true);
        List<RunEvent> events = [];
        var log = new RunLog(() => 0) { Changed = events.Add };

        ScenarioRun.Run(Scenario.Load(_directory["run.conf"], new()), log, TestContext.Current.CancellationToken);

        Assert.True(events.OfType<RunEvent.RoundCommitted>().First().Record.Control!.LongTasks!.AreAlike);
    }

    [Fact]
    public void With_fixed_pacing_neither_slow_links_nor_a_failover_change_the_model()
    {
        Write(seed: 4, areAlike: true, rows: 24_000);
        (RunSummary calm, RunLog log) = Play();

        RunSummary slow = Play("devices.upload.median=2000", "devices.download.median=2000").Summary;
        RunSummary failedOver = Play(
            $"faults.script=[{{ at = {log.Rows[3].StartedSeconds + 0.01:0.000}s, kind = aggregator-crash, duration = 5s }}]")
                .Summary;

        Assert.Contains("long tasks of 128 steps", calm.EndDetail);
        Assert.Equal([calm.ModelDigest, calm.ModelDigest], [slow.ModelDigest, failedOver.ModelDigest]);
        Assert.True(failedOver.VirtualSeconds > calm.VirtualSeconds);
    }

    [Theory]
    [InlineData(1e9, 128)]
    [InlineData(2000, 150)]
    public void With_automatic_pacing_slow_links_lengthen_the_tasks_up_to_one_pass(double bytesPerSecond, int steps)
    {
        Write(seed: 4, areAlike: true, rows: 24_000);

        RunSummary run = Play(
            "run.deadline=auto", $"devices.upload.median={bytesPerSecond}", $"devices.download.median={bytesPerSecond}").Summary;

        Assert.Contains($"long tasks of {steps} steps", run.EndDetail);
        Assert.All(run.Centres!.Participation!, site => Assert.InRange(site.TaskShare!.Value, 0.9, 1));
    }

    [Fact]
    public void A_fixed_deadline_that_long_tasks_miss_brings_back_short_ones()
    {
        Write(seed: 5, areAlike: true);

        RunSummary run = Play("run.deadline=0.6s").Summary;

        Assert.Equal(RunEndReason.NoImprovement, run.Reason);
        Assert.EndsWith("short ones, because a task had missed run.deadline", run.EndDetail);
    }

    [Fact]
    public void A_newcomer_brings_back_short_tasks_and_a_death_does_not()
    {
        Write(seed: 6, areAlike: true);
        (RunSummary calm, RunLog log) = Play();
        double moment = log.Rows[3].StartedSeconds + 0.01;

        RunSummary joined = Play("run.members-min=3", $"fleet.sites=[{{ name = s3, joins = {moment:0.000}s }}]").Summary;
        RunSummary died = Play($"fleet.sites=[{{ name = s3, outages = [\"{moment:0.000}s..\"] }}]").Summary;

        Assert.EndsWith("short ones, because the sites that train or validate had changed", joined.EndDetail);
        Assert.Contains(Agreed, died.EndDetail);
        Assert.All([joined, died], run => Assert.InRange(run.Loss!.Value / calm.Loss!.Value, 0.8, 1.15));
    }

    [Theory]
    [InlineData]
    [InlineData("faults.script=[{ at = 19.9s, kind = aggregator-crash, duration = 30s }]")]
    public void The_summary_divides_the_time_as_the_devices_dictate(params string[] faults)
    {
        Write(seed: 7, areAlike: true);

        // Three sites train for 1 s and then wait for the fourth, which needs 3 s. Each transfer takes 0.5 s.
        RunSummary run = Play([
            .. faults, "training={ automatic = false, epochs = 1 }", "run.rounds=10",
            "model={ normalisation = none, hidden = [38] }",
            "devices={ overhead = 0s, duration-sigma = 0, compute.median = 800, upload.median = 3984, download.median = 3984 }",
            "network.latency=1ms", "fleet.sites=[{ name = s3, speed = 266.67 }]"]).Summary;

        TimeSpent time = run.Centres!.Time!;
        Assert.Equal(15, time.TrainingSeconds, tolerance: 1);
        Assert.Equal(10, time.TransferSeconds, tolerance: 1.5);
        Assert.Equal(15, time.WaitingSeconds, tolerance: 2);
    }

    private (RunSummary Summary, RunLog Log) Play(params string[] settings)
    {
        var log = new RunLog(() => 0);
        Scenario scenario = Scenario.Load(_directory["run.conf"], new() { Settings = settings });
        return (ScenarioRun.Run(scenario, log, TestContext.Current.CancellationToken).Summary, log);
    }

    /// <summary>Each class is a blob. Unlike sites have one class each.</summary>
    private void Write(ulong seed, bool areAlike, int rows = 4000)
    {
        var random = new SeededRandom(seed, 0, 0, RandomPurpose.Devices);
        string DrawRow(int row)
        {
            int site = row % Sites, label = areAlike ? row / Sites % Classes : site;
            IEnumerable<double> values = Enumerable.Range(0, Features)
                .Select(feature => random.NextGaussian() + (feature % Classes == label ? 1.5 : 0));
            return $"s{site},c{label},{string.Join(',', values.Select(value => $"{value:0.000}"))}";
        }

        File.WriteAllLines(_directory["rows.csv"], Enumerable.Range(0, rows).Select(DrawRow).Prepend("site,y,a,b,c,d,e,f,g,h"));
        File.WriteAllText(_directory["run.conf"], """
            run { deadline = 10 min, cohort = all, members-min = 4, uploads-min = 3 }
            data { source = csv, centres = 4, csv { file = rows.csv, label = y, key = site, test-share = 0.2 } }
            model { kind = mlp, hidden = [32], normalisation = batch }
            partition.kind = natural, training.automatic = true, threads = 1
            """);
    }
}
