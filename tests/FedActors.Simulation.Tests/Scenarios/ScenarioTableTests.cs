using FedActors.Hocon;
using FedActors.Hocon.Values;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

public sealed class ScenarioTableTests
{
    private static readonly string[] Small = ["run.rounds=2", "data.source=blobs", "data.blobs.examples=30"];

    [Fact]
    public void Every_cell_is_the_run_that_its_settings_give()
    {
        var overrides = new ScenarioOverrides { Settings = [.. Small, "table.rows.values=[median, krum]", "table.columns { setting = run.cohort, values = [9, 15] }"] };
        ScenarioTable table = ScenarioTable.Find(Played.PathOf("byzantine"), overrides)!;
        ComparedRun[] runs = [.. table.Run(Played.PathOf("byzantine"), overrides, CancellationToken.None)];
        Assert.Equal([("median", "9"), ("median", "15"), ("krum", "9"), ("krum", "15")], runs.Select(run => (run.Row, run.Column)));
        Assert.All(runs, run =>
        {
            Played alone = Played.Of("byzantine", [.. Small, $"aggregation.rule={run.Row}", $"run.cohort={run.Column}"]);
            Assert.Equal((alone.Summary.Accuracy, alone.Summary.Loss, 2, "rounds-done"), (run.Accuracy, run.Loss, run.CommittedRounds, run.EndReason));
        });
    }

    [Fact]
    public void Data_that_a_row_changes_are_made_anew()
    {
        var overrides = new ScenarioOverrides { Settings = [.. Small, "table { rows { setting = seed, values = [1, 2] }, columns { setting = threads, values = [1] } }"] };
        ComparedRun[] runs = [.. ScenarioTable.Find(Played.PathOf("byzantine"), overrides)!.Run(Played.PathOf("byzantine"), overrides, CancellationToken.None)];
        Assert.Equal(Played.Of("byzantine", [.. Small, "seed=2"]).Summary.Loss, runs[1].Loss);
        Assert.NotEqual(runs[0].Loss, runs[1].Loss);
    }

    [Fact]
    public void Value_with_a_comma_stays_one_text()
    {
        var overrides = new ScenarioOverrides { Settings = [.. Small, "table { rows { setting = description, values = [\"first, second\"] }, columns { setting = run.cohort, values = [\"9\"] } }"] };
        ComparedRun run = Assert.Single(ScenarioTable.Find(Played.PathOf("byzantine"), overrides)!.Run(Played.PathOf("byzantine"), overrides, CancellationToken.None));
        Assert.Equal(("first, second", "9", 2), (run.Row, run.Column, run.CommittedRounds));
    }

    [Theory]
    [InlineData("table.columns.setting=\"\"", "only one of 'setting' and 'values'")]
    [InlineData("table.rows=null", "rows and columns")]
    public void Half_a_table_is_refused(string setting, string words) => Assert.Contains(
        words, Assert.Throws<HoconException>(() => ScenarioTable.Find(Played.PathOf("byzantine"), new ScenarioOverrides { Settings = [setting] })).Message, StringComparison.Ordinal);

    [Fact]
    public void Other_scenarios_are_one_run() => Assert.Null(ScenarioTable.Find(Played.PathOf("quickstart"), new ScenarioOverrides()));
}
