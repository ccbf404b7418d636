namespace FedActors.Runs.Local;

/// <summary>Finds the sites that a scenario has removed for good. Such a site trains no model of its own after the run.</summary>
internal static class DeadSites
{
    public static bool Contains(IEnumerable<FleetSite> fleet, string site, TimeSpan now) => fleet
        .Where(each => each.Name.Equals(site, StringComparison.OrdinalIgnoreCase))
        .Any(each => each.Machine.Outages.Any(outage => outage.Until is null && outage.Contains(now)));
}
