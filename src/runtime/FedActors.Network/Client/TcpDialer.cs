using System.Net;
using System.Net.Sockets;

namespace FedActors.Network.Client;

/// <summary>
/// Connects to a host with several addresses using Happy Eyeballs (RFC 8305): attempts are staggered, and the first to succeed
/// wins. A dead address therefore costs 250 ms instead of the whole timeout.
/// </summary>
internal static class TcpDialer
{
    private static readonly TimeSpan Stagger = TimeSpan.FromMilliseconds(250);

    // The system repeats a lost SYN ever more rarely, so only a fresh attempt notices a repaired line quickly.
    private static readonly TimeSpan Again = TimeSpan.FromSeconds(2);

    /// <summary>Opens a TCP connection. Only the token limits the time.</summary>
    /// <exception cref="SocketException">All addresses failed.</exception>
    public static async Task<Socket> ConnectAsync(IPAddress[] addresses, int port, CancellationToken cancellation)
    {
        addresses = Interleaved(addresses);
        using var others = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        List<Task<Socket>> tries = [];
        Socket? connected = null;
        try
        {
            while (connected is null)
            {
                tries.Add(TryAsync(addresses[tries.Count % addresses.Length], port, others.Token));
                connected = await FirstOf(tries, Task.Delay(tries.Count % addresses.Length == 0 ? Again : Stagger, others.Token));
                if (connected is null)
                {
                    cancellation.ThrowIfCancellationRequested();
                    if (tries.Count >= addresses.Length && tries.TakeLast(addresses.Length).All(each => each.IsFaulted))
                    {
                        // A refusal says more than a missing route in the other address family.
                        await (tries.Find(each => each.Exception?.InnerException
                            is SocketException { SocketErrorCode: SocketError.ConnectionRefused }) ?? tries[^1]);
                    }
                }
            }

            return connected;
        }
        finally
        {
            await others.CancelAsync();
            _ = Task.WhenAll(tries.Select(async attempt => await CloseAsync(attempt, connected)));
        }
    }

    /// <summary>Returns the first established connection, or null once all attempts have failed or the next is due.</summary>
    private static async Task<Socket?> FirstOf(List<Task<Socket>> tries, Task due)
    {
        while (true)
        {
            List<Task<Socket>> open = tries.FindAll(attempt => !attempt.IsCompleted);
            if (tries.Find(attempt => attempt.IsCompletedSuccessfully) is { } success)
            {
                return await success;
            }

            if (open.Count == 0 || await Task.WhenAny([.. open, due]) == due)
            {
                return null;
            }
        }
    }

    private static async Task<Socket> TryAsync(IPAddress address, int port, CancellationToken cancellation)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(address, port, cancellation);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static async Task CloseAsync(Task<Socket> attempt, Socket? kept)
    {
        await ((Task)attempt).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (attempt.IsCompletedSuccessfully && !ReferenceEquals(await attempt, kept))
        {
            (await attempt).Dispose();
        }
    }

    /// <summary>
    /// Orders the addresses so that address families alternate, starting with the family of the first address, which the system
    /// prefers.
    /// </summary>
    private static IPAddress[] Interleaved(IPAddress[] addresses)
    {
        if (addresses.Length < 2)
        {
            return addresses;
        }

        IPAddress[] same = [.. addresses.Where(address => address.AddressFamily == addresses[0].AddressFamily)];
        IPAddress[] other = [.. addresses.Where(address => address.AddressFamily != addresses[0].AddressFamily)];
        return [.. Enumerable.Range(0, Math.Max(same.Length, other.Length)).SelectMany(i => (IPAddress[])[.. same.Skip(i).Take(1), .. other.Skip(i).Take(1)])];
    }
}
