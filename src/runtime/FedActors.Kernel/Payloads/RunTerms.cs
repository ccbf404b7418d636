using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Policy;

/// <summary>The description of a run. It is included in each task, so that a site can decide whether to take part.</summary>
/// <param name="UploadsMin">The minimum number of updates required to release a round's result.</param>
/// <param name="Privacy">The run's differential privacy guarantee; null if there is none.</param>
internal sealed record RunTerms(
    [property: JsonPropertyName("run"), MaxLength(RunTerms.RunIdLengthMax)] string RunId, int Cohort, int UploadsMin,
    [property: JsonPropertyOrder(1)] PrivacyTerms? Privacy, ReceiptDemand Receipts)
{
    public const int RunIdLengthMax = 200;
}

/// <summary>A run's differential privacy guarantee, as stated in a task.</summary>
/// <param name="NoiseMultiplier">The noise multiplier z: the noise's standard deviation divided by the sensitivity.</param>
/// <param name="PopulationSize">The number of sites in the population.</param>
internal sealed record PrivacyTerms(
    PrivacyUnit Unit,
    PrivacyMechanism Mechanism,
    [property: Range(double.Epsilon, double.MaxValue)] double ClipNorm,
    [property: Range(0, double.MaxValue)] double NoiseMultiplier,
    [property: Range(double.Epsilon, double.MaxValue)] double EpsilonMax,
    [property: Range(double.Epsilon, 1, MaximumIsExclusive = true)] double Delta,
    [property: JsonPropertyName("population"), Range(1, int.MaxValue)] int PopulationSize);

/// <summary>The unit that differential privacy protects.</summary>
internal enum PrivacyUnit
{
    None,
    Example,

    /// <summary>Protects a whole site, and therefore also each of its examples.</summary>
    Client,
}
