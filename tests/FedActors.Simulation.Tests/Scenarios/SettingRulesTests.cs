using Contracts;
using FedActors.Configuration;
using FedActors.Configuration.Declarations;
using FedActors.Configuration.Tabular;
using FedActors.Core.Rounds;
using FedActors.Core.Training;
using FedActors.Hocon.Values;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

public sealed class SettingRulesTests
{
    private static readonly RunOptions Masked =
        TabularSettings.Reader.ReadText("aggregation.encryption = secagg, training.clip-norm = 1", "run.conf").Run;

    [Theory]
    [InlineData(CombinationPage.Example, "3 run.late, 4 compression.values")]
    [InlineData("run.uploads-min = 11\nrun.patience = 3\nmodel.kind = linear", "1 run.uploads-min, 2 run.patience, 3 model.kind")]
    [InlineData("privacy { mechanism = central, delta = 0.5 }\nrun.late = carry", "1 privacy.delta, 2 run.late")]
    [InlineData("model.kind = trees\nrun.mode = fedbuff\nrun.rounds = 0", "2 run.mode, 3 run.rounds")]
    [InlineData("run.patience = 3\nmembership.on-demand = true\ncluster.seeds = 2", "1 run.patience, 3 cluster.seeds")]
    [InlineData("run.deadline = auto\nrun.mode = fedbuff", "1 run.deadline")]
    [InlineData("aggregation.encryption = paillier", "1 training.clip-norm")]
    public void Every_conflict_is_reported_once_at_its_line(string text, string expected)
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(directory["run.conf"], text);

        HoconException error = Assert.Throws<HoconException>(() => Scenario.ReadOptions(directory["run.conf"], new()));

        Assert.Equal(expected, string.Join(", ", error.All.Select(each => $"{each.Origin.Line} {each.Path}")));
        Assert.Equal(error.All.Select(each => each.Message), error.Message.Split('\n'));
    }

    [Fact]
    public void A_program_gets_the_same_conflicts_as_a_file()
    {
        HoconException file = Assert.Throws<HoconException>(() => TabularSettings.Reader.ReadText(
            "aggregation.encryption = secagg, training.clip-norm = 1, run { late = carry, patience = 2 }", "run.conf"));
        RunOptions run = Masked with { Late = LateUpdatePolicy.Carry, Patience = 2 };

        Assert.Equal(2, file.All.Count);
        Assert.Equal(
            file.All.Select(each => $"{each.Path}: {each.Problem}"),
            Assert.Throws<ArgumentException>(run.Validated).Message.Split('\n'));
    }

    [Fact]
    public void Steering_reports_every_reason()
    {
        var change = new Steering(null, 5, new(DeadlineMin: TimeSpan.FromHours(2)));

        Assert.Matches(
            "Add --deadline auto; .*less than run.deadline-min.*part of the guarantee",
            change.Validate(Masked, SteeringRules.AddEffects(new(), change.ApplyTo(Masked), change, hasRounds: true, [])));
    }

    [Fact]
    public void Every_rule_names_a_declared_setting()
    {
        static IEnumerable<string> Paths(SettingEntry entry) =>
            [entry.Name, .. entry.Inner.SelectMany(Paths).Select(inner => $"{entry.Name}.{inner}")];

        Assert.Empty(CombinationPage.Rules().Select(rule => rule.Setting)
            .Except(TabularSettings.Reader.RunReference.Entries.Concat(ScenarioSettings.Reference.Entries).SelectMany(Paths)));
    }

    [Fact]
    public void The_rows_do_not_depend_on_the_run() => Assert.Equal(
        CombinationPage.Rules().Select(rule => (rule.Feature, rule.Refused)),
        CombinationPage.Rules($"{CombinationPage.Example}, run.mode = fedasync, aggregation.rule = krum, strategy.name = fedsgd")
            .Select(rule => (rule.Feature, rule.Refused)));
}
