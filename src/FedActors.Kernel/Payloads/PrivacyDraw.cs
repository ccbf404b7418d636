namespace FedActors.Core.Privacy;

/// <summary>The state of a population's privacy budget.</summary>
/// <param name="Version">The ledger's last version; 0 if it is empty.</param>
/// <param name="Epsilon">The epsilon spent so far, at the run's delta.</param>
/// <param name="EpsilonNext">The epsilon that would be spent after one more round.</param>
public sealed record PrivacyStanding(long Version, double Epsilon, double EpsilonNext);

/// <summary>
/// An entry of the privacy ledger, written before noise is drawn for a release. Because it is durable first, an interrupted
/// release is charged too. An entry is never revoked.
/// </summary>
/// <param name="Version">The entry's position in the population's ledger, starting at 1 without gaps.</param>
/// <param name="NoiseMultiplier">z: the noise's standard deviation divided by the sensitivity.</param>
/// <param name="SamplingRate">q: the probability that a site takes part, as used for accounting.</param>
public sealed record PrivacyDraw(
    string Population, long Version, string RunId, RoundNumber Round, int Attempt, Epoch Epoch, double NoiseMultiplier, double SamplingRate);
