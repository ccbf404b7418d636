using FedActors.Network.Joining;

namespace FedActors.Node.Exit;

/// <summary>
/// Fetches the node's renewals and revocation lists. The requests carry only the digest of the node's public key or the
/// authority's own lists. They depend on no data, so the site's log has no entry for them.
/// </summary>
internal static class NodeRenewal
{
    /// <summary>Updates the kit if that is due, and then keeps it up to date until the node stops.</summary>
    public static async Task<KitRefresh> StartAsync(
        SiteKit kit, IReadOnlyList<string> seeds, SeedProxy? proxy, BackgroundWork background, ILogger log, TimeProvider time,
        CancellationToken stop)
    {
        void Report(string text, bool isWarning) =>
            log.Event(isWarning ? LogLevel.Warning : LogLevel.Information, isWarning ? "kit" : "kit-updated", text);
        var relay = new RelayClient(seeds, proxy, time);
        KitRenewal renewal = await BackgroundWork.OnOwnThread(() => KitRenewal.Start(kit, relay, Report, stop));
        background.Stopping.Register(renewal.Dispose);
        _ = background.Add(renewal.Ended);
        return renewal.RefreshAsync;
    }
}
