using System.Net;
using System.Net.Sockets;

namespace FedActors.Network.Client;

/// <summary>
/// Looks up host names, and remembers the last answers. Concurrent callers share one look-up, because .NET would queue
/// theirs, and so multiply the delay of a slow name server. Thread-safe.
/// </summary>
internal sealed class HostNames(Func<string, CancellationToken, Task<IPAddress[]>> resolve)
{
    private readonly Dictionary<string, Task<IPAddress[]>> _lookUps = [];
    private readonly ConcurrentDictionary<string, IPAddress[]> _last = new();

    public static HostNames OfSystem { get; } = new(Dns.GetHostAddressesAsync);

    public IPAddress[]? Last(string host) => _last.GetValueOrDefault(host);

    /// <summary>Asks again for each connection, so that a seed node can move. An unknown name has no addresses.</summary>
    public Task<IPAddress[]> LookUpAsync(string host)
    {
        lock (_lookUps)
        {
            return IPAddress.TryParse(host, out IPAddress? literal) ? Task.FromResult<IPAddress[]>([literal])
                : _lookUps.GetValueOrDefault(host) is { IsCompleted: false } running ? running : _lookUps[host] = AskAsync(host);
        }
    }

    private async Task<IPAddress[]> AskAsync(string host)
    {
        try
        {
            return _last[host] = await resolve(host, CancellationToken.None);
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.TryAgain)
        {
            // No name server answered, which says nothing about the name.
            return Last(host) ?? [];
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            return _last[host] = [];
        }
    }
}
