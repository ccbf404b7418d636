using System.Net;
using System.Net.Sockets;

namespace Shared;

/// <summary>
/// Finds free ports below the ephemeral range. An ephemeral port could be taken by an outgoing connection, which might even
/// connect to itself.
/// </summary>
internal static class FreePorts
{
    private const int First = 20_000, Last = 32_000;

    /// <summary>Returns one free port.</summary>
    public static int Take() => Take(1)[0];

    /// <summary>Returns the given number of distinct free ports.</summary>
    public static int[] Take(int count)
    {
        var ports = new HashSet<int>();
        while (ports.Count < count)
        {
            int port = Random.Shared.Next(First, Last);
            try
            {
                using var listener = new TcpListener(IPAddress.Loopback, port);
                listener.Start();
                ports.Add(port);
            }
            catch (SocketException)
            {
                // The port is in use, so try another.
                ports.Remove(port);
            }
        }

        return [.. ports];
    }
}
