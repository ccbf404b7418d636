namespace FedActors.Core.Privacy;

/// <summary>How a population's budget stands.</summary>
/// <param name="Version">The ledger's last version; 0 where it is empty.</param>
/// <param name="Epsilon">What is spent, at the run's delta.</param>
/// <param name="EpsilonNext">What would be spent after one more round.</param>
public sealed record PrivacyStanding(long Version, double Epsilon, double EpsilonNext);

/// <summary>
/// One entry of the privacy ledger: noise is about to be drawn for a release. It is durable before the draw, so that a release whose end
/// nobody saw counts too; it is never taken back.
/// </summary>
/// <param name="Version">Its place in the population's ledger, counted from 1 without gaps.</param>
/// <param name="NoiseMultiplier">z: standard deviation over sensitivity.</param>
/// <param name="SamplingRate">q: with which probability a centre takes part, as it is accounted.</param>
public sealed record PrivacyDraw(
    string Population, long Version, string RunId, RoundNumber Round, int Attempt, Epoch Epoch, double NoiseMultiplier, double SamplingRate);
