using Microsoft.Win32.SafeHandles;

namespace FedActors.Learning.Sandbox;

/// <summary>Unix stream sockets that can pass descriptors, which .NET's sockets cannot.</summary>
internal static unsafe class UnixSocket
{
    private const int SocketLevel = 1, Rights = 1, HeaderInts = 4, FilesMax = 2;

    public static SafeFileHandle Create(int flags = 0) =>
        Linux.Own(Linux.Require("socket", Linux.UnixFamily, Linux.StreamSocket | Linux.CloseOnExec | flags));

    public static long Connect(SafeFileHandle socket, string path) => Address("connect", socket, path);

    public static void Listen(SafeFileHandle socket, string path)
    {
        Linux.Check(Address("bind", socket, path), path);
        Linux.Require("listen", socket.Number(), 1);
    }

    /// <summary>Waits until a descriptor is readable or closed. Returns poll's events, or 0 after the timeout.</summary>
    public static int Wait(SafeFileHandle file, int milliseconds)
    {
        int* entry = stackalloc int[] { file.Number(), 1 };
        long* timeout = stackalloc long[] { milliseconds / 1000, milliseconds % 1000 * 1_000_000L };
        Linux.Require("ppoll", (long)entry, 1, (long)timeout);
        return entry[1] >> 16;
    }

    public static void Send(SafeFileHandle socket, byte[] data, params ReadOnlySpan<int> files)
    {
        const int NoSignal = 0x4000;
        int[] control = [sizeof(int) * (HeaderInts + files.Length), 0, SocketLevel, Rights, .. files];
        Transfer("sendmsg", socket, data, control, NoSignal);
    }

    /// <summary>Receives one message. Both arrays are empty if the other side has closed the socket.</summary>
    public static (byte[] Data, int[] Files) Receive(SafeFileHandle socket)
    {
        const int CloseOnExec = 0x40000000;
        (byte[] data, int[] control) = (new byte[1 << 15], new int[HeaderInts + FilesMax]);
        int length = Transfer("recvmsg", socket, data, control, CloseOnExec);
        return (data[..length], control[HeaderInts..Math.Max(HeaderInts, control[0] / sizeof(int))]);
    }

    private static long Address(string call, SafeFileHandle socket, string path)
    {
        byte[] address = [Linux.UnixFamily, 0, .. Linux.Text(path)];
        return Linux.At(call, socket.Number(), address, address.Length);
    }

    private static int Transfer(string call, SafeFileHandle socket, byte[] data, int[] control, int flags)
    {
        fixed (void* bytes = data, files = control)
        {
            // A struct iovec and a struct msghdr.
            long* piece = stackalloc long[] { (long)bytes, data.Length };
            long* message = stackalloc long[] { 0, 0, (long)piece, 1, (long)files, sizeof(int) * control.Length, 0 };
            return (int)Linux.Require(call, socket.Number(), (long)message, flags);
        }
    }
}
