using Shared.Stragglers;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>A small form of <c>bench slow-nodes</c>.</summary>
public sealed class SlownessTests
{
    [Fact]
    public void In_drawn_faults_a_slow_node_has_its_cause_named_and_no_healthy_site_is_blamed()
    {
        SlownessTrial[] trials = [.. Enumerable.Range(1, 20).Select(seed => new SlownessTrial(seed).Play())];

        Assert.Contains(trials, trial => trial is { HasPause: true, Fault: null });
        Assert.All(trials, trial => Assert.True(trial.Blamed.Count == 0 && (trial.Fault is null || trial.IsRight), $"{trial}"));
    }
}
