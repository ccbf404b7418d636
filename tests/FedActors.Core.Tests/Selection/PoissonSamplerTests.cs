using FedActors.Core.Randomness;
using FedActors.Core.Selection;

namespace FedActors.Core.Tests.Selection;

public sealed class PoissonSamplerTests : CohortSamplerContract
{
    private protected override ICohortSampler Create() => new PoissonSampler();

    protected override bool IsSizeFixed => false;

    [Fact]
    public void Sizes_spread_as_independent_draws_do()
    {
        int[] sizes = [.. Enumerable.Range(1, 4000).Select(round => Create().Sample(Available, 5, Draw(round)).Length)];

        // 20 draws with p = 1/4 have mean 5 and variance 3.75: six standard errors of each.
        double mean = sizes.Average(), variance = sizes.Average(size => (size - mean) * (size - mean));
        Assert.InRange(mean, 5 - 0.19, 5 + 0.19);
        Assert.InRange(variance, 3.75 - 0.5, 3.75 + 0.5);
    }

    [Fact]
    public void Secret_draw_does_not_follow_from_the_run_seed()
    {
        var sampler = new PoissonSampler(0.5, new SeededSecrets(9, 0, 0));

        Assert.NotEqual(sampler.Sample(Available, 5, Draw()), sampler.Sample(Available, 5, Draw()));
    }
}
