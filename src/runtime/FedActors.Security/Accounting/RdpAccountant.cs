namespace FedActors.Security.Accounting;

/// <summary>
/// A privacy accountant based on Renyi divergences, which add up over releases. It is fast and supports every kind of event,
/// but its bound is not the tightest.
/// </summary>
/// <remarks>
/// I. Mironov, "Renyi differential privacy", CSF 2017. The divergence of the sampled Gaussian is computed exactly at integer
/// orders and by numerical integration at fractional orders. For fractional orders, some libraries sum the absolute values of
/// an alternating series, which gives a larger result.
/// </remarks>
/// <param name="orders">The Renyi orders, each finite and above 1; null for the defaults.</param>
internal sealed class RdpAccountant(IReadOnlyList<double>? orders = null) : IPrivacyAccountant
{
    private const int KnownMax = 1024;

    // A cache of divergences, shared across instances because a run repeats the same release in every round and each new leader
    // reopens the ledger.
    private static readonly ConcurrentDictionary<PrivacyEvent, double[]> s_knownAtUsualOrders = new();

    private readonly IReadOnlyList<double> _orders = orders ?? UsualOrders;
    private readonly ConcurrentDictionary<PrivacyEvent, double[]> _known = orders is null ? s_knownAtUsualOrders : new();

    /// <summary>The default Renyi orders: 1.1, 1.2, ..., 10.9, then 11, 12, ..., 63, and 128, 256, 512, 1024.</summary>
    public static IReadOnlyList<double> UsualOrders { get; } =
        [.. Enumerable.Range(11, 99).Select(tenths => tenths / 10.0), .. Enumerable.Range(11, 53).Select(order => (double)order), 128, 256, 512, 1024];

    public string Name => "rdp";

    public double Epsilon(IReadOnlyList<PrivacyEvent> events, double delta) => Compose(ListDivergences(events), delta);

    /// <summary>Returns each distinct release's divergences by order, and how often it happened.</summary>
    public IEnumerable<(double[] OfOne, double Count)> ListDivergences(IReadOnlyList<PrivacyEvent> events) =>
        from same in events.GroupBy(Once)
        let count = same.Sum(each => (double)Count(each))
        where count > 0
        select (DivergencesOf(same.Key), count);

    public double Compose(IEnumerable<(double[] OfOne, double Count)> releases, double delta)
    {
        Check.Delta(delta);
        var divergences = new double[_orders.Count];
        bool revealsNothing = true;
        foreach ((double[] ofOne, double count) in releases)
        {
            revealsNothing = false;
            for (int i = 0; i < divergences.Length; i++)
            {
                divergences[i] += count * ofOne[i];
            }
        }

        return revealsNothing ? 0 : Epsilon(_orders, divergences, delta);
    }

    /// <summary>Converts the divergences to the smallest non-negative epsilon over all orders.</summary>
    /// <remarks>
    /// B. Balle et al., "Hypothesis testing interpretations and Renyi differential privacy", AISTATS 2020, Theorem 21.
    /// </remarks>
    internal static double Epsilon(IReadOnlyList<double> orders, double[] divergences, double delta) => Math.Max(0, orders
        .Zip(divergences, (order, divergence) => divergence + Math.Log((order - 1) / order) - ((Math.Log(delta) + Math.Log(order)) / (order - 1)))
        .Where(epsilon => !double.IsNaN(epsilon)).DefaultIfEmpty(double.PositiveInfinity).Min());

    private double[] DivergencesOf(PrivacyEvent once)
    {
        if (_known.TryGetValue(once, out double[]? known))
        {
            return known;
        }

        if (_known.Count >= KnownMax)
        {
            _known.Clear();
        }

        return _known.GetOrAdd(once, happened =>
        {
            double square = happened is PrivacyEvent.Tree t
                ? TreeSensitivity.SquareSum(t.Steps, t.Participations, t.Separation)
                : 0;
            return [.. _orders.Select(order => Divergence(happened, square, order))];
        });
    }

    private static double Divergence(PrivacyEvent happened, double square, double order) => happened switch
    {
        PrivacyEvent.SampledGaussian gaussian =>
            SampledGaussianDivergence.Divergence(order, gaussian.NoiseMultiplier, gaussian.SamplingRate),
        PrivacyEvent.Tree tree => order * square / (2 * tree.NoiseMultiplier * tree.NoiseMultiplier),
        _ => throw new NotSupportedException($"The rdp accountant does not support {happened.GetType().Name}."),
    };

    /// <summary>Normalises an event to a count of one, so that equal events are computed only once.</summary>
    private static PrivacyEvent Once(PrivacyEvent happened) => happened switch
    {
        PrivacyEvent.SampledGaussian g => new PrivacyEvent.SampledGaussian(g.NoiseMultiplier, g.SamplingRate, 1),
        PrivacyEvent.Tree t => new PrivacyEvent.Tree(t.NoiseMultiplier, t.Steps, 0, t.Participations, t.Separation),
        _ => happened,
    };

    private static long Count(PrivacyEvent happened) => happened switch
    {
        PrivacyEvent.SampledGaussian { SamplingRate: 0 } or PrivacyEvent.Tree { Steps: 0 } => 0,
        PrivacyEvent.SampledGaussian gaussian => gaussian.Count,
        PrivacyEvent.Tree tree => tree.Restarts + 1L,
        _ => 1,
    };
}
