using FedActors.Core.Privacy;
using FedActors.Security.Noise;

namespace FedActors.Core.Tests.Privacy;

public sealed class AdaptiveClipTests
{
    [Fact]
    public void The_golden_step_lowers_a_bound_that_too_many_fit() =>
        Assert.Equal(0.09801986733067553, Next(new AdaptiveClipOptions(), 0.1, [0.05, 0.2, 0.08, 0.5, 0.1]), 1e-12);

    [Fact]
    public void The_bound_goes_the_golden_way_to_the_least_norm()
    {
        var rule = new AdaptiveClipOptions { Quantile = 0, LearningRate = Math.Log(2) };
        double clip = 16;
        foreach (double expected in (double[])[8, 4, 2.82842712474619, 2, 2])
        {
            clip = Next(rule, clip, [5, 2.5]);
            Assert.Equal(expected, clip, 1e-6);
        }
    }

    [Fact]
    public void A_bound_that_clips_everybody_rises_to_the_median()
    {
        // Guards against a sign error, found in another implementation, that makes the bound shrink indefinitely.
        double clip = 0.1;
        double[] norms = [.. Enumerable.Range(0, 21).Select(i => 2.5 + (i * 0.05))];
        for (int round = 0; round < 300; round++)
        {
            clip = Next(new AdaptiveClipOptions(), clip, norms);
        }

        Assert.InRange(clip, 2.8, 3.2);
    }

    [Fact]
    public void Noise_is_split_as_the_golden_case_says() => Assert.Equal(1.005037815259212, AdaptiveClip.SumNoiseMultiplier(1, 5), 1e-9);

    private static double Next(AdaptiveClipOptions rule, double clip, double[] norms) =>
        AdaptiveClip.Next(rule, clip, norms.Sum(norm => norm <= clip ? 0.5 : -0.5), norms.Length);
}
