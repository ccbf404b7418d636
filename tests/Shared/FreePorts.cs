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

    // A port looks free until its seed node listens, and again while a test restarts that node.
    private static readonly TimeSpan Reserved = TimeSpan.FromMinutes(10);

    private static readonly string Reservations =
        Directory.CreateDirectory(Path.Combine(Path.GetTempPath(), $"fedactors-ports-{Environment.UserName}")).FullName;

    /// <summary>Returns one free port.</summary>
    public static int Take() => Take(1)[0];

    /// <summary>Returns the given number of distinct free ports.</summary>
    public static int[] Take(int count)
    {
        var ports = new HashSet<int>();
        while (ports.Count < count)
        {
            int port = Random.Shared.Next(First, Last);
            if (!TryReserve(port))
            {
                continue;
            }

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

    /// <summary>Keeps all test processes from handing out the port again.</summary>
    private static bool TryReserve(int port)
    {
        string file = Path.Combine(Reservations, $"{port}");
        if (File.Exists(file) && TimeProvider.System.GetUtcNow() - File.GetLastWriteTimeUtc(file) < Reserved)
        {
            return false;
        }

        File.WriteAllBytes(file, [0]);
        return true;
    }
}
