using FedActors.Network.Joining;

namespace FedActors.Node.Exit;

/// <summary>
/// Fetches the node's renewals and revocation lists. The requests carry only the digest of the node's public key or the
/// authority's own lists. They depend on no data, so the site's log has no entry for them.
/// </summary>
internal static class NodeRenewal
{
    public static IDisposable Start(SiteKit kit, IReadOnlyList<string> seeds, SeedProxy? proxy, ILogger log, StopRequest stop) =>
        KitRenewal.Start(kit, new RelayClient(seeds, proxy, TimeProvider.System), (text, isWarning) =>
            log.Event(isWarning ? LogLevel.Warning : LogLevel.Information, isWarning ? "kit" : "kit-updated", text), stop.Token);
}
