using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Shared;

namespace FedActors.Cli.Tests.Deploy;

/// <summary>Listens on <c>NOTIFY_SOCKET</c>, as systemd does for a unit of <c>Type=notify</c>.</summary>
public sealed class ReadinessTests : IDisposable
{
    private readonly TestFederation _federation = new();
    private readonly Socket _manager = null!;
    private readonly int _port = FreePorts.Take();
    private Process? _process;

    public ReadinessTests()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "systemd runs only on Linux.");
        _manager = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified) { ReceiveTimeout = 120_000 };
        _manager.Bind(new UnixDomainSocketEndPoint(Path.Combine(_federation.Path, "notify")));
    }

    public void Dispose()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        _manager.Dispose();
        _federation.Dispose();
    }

    [Fact]
    public void A_seed_node_is_ready_when_it_listens_and_reports_that_it_stops()
    {
        Process seed = StartSeed();

        Assert.Equal("READY=1", Next());
        new TcpClient("127.0.0.1", _port).Dispose();
        seed.StandardInput.Close();
        Assert.Equal("STOPPING=1", Next());
    }

    [Fact]
    public void A_seed_node_whose_port_is_taken_is_never_ready()
    {
        using var other = new TcpListener(IPAddress.Loopback, _port);
        other.Start();
        RequireSilentFailure(StartSeed(), $"{_port}");
    }

    [Fact]
    public void A_seed_node_that_waits_for_its_store_is_not_ready()
    {
        Process seed = StartSeed("--store", $"postgres://fed@127.0.0.1:{FreePorts.Take()}/fed");
        while (!seed.StandardOutput.ReadLine()!.Contains(" serves ", StringComparison.Ordinal))
        {
            continue;
        }

        Assert.False(_manager.Poll(TimeSpan.FromSeconds(1), SelectMode.SelectRead));
    }

    [Fact]
    public void A_node_is_ready_while_its_seed_node_is_down()
    {
        StartNode(table: "age,died\n60,yes\n");
        Assert.Equal("READY=1", Next());
    }

    [Fact]
    public void A_node_without_its_table_is_never_ready() => RequireSilentFailure(StartNode(table: null), "patients.csv");

    private void RequireSilentFailure(Process process, string cause)
    {
        Assert.True(process.WaitForExit(TimeSpan.FromMinutes(2)));
        Assert.Contains(cause, process.StandardError.ReadToEnd(), StringComparison.Ordinal);
        Assert.Equal(0, _manager.Available);
    }

    private string Next()
    {
        var message = new byte[256];
        return Encoding.UTF8.GetString(message, 0, _manager.Receive(message));
    }

    private Process StartSeed(params string[] more) =>
        Start(["seed", "--kit", _federation.Seed(), "--listen", $"127.0.0.1:{_port}", .. more]);

    private Process StartNode(string? table)
    {
        string kit = _federation.Node("anna");
        File.AppendAllText(Path.Combine(kit, "node.conf"), "\ndata { source = csv, csv.file = \"patients.csv\" }\n");
        if (table is not null)
        {
            File.WriteAllText(Path.Combine(kit, "patients.csv"), table);
        }

        return Start(["node", "--kit", kit, "--seed", $"https://127.0.0.1:{_port}"]);
    }

    private Process Start(string[] arguments)
    {
        ProcessStartInfo start = CliProcess.StartInfo(_federation.Path, [.. arguments, "--with-parent"]);
        start.RedirectStandardInput = true;
        start.Environment["NOTIFY_SOCKET"] = Path.Combine(_federation.Path, "notify");
        return _process = Process.Start(start)!;
    }
}
