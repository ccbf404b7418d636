using FedActors.Core.Clients;
using FedActors.Core.Randomness;
using FedActors.Core.Training;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Clients;

public sealed class NormClipTests
{
    [Fact]
    public void Update_within_the_bound_leaves_as_it_is()
    {
        float[] update = [3, 4];
        NormClip.Clip(update, 5);
        Assert.Equal([3, 4], update);
    }

    [Fact]
    public void Update_beyond_the_bound_keeps_its_direction()
    {
        float[] update = [3, 4];
        NormClip.Clip(update, 1);
        Assert.Equal(0.6, update[0], 1e-6);
        Assert.Equal(0.8, update[1], 1e-6);
    }

    [Fact]
    public void No_update_leaves_with_a_norm_above_the_bound()
    {
        for (int slot = 0; slot < 500; slot++)
        {
            var random = new SeededRandom(11, 0, slot, RandomPurpose.DataGeneration);
            float[] update = [.. Enumerable.Range(0, 1 + slot).Select(_ => (float)random.NextGaussian() * 100)];
            double bound = random.NextDouble() + 0.01;
            if (Math.Sqrt(Reductions.NormSquared(update)) > bound)
            {
                NormClip.Clip(update, bound);
                Assert.InRange(Math.Sqrt(Reductions.NormSquared(update)), bound * (1 - 5e-7), bound);
            }
        }
    }
}
