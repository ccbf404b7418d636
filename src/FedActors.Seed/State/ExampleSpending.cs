using FedActors.Learning.Privacy;

namespace FedActors.Seed.State;

/// <summary>The example-level privacy budget that a site has spent on its aggregated updates.</summary>
internal sealed record PageSpending(string Site, int Updates, double Epsilon, double Delta);

/// <summary>
/// Computes <see cref="PageSpending"/> from the run's settings in the same way as a node's privacy ledger. The node's ledger
/// never leaves the site, and also includes tasks whose updates were not aggregated. Thread-safe.
/// </summary>
internal sealed class ExampleSpending(LocalTraining local, ExamplePrivacy privacy)
{
    // The maximum number of sites for which epsilon is computed; the computation takes milliseconds per site. The sites with
    // the largest value of steps x (sampling rate)^2 are chosen, because that value predicts epsilon.
    private const int AskedMax = 3;

    private readonly RdpAccountant _accountant = new();

    /// <summary>Returns the largest privacy spending of any site, or null if none is known.</summary>
    /// <remarks>
    /// Sites that hide their example count (they report 1) and regions (whose count spans several sites) are excluded.
    /// </remarks>
    public PageSpending? Most(IEnumerable<MemberRow> sites) => sites.Where(site => site is { Examples: > 1, Counted: > 0, Centres: null })
        .Select(site => (site.Name, Examples: site.Examples!.Value, Updates: site.Counted!.Value))
        .OrderByDescending(site => (double)site.Updates * local.StepsOn(site.Examples) * Math.Pow(local.SamplingRateOn(site.Examples), 2)).Take(AskedMax)
        .Select(site => new PageSpending(site.Name, site.Updates, _accountant.Epsilon(ExampleUse.Of(local, site.Examples, site.Updates), privacy.Delta), privacy.Delta))
        .Where(spent => double.IsFinite(spent.Epsilon)).MaxBy(spent => spent.Epsilon);
}
