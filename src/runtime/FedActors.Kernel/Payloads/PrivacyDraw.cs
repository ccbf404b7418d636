namespace FedActors.Core.Privacy;

/// <summary>The state of a population's privacy budget.</summary>
/// <param name="Version">The version of the latest ledger entry; 0 if the ledger is empty.</param>
/// <param name="Epsilon">The epsilon spent so far, evaluated at the run's delta.</param>
/// <param name="EpsilonNext">The total epsilon that would have been spent after one more round.</param>
internal sealed record PrivacyStanding(long Version, double Epsilon, double EpsilonNext);

/// <summary>
/// An entry in the privacy ledger. The entry is written before noise is drawn for a result, so the budget is charged even if
/// the round is interrupted. An entry is never revoked.
/// </summary>
/// <param name="Version">The entry's position in the population's ledger, starting at 1 without gaps.</param>
/// <param name="NoiseMultiplier">The noise multiplier z: the noise's standard deviation divided by the sensitivity.</param>
/// <param name="SamplingRate">
/// The sampling rate q used for privacy accounting: the probability that a site takes part in the round.
/// </param>
internal sealed record PrivacyDraw(
    string Population, long Version, string RunId, RoundNumber Round, int Attempt, Epoch Epoch, double NoiseMultiplier, double SamplingRate);
