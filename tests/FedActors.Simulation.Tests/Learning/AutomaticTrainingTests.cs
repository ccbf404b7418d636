using Contracts;
using FedActors.Configuration;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core.Clients;
using FedActors.Core.Randomness;
using FedActors.Core.Rounds;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;
using FedActors.Simulation.Tests.Scenarios;

namespace FedActors.Simulation.Tests.Learning;

/// <summary>Automatic training on five sites of 160 rows, whose shares of a noisy outcome range from 5 to 80 %.</summary>
public sealed class AutomaticTrainingTests : IDisposable
{
    private const string Network = "model={ kind = mlp, hidden = [64, 64] }";
    private const string Masks = "aggregation.encryption=secagg", Clipped = "training.clip-norm=10";
    private const string Failover = "faults.script=[{ at = 1s, kind = aggregator-crash, duration = 2s }, "
        + "{ at = 25s, kind = aggregator-crash, duration = 2s }]";

    private static readonly double[] Shares = [0.05, 0.1, 0.2, 0.4, 0.8];

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("seed=1")]
    [InlineData(Masks, Clipped)]
    [InlineData("cluster.regions=2", "run.cohort=5", "run.members-min=1", "run.uploads-min=1")]
    [InlineData("run.rounds=60")]
    public void A_linear_model_is_the_same_however_the_rows_are_divided(params string[] settings)
    {
        // Both runs need the same rows, and the shared split draws them for each site.
        const string SameRows = "data.split=stable";
        Played pooled = Play(SameRows, "partition.kind=iid", "data.centres=1", "run.members-min=1", "run.uploads-min=1");
        Played skewed = Play([SameRows, .. settings]);

        Assert.Equal(pooled.Summary.Loss!.Value, skewed.Summary.Loss!.Value, 0.002);
        Assert.Contains(skewed.Rows, row => row.ValidationLoss is not null);
        Assert.Null(skewed.Summary.Quality!.TrainingWarning);
    }

    [Theory]
    [InlineData(Network)]
    [InlineData(Network, Masks, Clipped)]
    [InlineData(Network, "faults.vanish={ probability = 0.2, returns-after = 1s }")]
    [InlineData(Network, Masks, Clipped, "faults.vanish={ probability = 0.05, returns-after = 1s }", "run.attempts-max=50")]
    [InlineData(Network, "fleet.sites=[{ name = s4, speed = 30 }]")]
    [InlineData(Network, "fleet.sites=[{ name = s4, upload = 10000 }]")]
    [InlineData(Network, "fleet.sites=[{ name = s4, joins = 6s }]", "run.members-min=4")]
    [InlineData(Network, "compression.values=int4")]
    [InlineData(Network, "run.cohort=3")]
    [InlineData("faults.vanish={ probability = 0.2, returns-after = 1s }")]
    [InlineData("fleet.sites=[{ name = s4, speed = 50 }]")]
    [InlineData("fleet.sites=[{ name = s4, upload = 200 }]")]
    [InlineData("fleet.sites=[{ name = s4, joins = 1s }]", "run.members-min=4")]
    public void A_run_stops_by_itself_near_the_true_model(params string[] settings)
    {
        RunSummary run = Play(settings).Summary;

        Assert.InRange(run.Loss!.Value / Play().Summary.Loss!.Value, 0.95, settings[0] == Network ? 1.07 : 1.02);
        Assert.Equal("no-improvement", run.EndReason);
    }

    [Fact]
    public void The_exported_network_has_the_lowest_validation_loss()
    {
        Played run = Play(Network);

        ReportedRound lowest = run.Rows.MinBy(row => row.ValidationLoss)!;
        Assert.Equal(run.Rows[lowest.Round - 2].NextModel, run.Summary.Best!.ModelDigest);
        Assert.Contains($"the model of round {lowest.Round - 1} is the best", run.Summary.EndDetail);
        Assert.False(run.Summary.Quality!.IsOptimistic);
    }

    [Fact]
    public void Every_rounds_contributions_can_be_measured()
    {
        RunSummary run = ScenarioRun.Run(Load(), new RunLog(() => 0), CancellationToken.None, wantsContributions: true).Summary;

        Assert.Equal(0, run.Centres!.RoundsMissed ?? 0);
        Assert.All(run.Centres.Rows, site => Assert.NotEqual(0, site.LossGain!.Value));
    }

    [Fact]
    public void Validation_uses_the_class_weights_of_training()
    {
        // The unweighted loss is lowest before the model has learnt the weights.
        RunSummary run = Play(Network, "training.class-weights=[1, 8]").Summary;

        Assert.InRange(run.Best!.Round, 5, 999);
        Assert.InRange(run.Metrics!.Auc!.Value, Play().Summary.Metrics!.Auc!.Value - 0.03, 1);
    }

    [Fact]
    public void A_site_that_joins_just_before_the_end_is_in_the_model()
    {
        Played Joining(double seconds) =>
            Play(Network, "run.members-min=4", $"fleet.sites=[{{ name = s4, joins = {seconds:0.00}s }}]");
        Played without = Joining(9999), late = Joining(without.Rows[^3].StartedSeconds);

        Assert.InRange(late.Summary.CommittedRounds, without.Summary.CommittedRounds + 40, 999);
        Assert.InRange(late.Summary.Best!.Round, without.Summary.CommittedRounds, 999);
        Assert.InRange(late.Summary.Loss!.Value, 0, without.Summary.Loss!.Value);
    }

    [Theory]
    [InlineData(Network)]
    [InlineData("seed=2")]
    public void Failovers_and_threads_change_no_decision(string setting)
    {
        string[] waiting = [setting, "run.deadline=1h", "run.uploads-min=5"];
        Played calm = Play(waiting), broken = Play([.. waiting, Failover, "threads=3"]);

        Assert.Equal(calm.Rows.Select(row => (row.NextModel, row.ValidationLoss)),
            broken.Rows.Select(row => (row.NextModel, row.ValidationLoss)));
        Assert.True(broken.Summary.VirtualSeconds > calm.Summary.VirtualSeconds + 1);
    }

    [Fact]
    public void Stated_settings_stay_in_every_task_and_in_the_store()
    {
        Scenario scenario = Load(Network, "run.rounds=120", "training={ epochs = 2, learning-rate = 0.03, batch-size = 50 }");
        List<LocalTraining> tasks = [];
        var log =
            new RunLog(() => 0) { Changed = news => tasks.AddRange(news is RunEvent.RoundStarted next ? [next.Plan.Local] : []) };

        Assert.Equal(120, ScenarioRun.Run(scenario, log, CancellationToken.None).Summary.CommittedRounds);
        Assert.Equal([(2, 0.03, 50, 0)],
            tasks.Select(task => (task.Epochs, task.LearningRate, task.BatchSize, task.StepsMax)).Distinct());
        foreach (var options in new[] { scenario.Options, Load().Options })
        {
            Assert.All([EffectiveConfiguration.Json(options), ChangedSettings.AsText(options)],
                text => Assert.Equal(options.Run.Automatic, TabularSettings.Reader.ReadText(text, "store").Run.Automatic));
        }
    }

    [Theory]
    [InlineData("privacy={ mechanism = central, noise-multiplier = 1, epsilon = 100, accountant = rdp }", "run.cohort=5")]
    [InlineData("training.example-privacy.noise-multiplier=1")]
    public void A_private_run_reads_no_validation_loss_and_keeps_the_work_that_its_budget_assumes(params string[] settings)
    {
        Scenario automatic = Load(settings), manual = Load([.. settings, "training.automatic=false"]);

        Assert.Equal((manual.Run.Local, manual.Run.RoundsMax),
            (automatic.Run.Local with { Automatic = null }, automatic.Run.RoundsMax));
        Assert.Contains(automatic.DataLines, line => line.Contains("the privacy budget does not pay"));
        Assert.Equal([null], Play(settings).Rows.Select(row => row.ValidationLoss).Distinct());
    }

    [Theory]
    [InlineData("has overfitted", Network, "training.automatic=false", "partition.kind=iid", "run.rounds=40")]
    [InlineData("while each site trains", Network, "training.automatic=false", "partition.kind=iid", "run.rounds=150")]
    [InlineData("still improving", "training={ automatic = false, epochs = 1, learning-rate = 0.02 }", "run.rounds=3")]
    [InlineData("still improving", Network, "run.time-budget=0.9s")]
    [InlineData("received no validation loss", Network, "data.csv.test-share=0.98")]
    [InlineData("1 of 5 sites reported no validation loss", Network, "fleet.sites=[{ name = s4, upload = 10000 }]", "run.late=carry")]
    public void A_doubtful_run_ends_with_a_warning(string warning, params string[] settings) =>
        Assert.Contains(warning, Play(settings).Summary.Quality!.TrainingWarning);

    [Fact]
    public void One_round_at_unlike_sites_is_not_called_overfitting()
    {
        var quickstart = Scenarios.Played.Of("quickstart", new ScenarioOverrides { Rounds = 1 });

        Assert.Null(quickstart.Summary.Quality!.TrainingWarning);
    }

    private Played Play(params string[] settings)
    {
        var log = new RunLog(() => 0);
        return new Played(ScenarioRun.Run(Load(settings), log, CancellationToken.None), log);
    }

    /// <summary>Three quarters of the rows are test rows, so that the test loss is close to that of fresh rows.</summary>
    private Scenario Load(params string[] settings)
    {
        var random = new SeededRandom(7, 0, 0, RandomPurpose.DataGeneration);
        string Row(int site, bool isCase) => $"s{site},{(isCase ? "yes" : "no")},"
            + string.Join(',', Enumerable.Range(0, 8).Select(x => $"{random.NextGaussian() + (isCase && x < 3 ? 0.7 : 0):0.00}"));
        File.WriteAllLines(_directory["rows.csv"], Enumerable.Range(0, 3200)
            .Select(row => Row(row / 640, random.NextBool(Shares[row / 640]))).Prepend("site,y,a,b,c,d,e,f,g,h"));
        File.WriteAllText(_directory["run.conf"], """
            run { deadline = auto, cohort = all, members-min = 5, uploads-min = 3 }
            data { source = csv, centres = 5, csv { file = rows.csv, label = y, key = site, test-share = 0.75 } }
            partition.kind = natural
            model.kind = softmax
            training.automatic = true
            threads = 1
            """);
        return Scenario.Load(_directory["run.conf"], new ScenarioOverrides { Settings = settings });
    }
}
