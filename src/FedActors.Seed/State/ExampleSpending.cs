using FedActors.Learning.Privacy;

namespace FedActors.Seed.State;

/// <summary>What the counted updates of a site have revealed of each of its examples.</summary>
internal sealed record PageSpending(string Site, int Updates, double Epsilon, double Delta);

/// <summary>
/// Works out <see cref="PageSpending"/> from the run's settings, as a node's own account does. That account stays at the site, and also has tasks that did not count.
/// Safe for many threads.
/// </summary>
internal sealed class ExampleSpending(LocalTraining local, ExamplePrivacy privacy)
{
    // The accountant takes milliseconds for a site: of many it is asked for those with the greatest steps x sampling rate squared, which epsilon follows.
    private const int AskedMax = 3;

    private readonly RdpAccountant _accountant = new();

    /// <summary>That of the site which has spent most; null where none is known.</summary>
    /// <remarks>A site that hides how many examples it has announces one, and a region's are those of several sites: both are left out.</remarks>
    public PageSpending? Most(IEnumerable<MemberRow> sites) => sites.Where(site => site is { Examples: > 1, Counted: > 0, Centres: null })
        .Select(site => (site.Name, Examples: site.Examples!.Value, Updates: site.Counted!.Value))
        .OrderByDescending(site => (double)site.Updates * local.StepsOn(site.Examples) * Math.Pow(local.SamplingRateOn(site.Examples), 2)).Take(AskedMax)
        .Select(site => new PageSpending(site.Name, site.Updates, _accountant.Epsilon(ExampleUse.Of(local, site.Examples, site.Updates), privacy.Delta), privacy.Delta))
        .Where(spent => double.IsFinite(spent.Epsilon)).MaxBy(spent => spent.Epsilon);
}
