using Contracts;
using FedActors.Core.Findings;
using FedActors.Core.Randomness;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Learning;

/// <summary>Five sites share three classes. Only s3 has the fourth class, and only s4 the fifth.</summary>
public sealed class DepartureTests : IDisposable
{
    private const string Linear = "model.kind=softmax", Network = "model={ kind = mlp, hidden = [32] }";
    private const string Masks = "aggregation={ encryption = secagg-plus, dropout-rate = 0 }";

    private readonly TemporaryDirectory _directory = new();

    public DepartureTests()
    {
        var random = new SeededRandom(7, 0, 0, RandomPurpose.DataGeneration);
        string WriteRow(int site, int label) => $"s{site},c{label},"
            + string.Join(',', Enumerable.Range(0, 6).Select(x => $"{random.NextGaussian() + (x == label ? 2.5 : 0):0.00}"));
        File.WriteAllLines(_directory["rows.csv"], Enumerable.Range(0, 4000)
            .Select(row => WriteRow(row / 800, row >= 2400 && row % 2 == 0 ? row / 800 : row % 3)).Prepend("site,y,a,b,c,d,e,f"));
        File.WriteAllText(_directory["run.conf"], """
            run { deadline = auto, cohort = all, members-min = 5, uploads-min = 3 }
            data { source = csv, centres = 5, csv { file = rows.csv, label = y, key = site, test-share = 0.5 } }
            partition.kind = natural, training.automatic = true, threads = 1
            """);
    }

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(2, Linear)]
    [InlineData(6, Linear)]
    [InlineData(6, Linear, "run.rounds=20")]
    [InlineData(14, Linear)]
    [InlineData(70, Linear, "run.rounds=160")]
    [InlineData(6, Network)]
    [InlineData(25, Network)]
    [InlineData(25, Network, Masks)]
    public void The_class_of_a_dead_site_stays_learnt(int round, params string[] settings)
    {
        (RunSummary calm, RunLog log) = Play(settings);
        string death = $"fleet.sites=[{{ name = s3, outages = [\"{log.Rows[round].StartedSeconds + 0.002:0.000}s..\"] }}]";

        RunSummary run = Play([.. settings, death]).Summary;

        Assert.InRange(run.Metrics!.Classes![3].Recall!.Value, 0.6, 1);
        Assert.InRange(run.Metrics.Accuracy!.Value, calm.Metrics!.Accuracy!.Value - 0.03, 1);
        Assert.Equal(["s3"], run.Quality!.Findings!.OfType<Finding.SitesDeparted>().Single().Sites);
    }

    [Fact]
    public void A_death_while_a_linear_model_is_fitted_to_all_rows_keeps_the_last_model_of_all_sites()
    {
        ReportedRound struck = Play(Linear).Log.Rows.Where(row => row.ValidationLoss is null).ElementAt(1);
        string death = $"fleet.sites=[{{ name = s3, outages = [\"{struck.StartedSeconds + 0.002:0.000}s..\"] }}]";

        RunSummary run = Play(Linear, death).Summary;

        Assert.Equal(struck.Round - 1, run.Best?.Round);
        Assert.EndsWith("because it had to preserve what absent sites had taught", run.EndDetail);
        Assert.InRange(run.CommittedRounds, struck.Round, struck.Round + 15);
    }

    [Theory]
    [InlineData(1, Linear)]
    [InlineData(2, Linear)]
    [InlineData(1, Linear, Masks)]
    public void The_step_after_a_join_teaches_nobody_before_it_is_accepted(int roundsTogether, params string[] settings)
    {
        (RunSummary Summary, RunLog Log) PlayFleet(string s3, string s4) =>
            Play([.. settings, "run.members-min=4", $"fleet.sites=[{{ name = s3, {s3} }}, {{ name = s4, {s4} }}]"]);
        (RunSummary without, RunLog calm) = PlayFleet("", "joins = 9999s");
        string joins = $"joins = {calm.Rows[8].StartedSeconds:0.000}s";
        ReportedRound struck = PlayFleet("", joins).Log.Rows.Where(row => row.Counted == 5).ElementAt(roundsTogether);
        string dies = $"outages = [\"{struck.StartedSeconds + 0.002:0.000}s..\"]";

        RunSummary death = PlayFleet(dies, joins).Summary, visit = PlayFleet("", $"{joins}, {dies}").Summary;

        Assert.InRange(death.Metrics!.Classes![3].Recall!.Value, 0.6 * without.Metrics!.Classes![3].Recall!.Value, 1);
        Assert.InRange(visit.Metrics!.Accuracy!.Value, without.Metrics.Accuracy!.Value - 0.02, 1);
    }

    [Fact]
    public void The_round_of_the_death_hardly_moves_the_model_that_becomes_the_teacher()
    {
        double death = Play(Network).Log.Rows[6].StartedSeconds + 0.002;

        var rows = Play(Network, $"fleet.sites=[{{ name = s3, outages = [\"{death:0.000}s..\"] }}]").Log.Rows;

        Assert.Equal((5, 4), (rows[6].Asked, rows[6].Counted));
        Assert.True(rows[6].UpdateNorm < 0.1 * rows[5].UpdateNorm);
    }

    [Theory]
    [InlineData(10, Linear)]
    [InlineData(20, Network)]
    [InlineData(20, Network, Masks)]
    public void A_newcomers_class_is_learnt_while_a_dead_sites_class_is_kept(int round, params string[] settings)
    {
        double death = Play(settings).Log.Rows[round].StartedSeconds;
        string WriteFleet(double join) =>
            $"fleet.sites=[{{ name = s3, outages = [\"{death:0.000}s..\"] }}, {{ name = s4, joins = {join:0.000}s }}]";
        RunLog without = Play([.. settings, "run.members-min=4", WriteFleet(9999)]).Log;

        RunSummary run = Play([.. settings, "run.members-min=4", WriteFleet(without.Rows[2 * round].StartedSeconds)]).Summary;

        Assert.All(run.Metrics!.Classes!, each => Assert.InRange(each.Recall!.Value, 0.5, 1));
    }

    [Theory]
    [InlineData("aggregation.encryption=none")]
    [InlineData(Masks)]
    public void The_death_of_an_alike_site_does_not_export_an_early_model(string encryption)
    {
        var random = new SeededRandom(3, 0, 0, RandomPurpose.DataGeneration);
        string WriteRow(int row)
        {
            double[] x = [.. Enumerable.Range(0, 4).Select(_ => random.NextGaussian())];
            double y = (3 * x[0]) + (1.2 * x[1] * x[2]) + Math.Sin(2 * x[3]) + (1.5 * random.NextGaussian());
            return $"s{Math.Min(row / 1000, 4)},{y:0.00},{string.Join(',', x.Select(value => $"{value:0.00}"))}";
        }

        File.WriteAllLines(_directory["rows.csv"], Enumerable.Range(0, 14_000).Select(WriteRow).Prepend("site,y,a,b,c,d"));
        string[] settings = [Network, encryption, "data.csv.regression=true"];
        double death = Play(settings).Log.Rows[9].StartedSeconds + 0.002;

        RunSummary run = Play([.. settings, $"fleet.sites=[{{ name = s4, outages = [\"{death:0.000}s..\"] }}]"]).Summary;

        Assert.InRange(run.Best!.Round, 12, run.CommittedRounds);
    }

    [Theory]
    [InlineData(20, true)]
    [InlineData(60, false)]
    public void Stated_rounds_that_change_the_method_are_reported(int rounds, bool isReported) => Assert.Equal(
        isReported, Play(Network, $"run.rounds={rounds}").Summary.Quality!.Findings?.OfType<Finding.FewRounds>().Any() ?? false);

    private (RunSummary Summary, RunLog Log) Play(params string[] settings)
    {
        var log = new RunLog(() => 0);
        var scenario = Scenario.Load(_directory["run.conf"], new ScenarioOverrides { Settings = settings });
        return (ScenarioRun.Run(scenario, log, CancellationToken.None).Summary, log);
    }
}
