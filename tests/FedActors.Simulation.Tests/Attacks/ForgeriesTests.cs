using FedActors.Core.Randomness;
using FedActors.Core.Vectors;
using FedActors.Simulation.Attacks;

namespace FedActors.Simulation.Tests.Attacks;

public sealed class ForgeriesTests
{
    private static readonly float[][] Honest = [[1, 4], [3, 4], [5, 10]];

    [Fact]
    public void Attacks_are_what_their_papers_say()
    {
        Assert.Equal([-10f, 20f], Forgeries.SignFlip([1, -2], 10));
        Assert.Equal([5f, -10f], Forgeries.Replacement([1, -2], 5));
        Assert.Equal([-0.3f, -0.6f], Forgeries.Ipm(Honest, 0.1));

        // The standard deviations of the three honest updates are sqrt(8 / 3) and sqrt(8).
        Assert.Equal([3 - (0.5 * Math.Sqrt(8 / 3.0)), 6 - (0.5 * Math.Sqrt(8))], Forgeries.Alie(Honest, 0.5).Select(value => (double)value), (x, y) => Math.Abs(x - y) < 1e-6);
    }

    [Fact]
    public void Noise_is_as_long_as_asked_for()
    {
        float[] own = [.. Enumerable.Repeat(0.1f, 10_000)], noise = Forgeries.Gaussian(own, 30, new SeededRandom(1, 2, 3, RandomPurpose.Faults));
        Assert.InRange(Math.Sqrt(Reductions.NormSquared(noise) / Reductions.NormSquared(own)), 29, 31);
    }

    [Theory]
    [InlineData(50, 24, 1.4261)]
    [InlineData(15, 3, 0.2104)]
    [InlineData(10, 0, -0.2533)]
    public void A_little_is_as_much_as_the_cohort_hides(int updates, int attackers, double expected) =>
        Assert.Equal(expected, Forgeries.AlieDistance(updates, attackers), 1e-4);
}
