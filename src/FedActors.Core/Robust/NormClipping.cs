namespace FedActors.Core.Robust;

/// <summary>The mean of updates of which none is longer than S, with normal noise on every coordinate.</summary>
/// <remarks>
/// Z. Sun, P. Kairouz, A. T. Suresh, H. B. McMahan, "Can you really backdoor federated learning?", 2019, section 3 (norm thresholding and weak
/// differential privacy). The noise blurs what little a clipped attacker can still write into the model. It follows from the run's seed, which
/// centres know: it protects no centre's data. An S that is not given is the median of the round's norms.
/// </remarks>
/// <param name="ClipNorm">S, positive; null for the median of the norms.</param>
/// <param name="Noise">sigma, zero or more: the noise's standard deviation.</param>
internal sealed record NormClipping(double? ClipNorm, double Noise) : IRobustRule
{
    public string Name => "norm-clipping";

    public int UpdatesMin => 3;

    public string UpdatesMinReason => "of two updates neither is the exception";

    public void Combine(KeptUpdates updates, double[] aggregate)
    {
        double[] norms = updates.DistancesTo(aggregate);
        updates.Mix(Clip.Shares(norms, ClipNorm), aggregate);
        updates.AddNoise(Noise, aggregate);
    }
}

/// <summary>What clipping leaves of each update in a mean.</summary>
internal static class Clip
{
    /// <summary>min(1, bound / length) / n for each length; 1 / n for a length of zero.</summary>
    /// <param name="bound">Positive; null for the median of the lengths, of an even number the lower one.</param>
    public static double[] Shares(double[] lengths, double? bound)
    {
        double most = bound ?? lengths.Order().ElementAt((lengths.Length - 1) / 2);
        return [.. lengths.Select(length => (length <= most ? 1 : most / length) / lengths.Length)];
    }
}

/// <summary>
/// v + mean_i (x_i - v) min(1, tau / ||x_i - v||): from where the last round went, every update pulls with at most the same force.
/// </summary>
/// <remarks>
/// S. P. Karimireddy, L. He, M. Jaggi, "Learning from history for Byzantine robust optimization", ICML 2021, Algorithm 2. v is the model's last
/// change, which with FedAvg and a server learning rate of 1 is the last aggregate, and is there after a restart too; in the first round it
/// is zero. The paper's clients send momentum; here they send what a whole round of local training changed. A tau that is not given is the
/// median of the distances, which fewer than half of the updates cannot move far.
/// </remarks>
/// <param name="Radius">tau, positive; null for the median of the distances.</param>
/// <param name="Iterations">How often a round clips around what it has found; 1 in the paper.</param>
internal sealed record CenteredClipping(double? Radius, int Iterations) : IRobustRule
{
    public string Name => "centered-clipping";

    public int UpdatesMin => 3;

    public string UpdatesMinReason => "of two updates neither is the exception";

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
