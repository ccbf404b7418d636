using Contracts;
using FedActors.Core.Findings;
using FedActors.Core.Randomness;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Learning;

/// <summary>Automatic training on four sites' tables, of which one may have a broken trainer or faulty data.</summary>
public sealed class FaultySiteTests : IDisposable
{
    private const string Linear = "model.kind=softmax", Network = "model={ kind = mlp, hidden = [32] }";
    private const string Masks = "aggregation={ encryption = secagg-plus, dropout-rate = 0 }";
    private const string Plain = "aggregation.encryption=none";
    private const string Noise = "faults.attack={ kind = gaussian, share = 0.25 }";

    // The site that the attack chooses with random seed 1.
    private static readonly int Odd = new SeededRandom(1, 0, 1, RandomPurpose.Faults).Sample(4, 1)[0];

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("alike", Linear, Plain, 1)]
    [InlineData("alike", Network, Masks, 1)]
    [InlineData("skewed", Network, Plain, 10)]
    [InlineData("skewed", Linear, Masks, 10)]
    [InlineData("shifted", Network, Plain, 1)]
    public void Noise_costs_at_most_two_points_and_its_site_is_named(string sites, string model, string sum, int from)
    {
        WriteClasses(sites, classes: 4);

        RunSummary without = Play(model, sum, $"fleet.sites=[{{ name = s{Odd}, joins = 100h }}]", "run.members-min=3");
        RunSummary noisy = Play(model, sum, Noise, $"faults.attack.from-round={from}");

        Assert.InRange(noisy.Accuracy!.Value, without.Accuracy!.Value - 0.02, 1);
        var found = Assert.IsType<Finding.FaultyUpdates>(Assert.Single(FindAccusations(noisy)));
        Assert.Equal(($"s{Odd}", Math.Max(2, from)), (found.Site, found.FirstRound));
    }

    [Fact]
    public void Three_masked_sites_still_validate_if_one_is_faulty()
    {
        WriteClasses("alike", classes: 4);

        RunSummary run =
            Play(Network, Masks, Noise, $"fleet.sites=[{{ name = s{(Odd + 1) % 4}, joins = 100h }}]", "run.members-min=3");

        Assert.Equal("no-improvement", run.EndReason);
        Assert.Single(FindAccusations(run));
    }

    [Fact]
    public void A_new_leader_holds_back_the_same_updates()
    {
        WriteClasses("alike", classes: 4);
        string[] settings = [Network, Noise, "run.deadline=60s", "run.uploads-min=4", "compression.automatic=false"];

        RunSummary steady = Play(settings);
        RunSummary failed = Play([.. settings, "faults.script=[{ at = 3s, kind = aggregator-crash, duration = 2s }]"]);

        Assert.Equal(steady.Best!.ModelDigest, failed.Best!.ModelDigest);
        Assert.Equal(Assert.Single(FindAccusations(steady)), Assert.Single(FindAccusations(failed)));
    }

    [Theory]
    [InlineData(Linear, Plain)]
    [InlineData(Network, Masks)]
    [InlineData(Network, "training.learning-rate=0.05")]
    public void A_newcomer_with_its_own_class_is_neither_muted_nor_accused(string model, string setting)
    {
        WriteClasses("own class", classes: 4);

        RunSummary run = Play(model, setting, $"fleet.sites=[{{ name = s{Odd}, joins = 8s }}]", "run.members-min=3");

        Assert.InRange(run.Accuracy!.Value, Play(model, setting).Accuracy!.Value - 0.02, 1);
        Assert.Empty(FindAccusations(run));
    }

    [Theory]
    [InlineData(Plain)]
    [InlineData(Masks)]
    public void A_site_whose_weak_sensor_is_learnt_last_is_not_accused(string sum)
    {
        WriteClasses("weak sensor", classes: 4);

        RunSummary run = Play(Network, sum, "training.learning-rate=0.05", "data.csv.confirmed-units=[a,b,c,d,e,f,g,h]");

        Assert.Empty(FindAccusations(run));
    }

    [Theory]
    [InlineData(Plain)]
    [InlineData(Masks)]
    public void A_reversed_label_is_named_but_unlike_shares_of_the_classes_are_not(string sum)
    {
        WriteClasses("reversed", classes: 2);
        Assert.Equal(new Finding.ReversedLabel($"s{Odd}"), Assert.Single(FindAccusations(Play(Linear, sum, "run.rounds=30"))));

        WriteClasses("skewed", classes: 2);
        Assert.Empty(FindAccusations(Play(Linear, sum, "run.rounds=30")));
    }

    [Fact]
    public void A_column_and_a_label_in_other_units_stop_the_run_until_they_are_confirmed()
    {
        File.WriteAllLines(_directory["rows.csv"], Enumerable.Range(0, 800)
            .Select(row => $"s{row % 4},{(60 + (row % 31)) * (row % 4 == 1 ? 1000 : 1)},"
                + $"{(160 + (row % 29)) / (row % 4 == 2 ? 100.0 : 1)}")
            .Prepend("site,y,height"));

        string[] settings = ["model.kind=linear", "data.csv.regression=true", Masks, "run.rounds=30"];

        string question = Assert.Throws<FedActors.Core.MalformedInputException>(() => Play(settings)).Message;

        Assert.Matches(
            "the label \"y\" has far larger values at s1 .* column \"height\" has far smaller values at s2 ", question);
        Assert.Empty(FindAccusations(Play([.. settings, "data.csv.confirmed-units=[y, height]"])));
    }

    private static Finding[] FindAccusations(RunSummary run) =>
        [.. (run.Quality!.Findings ?? [])
            .Where(each => each is Finding.FaultyUpdates or Finding.ReversedLabel or Finding.OtherUnits)];

    private void WriteClasses(string sites, int classes)
    {
        var random = new SeededRandom(7, 0, 0, RandomPurpose.DataGeneration);
        string DrawRow(int site)
        {
            int truth = sites switch
            {
                "skewed" when random.NextBool(0.7) => site % classes,
                "own class" when site == Odd && random.NextBool(0.8) => classes,
                _ => random.Sample(classes, 1)[0],
            };
            double oddGain = site == Odd ? 0.1 : 1;
            (double signal, double gain) = sites == "weak sensor" ? (5.0, oddGain) : (2.5, 1.0);
            double Mean(int column) => (column == truth ? signal : 0) + (sites == "shifted" && column % 4 == site ? 0.7 : 0);
            double Measure(int column) => gain * (random.NextGaussian() + Mean(column));
            return $"s{site},c{(sites == "reversed" && site == Odd ? 1 - truth : truth)},"
                + string.Join(',', Enumerable.Range(0, 8).Select(column => $"{Measure(column):0.00}"));
        }

        File.WriteAllLines(
            _directory["rows.csv"],
            Enumerable.Range(0, 4000).Select(row => DrawRow(row / 1000)).Prepend("site,y,a,b,c,d,e,f,g,h"));
    }

    private RunSummary Play(params string[] settings)
    {
        File.WriteAllText(_directory["run.conf"], """
            run { deadline = auto, cohort = all, members-min = 4, uploads-min = 3 }
            data { source = csv, centres = 4, csv { file = rows.csv, label = y, key = site, test-share = 0.6 } }
            partition.kind = natural
            training.automatic = true
            compression.automatic = true
            seed = 1
            threads = 1
            """);
        var scenario = Scenario.Load(_directory["run.conf"], new ScenarioOverrides { Settings = settings });
        return ScenarioRun.Run(scenario, new RunLog(() => 0), CancellationToken.None).Summary;
    }
}
