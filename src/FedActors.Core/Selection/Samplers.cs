using System.Buffers.Binary;

namespace FedActors.Core.Selection;

/// <summary>Draws without replacement where some have better chances.</summary>
/// <remarks>P. Efraimidis, P. Spirakis, "Weighted random sampling with a reservoir", Information Processing Letters 2006, algorithm A.</remarks>
internal static class WeightedDraw
{
    /// <summary>Draws so many of them, each time in proportion to the weights of those left.</summary>
    /// <param name="weightOf">Finite, zero or more; whoever has none comes after all others.</param>
    public static int[] Take(SeededRandom random, List<int> clients, Func<int, double> weightOf, int count)
    {
        // An exponential time with rate w each: the order of arrival is that of drawing by weight.
        (double Time, int Client)[] arrivals = [.. clients.Select(client => (random.NextExponential(1) / Math.Max(weightOf(client), 1e-300), client))];
        return [.. arrivals.OrderBy(arrival => arrival.Time).Take(count).Select(arrival => arrival.Client)];
    }
}

/// <summary>
/// Takes every available client with the same probability, each for itself: the sampling that amplification of differential privacy is
/// proven for. Cohorts differ in size. A secret one may be empty, and is taken so, because another draw would not be the one that is accounted;
/// where nothing is accounted an empty one is drawn again.
/// </summary>
/// <param name="rate">q in (0, 1]; null takes as many on average as are wanted.</param>
/// <param name="secrets">Where a secret draw comes from, which then does not depend on the run seed; null draws from the seed and hides nothing.</param>
/// <remarks>B. McMahan et al., "Learning differentially private recurrent language models", ICLR 2018, Algorithm 1.</remarks>
internal sealed class PoissonSampler(double? rate = null, ISecretRandomness? secrets = null) : ICohortSampler
{
    // A 53-bit uniform is compared with q: the probability differs from q by less than 2^-53.
    private const double Unit = 1.0 / (1L << 53);

    public int[] Sample(ReadOnlySpan<int> available, int slots, CohortDraw draw)
    {
        ISecretRandomness source = secrets ?? new SeededSecrets(draw.Seed, draw.Round.Value, draw.Attempt, RandomPurpose.Selection);
        double probability = rate ?? (double)slots / Math.Max(1, available.Length);
        List<int> taken = [];
        Span<byte> bits = stackalloc byte[8];
        do
        {
            foreach (int client in available)
            {
                source.Fill(bits);
                double uniform = (BinaryPrimitives.ReadUInt64LittleEndian(bits) >> 11) * Unit;
                if (uniform < probability)
                {
                    taken.Add(client);
                }
            }
        }
        while (taken.Count == 0 && secrets is null && probability > 0 && available.Length > 0);

        return [.. taken];
    }
}

/// <summary>Draws d candidates at random and asks the m whose data the model fits worst, by the last loss that each of them told.</summary>
/// <remarks>
/// Y. J. Cho, J. Wang, G. Joshi, "Towards understanding biased client selection in federated learning", AISTATS 2022, section 3, in the variant
/// rpow-d: the loss is the one that came with a centre's last update, so that nobody is asked twice; centres that were never counted come first.
/// Deviations: candidates are drawn uniformly and not by their share of the data, because updates are weighted by examples already; and a
/// centre that tells no losses counts as the middle one of those that do.
/// </remarks>
internal sealed class PowerOfChoiceSampler(double candidates) : ICohortSampler
{
    public int[] Sample(ReadOnlySpan<int> available, int slots, CohortDraw draw)
    {
        SeededRandom random = draw.Stream();
        int[] drawn = UniformSampler.Draw(available, CountOf(slots, candidates, available.Length), random);
        var losses = new ReportedLosses(draw.Known);

        // OrderByDescending is stable: among equals the order of the draw decides, which is random.
        return [.. drawn.OrderByDescending(client => draw.Known.Of(client).Counted == 0 ? double.PositiveInfinity : losses.Of(client)).Take(slots)];
    }

    /// <summary>d: how many candidates are drawn for so many slots.</summary>
    internal static int CountOf(int slots, double factor, int available) => (int)Math.Clamp(Math.Ceiling(slots * factor), slots, available);
}

/// <summary>Draws candidates at random and asks those who are likely to be done first. It needs no losses, so that it goes with masks.</summary>
/// <param name="candidates">Candidates for each one asked, 1 or more; 1 is uniform.</param>
/// <remarks>
/// T. Nishio, R. Yonetani, "Client selection for federated learning with heterogeneous resources in mobile edge", ICC 2019, protocol 2.
/// Deviation: the paper's clients share one channel and the round takes as many as fit into it one after the other; here they send side by
/// side, so that the greedy choice is that of the quickest.
/// </remarks>
internal sealed class FedcsSampler(double candidates) : ICohortSampler
{
    public int[] Sample(ReadOnlySpan<int> available, int slots, CohortDraw draw)
    {
        SeededRandom random = draw.Stream();
        int[] drawn = UniformSampler.Draw(available, PowerOfChoiceSampler.CountOf(slots, candidates, available.Length), random);
        var times = new ExpectedTimes(draw);
        return [.. drawn.OrderBy(client => times.Of(client)).Take(slots)];
    }
}
