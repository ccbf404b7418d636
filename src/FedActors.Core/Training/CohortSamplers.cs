namespace FedActors.Core.Training;

/// <summary>Creates the cohort sampler of a training run.</summary>
internal static class CohortSamplers
{
    /// <summary>
    /// Returns the configured sampler. With central client-level privacy, it is always a secret Poisson sampler.
    /// </summary>
    public static ICohortSampler For(RunOptions options, ISecretRandomness secrets) => options.Privacy is { Mechanism: PrivacyMechanism.Central } privacy
        ? new Selection.PoissonSampler(privacy.SamplingRate(options.CohortSize), secrets)
        : options.Selection.Kind switch
        {
            SelectionKind.Poisson => new Selection.PoissonSampler(),
            SelectionKind.PowerOfChoice => new PowerOfChoiceSampler(options.Selection.PowerOfChoiceCandidates),
            SelectionKind.Oort => new OortSampler(options.Selection.Oort),
            SelectionKind.Fedcs => new FedcsSampler(options.Selection.FedcsCandidates),
            _ when options.Selection.Own is not null => new FirstSampler(),
            _ => new UniformSampler(),
        };
}
