using FedActors.Core.Privacy.Accounting;
using FedActors.Security.Accounting;
using FedActors.Security.Noise;

namespace FedActors.Core.Tests.Privacy.Accounting;

public sealed class SkellamBoundsTests
{
    [Theory]
    [InlineData(4, 1)]
    [InlineData(25, 3)]
    [InlineData(400, 10)]
    [InlineData(10_000, 100)]
    public void Bound_is_above_the_divergence_and_close_to_it(double variance, int shift)
    {
        double[] probabilities = Skellam(variance, (int)(20 * Math.Sqrt(variance)) + shift + 20);
        foreach (double order in (double[])[1.5, 2, 2.5, 3, 8, 16])
        {
            double bound = Bound(variance, shift, shift, order), exact = Divergence(probabilities, shift, order);
            Assert.InRange(exact, 0, bound * (1 + 1e-9));
            Assert.InRange(bound, 0, exact * (1 + (8 / Math.Sqrt(variance))));
        }
    }

    [Theory]
    [InlineData(1, 3000, 100)]
    [InlineData(0.5, 50, 50)]
    [InlineData(8, 1e6, 1e3)]
    public void Widened_noise_reveals_no_more_than_gaussian_noise_at_any_order(double multiplier, double manhattan, double euclidean)
    {
        double variance = SkellamBounds.Variance(multiplier, manhattan, euclidean);
        Assert.Equal(multiplier, SkellamBounds.Multiplier(variance, manhattan, euclidean), 1e-9);
        Assert.InRange(Math.Sqrt(variance) / euclidean, multiplier, multiplier * 1.01);
        Assert.All(RdpAccountant.UsualOrders, order => Assert.InRange(
            Bound(variance, manhattan, euclidean, order), 0, order / (2 * multiplier * multiplier) * (1 + 1e-12)));
    }

    /// <summary>Theorem 3.5, from which the widened noise follows.</summary>
    private static double Bound(double variance, double manhattan, double euclidean, double order) => (order * euclidean * euclidean / (2 * variance))
        + Math.Min(((((2 * order) - 1) * euclidean * euclidean) + (6 * manhattan)) / (4 * variance * variance), 3 * manhattan / (2 * variance));

    /// <summary>
    /// Returns the probabilities from -end to end, by summing products of Poisson probabilities in order of size.
    /// </summary>
    private static double[] Skellam(double variance, int end)
    {
        double mean = variance / 2;
        int most = (int)(mean + (40 * Math.Sqrt(mean)) + 60);
        var poisson = new double[most + 1];
        double log = -mean;
        for (int k = 0; k <= most; k++)
        {
            poisson[k] = Math.Exp(log);
            log += Math.Log(mean) - Math.Log(k + 1);
        }

        return [.. Enumerable.Range(-end, (2 * end) + 1).Select(value =>
        {
            double sum = 0;
            for (int k = Math.Max(0, -value); k <= most - Math.Max(0, value); k++)
            {
                sum += poisson[k] * poisson[k + value];
            }

            return sum;
        })];
    }

    private static double Divergence(double[] probabilities, int shift, double order)
    {
        double sum = 0;
        for (int i = shift; i < probabilities.Length; i++)
        {
            double shifted = probabilities[i - shift], still = probabilities[i];
            sum += shifted > 0 && still > 0 ? Math.Exp((order * Math.Log(shifted)) + ((1 - order) * Math.Log(still))) : 0;
        }

        return Math.Log(sum) / (order - 1);
    }
}
