namespace FedActors.Core.Metrics;

/// <summary>A warning that a run's sites do not all train with the same code, or with the code that the run names.</summary>
/// <param name="Finding">Which sites have which code, as a sentence without a full stop.</param>
/// <param name="Fix">What to do if that is not intended, as a clause.</param>
internal sealed record CodeWarning(string Finding, string Fix)
{
    public override string ToString() => $"{Finding}. If that is not intended, {Fix}.";
}
