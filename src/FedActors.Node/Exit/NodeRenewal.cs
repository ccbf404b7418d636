using FedActors.Network.Joining;

namespace FedActors.Node.Exit;

/// <summary>
/// Fetches the node's renewals and revocation lists. The requests carry only the digest of the node's public key or the
/// authority's own lists. They depend on no data, so the site's log has no entry for them.
/// </summary>
internal sealed class NodeRenewal(SiteKit kit, IReadOnlyList<string> seeds, SeedProxy? proxy, ILogger log, StopRequest stop)
    : IDisposable
{
    private readonly KitRenewal _renewal = KitRenewal.Start(
        kit, new RelayClient(seeds, proxy, TimeProvider.System), (text, isWarning) =>
            log.Event(isWarning ? LogLevel.Warning : LogLevel.Information, isWarning ? "kit" : "kit-updated", text), stop.Token);

    /// <summary>Fetches the newest revocation lists now, instead of within a minute.</summary>
    public void Refresh(CancellationToken cancellation) => _renewal.RefreshAsync(cancellation).GetAwaiter().GetResult();

    public void Dispose() => _renewal.Dispose();
}
