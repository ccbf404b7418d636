namespace FedActors.Network.Client;

/// <summary>
/// Tells a dead connection from a slow or interrupted link, by sending requests on new connections. Such a request takes several
/// of the link's present round trips, queue and proxies included. An answer that overtakes a ping therefore shows that
/// reconnecting would help.
/// </summary>
/// <param name="seed">The seed node at the other end of the watched connection.</param>
/// <param name="route">Knows the other seed nodes.</param>
internal sealed class SilenceProbe(PeerTransport transport, Uri seed, SeedRoute route)
{
    /// <summary>Called with true when the silence is worth reporting, and with false if it ends afterwards.</summary>
    public Action<bool>? Report { get; init; }

    /// <summary>Changes whenever a transfer from or to the seed node advances.</summary>
    public int Progress => transport.ProgressOf(seed).Count;

    /// <summary>Asks the seed node itself, or all the others.</summary>
    /// <param name="answered">Called for each answer, whatever its status.</param>
    public void Ask(bool others, Action answered, CancellationToken cancellation)
    {
        foreach (Uri asked in others ? route.Seeds.Where(known => known != seed) : [seed])
        {
            _ = Task.Run(() => AskAsync(asked, answered, cancellation), cancellation);
        }
    }

    /// <summary>Whatever has ended the watched connection, such as a new address, has probably ended the idle ones too.</summary>
    public void GiveUp() => transport.ForgetConnections(seed);

    private async Task AskAsync(Uri asked, Action answered, CancellationToken cancellation)
    {
        using SeedPool pool = transport.SeparatePool(asked);
        using var request = new HttpRequestMessage(HttpMethod.Get, asked.At(AdminPaths.Health));
        request.Headers.Add(WirePaths.SessionSilent, "1");
        try
        {
            using HttpResponseMessage response = await pool.SendAsync(request, isBulk: false, cancellation);
            answered();
        }
        catch (Exception error) when (DialFailure.IsExpected(error))
        {
            // A new connection does no better than the silent one.
        }
    }
}
