namespace FedActors.Core.Robust;

/// <summary>The mean of updates clipped to norm S, with Gaussian noise on every coordinate.</summary>
/// <remarks>
/// Z. Sun, P. Kairouz, A. T. Suresh, H. B. McMahan, "Can you really backdoor federated learning?", 2019, section 3 (norm
/// thresholding and weak differential privacy). The noise hides the influence that an attacker's update still has after
/// clipping. The noise is derived from the run's random seed, which the sites know, so it provides no privacy. If S is not set,
/// the median of the round's update norms is used.
/// </remarks>
/// <param name="ClipNorm">The clip bound S, which must be positive; null to use the median of the updates' norms.</param>
/// <param name="Noise">The noise's standard deviation sigma; must not be negative.</param>
internal sealed record NormClipping(double? ClipNorm, double Noise) : IRobustRule
{
    public string Name => "norm-clipping";

    public int UpdatesMin => 3;

    public string UpdatesMinReason => "with two updates, an outlier cannot be identified";

    public void Combine(KeptUpdates updates, double[] aggregate)
    {
        double[] norms = updates.DistancesTo(aggregate);
        updates.Mix(Clip.Shares(norms, ClipNorm), aggregate);
        updates.AddNoise(Noise, aggregate);
    }
}

/// <summary>Computes each update's weight in a clipped mean.</summary>
internal static class Clip
{
    /// <summary>Returns each update's weight: min(1, bound / length) / n, or 1 / n if the update's length is zero.</summary>
    /// <param name="bound">The positive clip bound; null to use the lower median of the lengths.</param>
    public static double[] Shares(double[] lengths, double? bound)
    {
        double most = bound ?? lengths.Order().ElementAt((lengths.Length - 1) / 2);
        return [.. lengths.Select(length => (length <= most ? 1 : most / length) / lengths.Length)];
    }
}

/// <summary>
/// Computes v + mean_i (x_i - v) min(1, tau / ||x_i - v||), which limits each update's deviation from the last round's change
/// v.
/// </summary>
/// <remarks>
/// S. P. Karimireddy, L. He, M. Jaggi, "Learning from history for Byzantine robust optimization", ICML 2021, Algorithm 2. v is
/// the model's last change, which survives a restart and is zero in the first round. With FedAvg and a server learning rate of
/// 1, it equals the last aggregate. In the paper, clients send momentum; here they send the change from a whole round of local
/// training. If tau is not set, the median of the distances is used, which a minority of the updates cannot move far.
/// </remarks>
/// <param name="Radius">The clipping radius tau, which must be positive; null to use the median of the distances.</param>
/// <param name="Iterations">
/// The number of clipping iterations per round, each centred on the previous result; 1 in the paper.
/// </param>
internal sealed record CenteredClipping(double? Radius, int Iterations) : IRobustRule
{
    public string Name => "centered-clipping";

    public int UpdatesMin => 3;

    public string UpdatesMinReason => "with two updates, an outlier cannot be identified";

    public bool StartsFromLastChange => true;

    public void Combine(KeptUpdates updates, double[] aggregate)
    {
        for (int iteration = 0; iteration < Iterations; iteration++)
        {
            double[] shares = Clip.Shares(updates.DistancesTo(aggregate), Radius);
            updates.Mix(shares, aggregate, kept: 1 - shares.Sum());
        }
    }
}
