namespace FedActors.Network.Server;

/// <summary>
/// Notes in the store which process of a site has connected, a few at a time however many arrive at once. A process that was noted before
/// costs nothing: after a break in the network all nodes come back together.
/// </summary>
/// <remarks>
/// The lives of one site are numbered in the order of its dials. A node begins a new life with each run, and may have given up a dial of the life before:
/// numbered last, that dial would count as a newer process and end the node.
/// </remarks>
internal sealed class ConnectionRecorder(ISiteRegistry sites, ServerLimits limits)
{
    private readonly SemaphoreSlim _open = new(limits.RegistrationsMax);
    private readonly ConcurrentDictionary<ClientId, Site> _sites = new();

    /// <summary>Which life of the site that process is; null where a later dial of the site has been noted already.</summary>
    /// <param name="dial">The connection's <see cref="NodeSession.Dial"/>.</param>
    /// <param name="lastDials">The latest dial of each site in that lane. Dials of different lanes do not replace each other.</param>
    /// <exception cref="Core.MalformedInputException">The number belongs to another site, or the site has another number.</exception>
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
            return await Task.Run(() => sites.Register(name, boot), cancellation);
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
