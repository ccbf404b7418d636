using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Policy;

/// <summary>What a task says of the run it belongs to, so that a site can judge whether it takes part.</summary>
/// <param name="UploadsMin">With fewer updates than this the round is not released.</param>
/// <param name="Privacy">What the run promises; null for nothing.</param>
public sealed record RunTerms(
    [property: JsonPropertyName("run"), MaxLength(RunTerms.RunIdLengthMax)] string RunId, int Cohort, int UploadsMin,
    [property: JsonPropertyOrder(1)] PrivacyTerms? Privacy, ReceiptDemand Receipts)
{
    public const int RunIdLengthMax = 200;
}

/// <summary>What a run promises of differential privacy, as a task says it.</summary>
/// <param name="NoiseMultiplier">z: the noise's standard deviation over the sensitivity.</param>
/// <param name="PopulationSize">n: among how many centres each is hidden.</param>
public sealed record PrivacyTerms(
    PrivacyUnit Unit,
    PrivacyMechanism Mechanism,
    [property: Range(double.Epsilon, double.MaxValue)] double ClipNorm,
    [property: Range(0, double.MaxValue)] double NoiseMultiplier,
    [property: Range(double.Epsilon, double.MaxValue)] double EpsilonMax,
    [property: Range(double.Epsilon, 1, MaximumIsExclusive = true)] double Delta,
    [property: JsonPropertyName("population"), Range(1, int.MaxValue)] int PopulationSize);

/// <summary>Whose presence differential privacy hides.</summary>
public enum PrivacyUnit
{
    None,
    Example,

    /// <summary>A whole centre's, and with it each of its examples'.</summary>
    Client,
}
