namespace FedActors.Network.Server;

/// <summary>
/// Registers the incarnation of each connecting node in the store, with limited concurrency. A process that is already
/// registered needs no store access, which matters when all nodes reconnect after a network outage.
/// </summary>
/// <remarks>
/// A site's incarnations are numbered in the order in which they are registered. A node starts a new incarnation with each run,
/// and may have abandoned a connection from the previous incarnation. If the abandoned connection were registered last, it
/// would count as a newer process and stop the node.
/// </remarks>
internal sealed class ConnectionRecorder(ISiteRegistry sites, SitePresence presence, ServerLimits limits)
{
    private readonly SemaphoreSlim _open = new(limits.RegistrationsMax);
    private readonly ConcurrentDictionary<ClientId, Site> _sites = new();

    /// <summary>Returns the process's incarnation, or null if a later connection of the site is already registered.</summary>
    /// <param name="dial">The connection's <see cref="NodeSession.Dial"/>.</param>
    /// <param name="lastDials">
    /// Each site's latest connection number for this run queue or concurrent run. Connections for different runs do not replace
    /// each other.
    /// </param>
    /// <exception cref="Core.MalformedInputException">
    /// The client number belongs to another site, or the site is registered with a different number.
    /// </exception>
    public async Task<Incarnation?> Register(
        PeerIdentity peer, Guid boot, long dial, ConcurrentDictionary<ClientId, long> lastDials, CancellationToken cancellation)
    {
        var name = new SiteName(peer.Name, peer.Client!.Value);
        Site site = _sites.GetOrAdd(name.Client, _ => new Site());
        await site.Turn.WaitAsync(cancellation);
        try
        {
            if (lastDials.GetValueOrDefault(name.Client) > dial)
            {
                return null;
            }

            Incarnation incarnation = site.Last is { } last && last.Boot == boot ? last.Incarnation : await Store(name, boot, cancellation);
            (site.Last, lastDials[name.Client]) = ((boot, incarnation), dial);
            return incarnation;
        }
        finally
        {
            site.Turn.Release();
        }
    }

    private async Task<Incarnation> Store(SiteName name, Guid boot, CancellationToken cancellation)
    {
        await _open.WaitAsync(cancellation);
        try
        {
            return await Task.Run(() => sites.Register(name, boot, presence.FirstSeen(name.Name)), cancellation);
        }
        finally
        {
            _open.Release();
        }
    }

    private sealed class Site
    {
        public SemaphoreSlim Turn { get; } = new(1);

        public (Guid Boot, Incarnation Incarnation)? Last { get; set; }
    }
}
