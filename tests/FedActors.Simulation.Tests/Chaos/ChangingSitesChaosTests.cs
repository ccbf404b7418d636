using FedActors.Simulation.Chaos;

namespace FedActors.Simulation.Tests.Chaos;

public sealed class ChangingSitesChaosTests
{
    [Fact]
    public void Studies_end_through_changes_and_their_sums_isolate_only_sites_that_have_agreed()
    {
        ChaosSummary summary = ChaosRunner.Run(1, 40, null, null, () => 0, CancellationToken.None, changingSites: true);

        Assert.Empty(summary.Failures);
        Assert.All(
            ["CohortChanged", "StragglerLeftOut", "WorkReduced", "ConsentingSiteIsolated"],
            what => Assert.True(summary.FaultCounts.GetValueOrDefault(what) > 0, what));
    }

    [Fact]
    public void The_checker_fails_a_run_that_ignores_its_core()
    {
        IEnumerable<string?> violated = Enumerable.Range(1, 20).Select(seed => ChangingWorlds.Draw((ulong)seed))
            .Select(world => world with { Computation = world.Computation! with { Core = [] } })
            .Select(world => ChaosRun.Of(world).Violation?.Invariant);

        Assert.Equal(ConsentChecker.Invariant, violated.FirstOrDefault(invariant => invariant is not null));
    }

    /// <summary>Each word is a sum, with each site's stride, or 0 for its absence.</summary>
    [Theory]
    [InlineData("1111 1111", "")]
    [InlineData("1111 1110", "3")]
    [InlineData("1111 1114", "3")]
    [InlineData("11111 11100", "")]
    [InlineData("11111 11101 11110", "34")]
    [InlineData("1111 1011 1101 1110", "0123")]
    [InlineData("110 011 101", "012")]
    public void A_site_is_isolated_exactly_if_some_combination_of_sums_is_its_part(string sums, string isolated)
    {
        var known = new KnownSums();

        Array.ForEach(sums.Split(' '), sum => known.Add([.. sum.Select(stride => stride == '0' ? 0 : 1.0 / (stride - '0'))]));

        Assert.Equal(isolated, string.Concat(Enumerable.Range(0, sums.IndexOf(' ')).Where(known.Isolates)));
    }
}
