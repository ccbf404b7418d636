namespace FedActors.Core.Rounds;

/// <summary>
/// A site that trains only the later layers adds zeros to the earlier ones. A masked sum of those layers then comes from fewer
/// sites than the sum as a whole, and must still come from as many as the masks promise.
/// </summary>
internal static class LayerSums
{
    /// <summary>The number of layers of a site that trains all of them.</summary>
    public const int All = int.MaxValue;

    /// <summary>Whether some layer comes from too few sites, of which one does not permit its own sums.</summary>
    /// <param name="sites">The sites in the sum, each with the number of last layers that it has trained.</param>
    /// <param name="sitesMin">The fewest sites whose sum the masks allow to be unmasked.</param>
    public static bool ExposeSite(
        IReadOnlyList<(ClientId Client, int Layers)> sites, int sitesMin, Func<ClientId, Capabilities?> capabilitiesOf)
    {
        // The masks themselves refuse a sum of fewer sites.
        int shared = sites.Select(site => site.Layers).OrderDescending().Take(sitesMin).LastOrDefault();
        return sites.Any(site => site.Layers > shared && capabilitiesOf(site.Client) is not { PermitsOwnSums: true });
    }
}
