using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Shared.Networks;

/// <summary>A network interface whose IP packets this process reads and writes.</summary>
internal sealed partial class TunDevice : IDisposable
{
    // From linux/if_tun.h: TUNSETIFF, the size of its request, the offset of the flags, and IFF_TUN | IFF_NO_PI.
    private const int SetInterface = 0x400454ca, RequestBytes = 40, FlagsAt = 16;
    private const short PlainPackets = 0x1001;

    private readonly NetworkNamespace _host;
    private readonly string _name;
    private readonly SafeFileHandle _device;

    public TunDevice(NetworkNamespace host, string name)
    {
        (_host, _name) = (host, name);

        // A thread stays in the namespace that it enters, so this takes one of its own.
        _device = Task.Factory.StartNew(Open, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            .Result;
    }

    /// <summary>Waits for the next packet. Returns a negative length once the device is gone.</summary>
    public int Read(Span<byte> packet) => (int)read(_device, packet, packet.Length);

    public void Write(ReadOnlySpan<byte> packet) => _ = write(_device, packet, packet.Length);

    /// <summary>Removes the interface, which ends a pending read.</summary>
    public void Remove() => _host.Configure($"ip link delete {_name}");

    public void Dispose() => _device.Dispose();

    private SafeFileHandle Open()
    {
        using SafeFileHandle space = File.OpenHandle($"/run/netns/{_host.Name}");
        Require(setns(space, 0));
        SafeFileHandle device = File.OpenHandle("/dev/net/tun", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        byte[] request = new byte[RequestBytes];
        Encoding.ASCII.GetBytes(_name).CopyTo(request, 0);
        BitConverter.GetBytes(PlainPackets).CopyTo(request, FlagsAt);
        Require(ioctl(device, SetInterface, request));
        return device;
    }

    private void Require(int result)
    {
        if (result != 0)
        {
            throw new IOException($"Cannot create {_name} in {_host.Name}: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int setns(SafeFileHandle space, int type);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int ioctl(SafeFileHandle device, nuint command, Span<byte> request);

    [LibraryImport("libc")]
    private static partial nint read(SafeFileHandle device, Span<byte> buffer, nint count);

    [LibraryImport("libc")]
    private static partial nint write(SafeFileHandle device, ReadOnlySpan<byte> buffer, nint count);
}
