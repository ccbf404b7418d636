namespace FedActors.Core.Training;

/// <summary>Which way of selecting a training run uses.</summary>
internal static class CohortSamplers
{
    /// <summary>
    /// The one that the run names; drawn in secret where client-level privacy counts on it, which is where the aggregator adds
    /// the noise.
    /// </summary>
    public static ICohortSampler For(RunOptions options, ISecretRandomness secrets) => options.Privacy is { Mechanism: PrivacyMechanism.Central } privacy
        ? new Selection.PoissonSampler(privacy.SamplingRate(options.CohortSize), secrets)
        : options.Selection.Kind switch
        {
            SelectionKind.Poisson => new Selection.PoissonSampler(),
            SelectionKind.PowerOfChoice => new PowerOfChoiceSampler(options.Selection.PowerOfChoiceCandidates),
            SelectionKind.Oort => new OortSampler(options.Selection.Oort),
            SelectionKind.Fedcs => new FedcsSampler(options.Selection.FedcsCandidates),
            _ => new UniformSampler(),
        };
}
