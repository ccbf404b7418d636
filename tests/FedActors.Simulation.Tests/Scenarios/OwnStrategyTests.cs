using My.Strategies;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>Tests a custom strategy in the simulator, from an assembly that the command line names.</summary>
public sealed class OwnStrategyTests
{
    [Fact]
    public void Simulated_centres_train_with_a_strategy_of_ones_own()
    {
        var played = Played.Of("quickstart", $"strategy.assembly=\"{typeof(Halted).Assembly.Location}\"", "strategy.name=halted", "run.rounds=2");
        Assert.Equal("rounds-done", played.Summary.EndReason);
        Assert.Single(played.Rows.Select(row => row.EvaluatedLoss).Distinct());
    }
}
