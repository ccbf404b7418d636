namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>
/// Compares selection strategies on heterogeneous sites by the virtual time to the target accuracy of the scenario
/// <c>selection</c>.
/// </summary>
public sealed class SelectionScenarioTests(ITestOutputHelper output)
{
    private const int Worlds = 5;

    private double SecondsToTarget(string selection)
    {
        Played[] runs = [.. Enumerable.Range(1, Worlds).Select(seed => Played.Of("selection", $"seed={seed}", $"selection.name={selection}"))];
        Assert.All(runs, run => Assert.Equal("target-reached", run.Summary.EndReason));
        double mean = runs.Average(run => run.Summary.VirtualSeconds);
        output.WriteLine($"{selection}: {mean:0.0} s and {runs.Average(run => run.Summary.CommittedRounds):0.0} rounds on average");
        return mean;
    }

    [Fact]
    public void Choosing_by_loss_by_speed_or_by_both_reaches_the_target_sooner_than_chance()
    {
        double uniform = SecondsToTarget("uniform");

        Assert.InRange(SecondsToTarget("power-of-choice") / uniform, 0, 0.75);
        Assert.InRange(SecondsToTarget("fedcs") / uniform, 0, 0.75);
        Assert.InRange(SecondsToTarget("oort") / uniform, 0, 0.65);
    }

    [Fact]
    public void Selection_goes_on_from_the_journal_when_the_aggregator_dies()
    {
        const string Crash = "faults.script=[{ at = 20 s, kind = aggregator-crash, duration = 1 s }, { at = 40 s, kind = aggregator-crash, duration = 1 s }]";
        Played crashed = Played.Of("selection", Crash);

        Assert.Equal("target-reached", crashed.Summary.EndReason);
        Assert.True(crashed.Log.Participation.Centres.Values.Sum(centre => centre.Counted) == crashed.Summary.ClientUpdates);
    }
}
