using System.Buffers.Binary;

namespace FedActors.Core.Selection;

/// <summary>Weighted sampling without replacement.</summary>
/// <remarks>P. Efraimidis, P. Spirakis, "Weighted random sampling with a reservoir", Information Processing Letters 2006, algorithm A.</remarks>
internal static class WeightedDraw
{
    /// <summary>
    /// Samples <paramref name="count"/> clients, each with probability proportional to its weight among those remaining.
    /// </summary>
    /// <param name="weightOf">
    /// Returns a client's weight, which must be finite and non-negative. Clients with zero weight are sampled last.
    /// </param>
    public static int[] Take(SeededRandom random, List<int> clients, Func<int, double> weightOf, int count)
    {
        // Give each client an exponentially distributed arrival time whose rate is its weight. The order of arrival is then a
        // weighted sample.
        (double Time, int Client)[] arrivals = [.. clients.Select(client => (random.NextExponential(1) / Math.Max(weightOf(client), 1e-300), client))];
        return [.. arrivals.OrderBy(arrival => arrival.Time).Take(count).Select(arrival => arrival.Client)];
    }
}

/// <summary>
/// Samples every available client independently with the same probability, as the proof of privacy amplification requires.
/// Cohort sizes therefore vary. With privacy accounting, the sample is secret and is used even if it is empty, because
/// resampling would invalidate the accounting. Without privacy accounting, an empty sample is drawn again.
/// </summary>
/// <param name="rate">
/// The sampling probability q, in (0, 1]; null chooses the probability that gives the target cohort size on average.
/// </param>
/// <param name="secrets">
/// The randomness for a secret sample; null derives a predictable sample from the run's random seed.
/// </param>
/// <remarks>B. McMahan et al., "Learning differentially private recurrent language models", ICLR 2018, Algorithm 1.</remarks>
internal sealed class PoissonSampler(double? rate = null, ISecretRandomness? secrets = null) : ICohortSampler
{
    // A 53-bit uniform random number is compared with the sampling rate q, so the actual sampling probability differs from q by
    // less than 2^-53.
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

/// <summary>Samples d candidate sites and selects the m candidates with the highest last reported loss.</summary>
/// <remarks>
/// Y. J. Cho, J. Wang, G. Joshi, "Towards understanding biased client selection in federated learning", AISTATS 2022, section
/// 3, variant rpow-d: the loss comes from a site's last update, so no extra request is needed, and sites that were never
/// counted come first. Differences from the paper: candidates are sampled uniformly instead of by data size, because updates
/// are already weighted by examples; and a site that reports no loss gets the median loss.
/// </remarks>
internal sealed class PowerOfChoiceSampler(double candidates) : ICohortSampler
{
    public int[] Sample(ReadOnlySpan<int> available, int slots, CohortDraw draw)
    {
        SeededRandom random = draw.Stream();
        int[] drawn = UniformSampler.Draw(available, CountOf(slots, candidates, available.Length), random);
        var losses = new ReportedLosses(draw.Known);

        // OrderByDescending is stable, so ties keep the random order of the sample.
        return [.. drawn.OrderByDescending(client => draw.Known.Of(client).Counted == 0 ? double.PositiveInfinity : losses.Of(client)).Take(slots)];
    }

    /// <summary>Returns d, the number of candidates to sample for the given number of slots.</summary>
    internal static int CountOf(int slots, double factor, int available) => (int)Math.Clamp(Math.Ceiling(slots * factor), slots, available);
}

/// <summary>
/// Samples candidates and selects those expected to finish first. It needs no losses, so it works with secure aggregation.
/// </summary>
/// <param name="candidates">The number of candidates per selected site, at least 1; 1 is uniform sampling.</param>
/// <remarks>
/// T. Nishio, R. Yonetani, "Client selection for federated learning with heterogeneous resources in mobile edge", ICC 2019,
/// protocol 2. In the paper, clients share one channel and upload in sequence. Here they upload in parallel, so the greedy
/// choice reduces to selecting the fastest.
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
