using Contracts;
using FedActors.Core;
using FedActors.Core.Randomness;
using FedActors.Core.Rounds;
using FedActors.Core.Strategies;
using FedActors.Core.Vectors;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Faults;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Learning;

/// <summary>Quasi-Newton steps at five sites with shifted columns, beside 400 rounds of small steps.</summary>
public sealed class ConvexFitTests : IDisposable
{
    private const string SmallSteps = "run.rounds=400", Converged = "the fit has converged";
    private const string Masks = "aggregation={ encryption = secagg-plus, dropout-rate = 0 }";

    private readonly TemporaryDirectory _directory = new();

    public enum Table
    {
        Noisy,
        Separable,
        Collinear,
        Numeric,
    }

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(Table.Noisy, 1)]
    [InlineData(Table.Noisy, 2, Masks)]
    [InlineData(Table.Separable, 3)]
    [InlineData(Table.Collinear, 4)]
    [InlineData(Table.Numeric, 5)]
    [InlineData(Table.Numeric, 6, Masks)]
    public void A_linear_model_reaches_the_optimum_in_few_rounds(Table table, ulong seed, params string[] settings)
    {
        Write(table, seed);

        RunSummary run = Play(settings).Summary;

        Assert.Equal($"{Converged} on all training rows", run.EndDetail);
        Assert.InRange(run.CommittedRounds, 4, 30);
        Assert.InRange(run.Loss!.Value / Play(SmallSteps).Summary.Loss!.Value, 0.99, 1.01);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4, Masks)]
    [InlineData(8)]
    public void A_death_costs_few_rounds(int round, params string[] settings)
    {
        Write(Table.Collinear, seed: 7);
        (RunSummary calm, RunLog log) = Play(settings);
        double death = log.Rows[round].StartedSeconds + 0.002;

        RunSummary run = Play([.. settings, $"fleet.sites=[{{ name = s3, outages = [\"{death:0.000}s..\"] }}]"]).Summary;

        Assert.StartsWith(Converged, run.EndDetail);
        Assert.InRange(run.Dropouts, 1, 9);
        Assert.InRange(run.CommittedRounds, round + 2, calm.CommittedRounds + 15);
        Assert.InRange(run.Loss!.Value / calm.Loss!.Value, 0.98, 1.03);
    }

    [Fact]
    public void A_site_that_joins_in_the_last_rounds_is_in_the_optimum()
    {
        Write(Table.Noisy, seed: 8);
        (RunSummary Summary, RunLog Log) Join(double seconds) =>
            Play("run.members-min=4", $"fleet.sites=[{{ name = s4, joins = {seconds:0.000}s }}]");
        (RunSummary without, RunLog log) = Join(9999);
        double all = Play().Summary.Loss!.Value;

        RunSummary run = Join(log.Rows[^3].StartedSeconds).Summary;

        Assert.NotEqual(all, without.Loss!.Value, 0.0005);
        Assert.Equal(all, run.Loss!.Value, 0.0005);
    }

    [Theory]
    [InlineData("faults.vanish={ probability = 0.3, returns-after = 2s }")]
    [InlineData("fleet.sites=[{ name = s4, speed = 10 }]")]
    [InlineData("fleet.sites=[{ name = s4, speed = 10 }]", Masks)]
    public void A_run_says_why_it_has_gone_over_to_small_steps(params string[] settings)
    {
        Write(Table.Collinear, seed: 9);

        RunSummary run = Play(settings).Summary;

        Assert.EndsWith("quasi-Newton steps, because sites were often late, absent or short of time", run.EndDetail);
        Assert.InRange(run.Loss!.Value / Play().Summary.Loss!.Value, 0.98, 1.02);
    }

    [Theory]
    [InlineData("speed = 30")]
    [InlineData("speed = 30", Masks)]
    [InlineData("slowdowns = [\"2s.. x20\"]")]
    public void A_straggler_that_is_worth_the_wait_changes_no_step(string machine, params string[] settings)
    {
        Write(Table.Collinear, seed: 9);

        RunSummary run = Play([.. settings, $"fleet.sites=[{{ name = s4, {machine} }}]"]).Summary;

        Assert.Equal(Play(settings).Summary.ModelDigest, run.ModelDigest);
    }

    [Fact]
    public void A_step_is_not_checked_with_the_gradient_of_another_site_of_the_same_size()
    {
        Write(Table.Noisy, seed: 8);
        Cue[] swap = [new Cue(CueKind.DropOut, 3).InRound(3), new Cue(CueKind.Join, 4).InRound(3)];
        var overrides = new ScenarioOverrides { Settings = ["run.members-min=4"], Cues = swap };
        var log = new RunLog(() => 0);
        List<RoundRecord> records = [];
        log.Heard += (_, happened) => records.AddRange(happened is RunEvent.RoundCommitted done ? [done.Record] : []);

        ScenarioRun.Run(Scenario.Load(_directory["run.conf"], overrides), log, CancellationToken.None);

        Assert.Single(records.DistinctBy(record => record.Accepted.Sum(update => update.Weight)));
        Assert.True(records[2].Control!.Convex!.HasRetreated);
    }

    [Fact]
    public void Sites_that_return_at_once_change_no_step()
    {
        Write(Table.Collinear, seed: 9);

        var scenario = Scenario.Load(_directory["run.conf"], new ScenarioOverrides());
        var restarts = new VanishOptions { Probability = 0.3, ReturnsAfter = TimeSpan.FromSeconds(1), CostsUpdate = false };

        using var cluster = new SimulatedCluster(scenario.Task, scenario.Cluster with { Vanish = restarts });
        cluster.Start();
        cluster.Run(TimeSpan.FromDays(10));

        Assert.Equal(Play().Summary.ModelDigest, $"{cluster.FirstRun.End!.Model}");
    }

    [Fact]
    public void The_state_of_an_earlier_release_is_completed_and_a_foreign_one_refused()
    {
        var strategy = new AveragedAdam(isAdaptive: true, isConvex: true);
        var stored = new ModelVector(SharedLayout.ServerOf(2, new AveragedAdam(isAdaptive: true))!, [1, 2, 3, 4]);

        ModelVector completed = SharedLayout.CompleteServer(stored, 2, strategy);

        Assert.Equal([1, 2, 3, 4, .. new float[36]], completed.Values.ToArray());
        Assert.Throws<MalformedInputException>(() => SharedLayout.CompleteServer(stored, 3, strategy));
    }

    private (RunSummary Summary, RunLog Log) Play(params string[] settings)
    {
        var log = new RunLog(() => 0);
        var scenario = Scenario.Load(_directory["run.conf"], new ScenarioOverrides { Settings = settings });
        return (ScenarioRun.Run(scenario, log, CancellationToken.None).Summary, log);
    }

    private void Write(Table table, ulong seed)
    {
        var random = new SeededRandom(seed, 0, 0, RandomPurpose.DataGeneration);
        string DrawRow(int site)
        {
            double[] x = [.. Enumerable.Range(0, 5).Select(column => random.NextGaussian() + (column == site ? 1 : 0))];
            double noise = (1.5 * random.NextGaussian()) + site - 2;
            double score = x[0] - x[1] + (0.5 * x[2]) + (table == Table.Separable ? 0 : noise);
            if (table == Table.Collinear)
            {
                x = [x[0], x[0] + (0.2 * x[1]), x[0] + (0.1 * x[2]), x[0], x[0] + (0.4 * x[4])];
            }

            string label = table == Table.Numeric ? $"{50 + (10 * score):0.00}" : $"{score > 0}";
            return $"s{site},{label},{string.Join(',', x.Select(value => $"{value:0.000}"))}";
        }

        File.WriteAllLines(
            _directory["rows.csv"], Enumerable.Range(0, 2500).Select(row => DrawRow(row / 500)).Prepend("site,y,a,b,c,d,e"));
        File.WriteAllText(_directory["run.conf"], $$"""
            run { deadline = auto, cohort = all, members-min = 5, uploads-min = 3 }
            data { source = csv, centres = 5, csv { file = rows.csv, label = y, key = site, test-share = 0.6 } }
            partition.kind = natural, training.automatic = true, threads = 1
            {{(table == Table.Numeric ? "model.kind = linear, data.regression = true" : "model.kind = softmax")}}
            """);
    }
}
