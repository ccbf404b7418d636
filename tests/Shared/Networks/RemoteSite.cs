namespace Shared.Networks;

/// <summary>A host behind a gateway of its own, which translates addresses and has one line to the server.</summary>
internal sealed class RemoteSite : IDisposable
{
    public const string ServerAddress = "192.0.2.1";

    /// <summary>Reno fills queues as the usual CUBIC does, and every kernel has it.</summary>
    public const string HostSetup = "ip link set lo up; echo reno > /proc/sys/net/ipv4/tcp_congestion_control";

    private readonly NetworkNamespace _gateway = new();
    private readonly TunDevice[] _ends;
    private readonly Bottleneck[] _directions;
    private readonly string _prefix;
    private int _addresses;

    public RemoteSite(NetworkNamespace server, int number, LineQuality line)
    {
        _prefix = $"198.18.{number}";
        _ends = [new TunDevice(_gateway, "wan"), new TunDevice(server, $"site{number}")];
        server.Configure($"ip link set site{number} txqueuelen 10000 up; ip route add {_prefix}.0/24 dev site{number}");
        _gateway.Configure($$"""
            ip link add lan type veth peer name eth0 netns {{Host.Name}}
            ip address add 198.51.100.1/24 dev lan; ip link set lan up; ip link set wan txqueuelen 10000 up
            echo 1 > /proc/sys/net/ipv4/ip_forward
            nft 'table ip gateway {
              chain own { type filter hook input priority 0; policy drop; }
              chain out { type nat hook postrouting priority 100; oifname wan masquerade; }
            }'
            """);
        Host.Configure($"""
            {HostSetup}; ip address add 198.51.100.2/24 dev eth0; ip link set eth0 up
            ip route add {ServerAddress} via 198.51.100.1
            """);
        ChangeAddress();
        _directions = [new(_ends[0], _ends[1], line, 2 * number), new(_ends[1], _ends[0], line, (2 * number) + 1)];
    }

    public NetworkNamespace Host { get; } = new();

    /// <summary>Loses all packets for the given time, without notice to either end.</summary>
    public async Task CutAsync(TimeSpan duration)
    {
        Array.ForEach(_directions, direction => direction.IsCut = true);
        await Task.Delay(duration);
        Array.ForEach(_directions, direction => direction.IsCut = false);
    }

    /// <summary>Gives the gateway a new public address, which ends all connections without notice to the server.</summary>
    public void ChangeAddress() => _gateway.Configure($"""
        ip address flush dev wan; ip address add {_prefix}.{1 + (_addresses++ % 250)} dev wan
        ip route replace {ServerAddress} dev wan
        """);

    public void Dispose()
    {
        Array.ForEach(_ends, end => end.Remove());
        Array.ForEach(_directions, direction => direction.Join());
        Array.ForEach(_ends, end => end.Dispose());
        Host.Dispose();
        _gateway.Dispose();
    }
}
