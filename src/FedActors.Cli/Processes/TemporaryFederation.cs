using System.Net;
using System.Net.Sockets;

namespace FedActors.Cli.Processes;

/// <summary>The kits of <c>demo</c> and <c>simulate --live</c>, on a free or stated port. Disposal deletes them.</summary>
internal sealed class TemporaryFederation : IDisposable
{
    private readonly Socket _reservation = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    /// <param name="logs">The directory for the processes' logs.</param>
    /// <param name="run">The text of the run file that the seed node and all nodes include.</param>
    /// <param name="statedPort">The seed node's port; null for any free port.</param>
    public TemporaryFederation(string name, string logs, string run, IReadOnlyList<string> sites, int? statedPort = null)
    {
        int port = ReservePort(statedPort ?? 0);
        Local = new LocalFederation(Directory.CreateTempSubdirectory($"fedactors-{name}-").FullName) { Logs = logs };

        // A forced exit skips Dispose, but must not leave private keys behind.
        AppDomain.CurrentDomain.ProcessExit += OnExit;
        File.WriteAllText(Local.RunFile, run);
        Address = LocalFederation.AddressOf(port);
        CertificateAuthority authority =
            CertificateAuthority.Init(Local.Authority, name, CertificateAuthority.DefaultRootLifetime);
        void Issue(IssueOrder order, KitSettings settings) =>
            KitDirectory.Create(Local.KitOf(order.Name), authority.Issue(order), settings);
        Issue(
            new IssueOrder { Role = PeerRole.Seed, Name = LocalFederation.SeedName, Hosts = ["127.0.0.1", "localhost"] },
            new KitSettings { RunFile = Local.RunFile, Listen = $"127.0.0.1:{port}", Advertise = Address });
        Issue(new IssueOrder { Role = PeerRole.Operator, Name = LocalFederation.OperatorName },
            new KitSettings { Seeds = [Address] });
        foreach ((int number, string site) in sites.Index())
        {
            Issue(new IssueOrder { Role = PeerRole.Node, Name = site, Number = number },
                new KitSettings { Seeds = [Address], RunFile = Local.RunFile });
        }
    }

    public LocalFederation Local { get; }

    public string Address { get; }

    /// <summary>Returns the line that includes a file of settings.</summary>
    public static string Include(string path) => $"include required({HoconText.Quoted(Path.GetFullPath(path))})\n";

    /// <summary>Gives a node another node's data and policy. It keeps its own identity, addresses and state.</summary>
    public void Imitate(string site, string nodeFile)
    {
        File.WriteAllText(Local.NodeFileOf(site), Include(nodeFile)
            + $$"""node { kit = ".", seeds = ["{{Address}}"], state = "state", proxy = null, probes = null }""");
        Local.ShareColumns(site, Path.Combine(Path.GetDirectoryName(nodeFile)!, KitColumns.FileName));
    }

    public void Dispose()
    {
        AppDomain.CurrentDomain.ProcessExit -= OnExit;
        _reservation.Dispose();
        Directory.Delete(Local.Root, recursive: true);
    }

    private void OnExit(object? sender, EventArgs none)
    {
        try
        {
            Dispose();
        }
        catch (IOException error)
        {
            Console.Error.WriteLine($"fedactors: {Local.Root} could not be deleted: {error.Message}");
        }
    }

    /// <summary>
    /// Linux gives a bound port to no other program that asks for a free one, but still lets the seed node listen on it. The
    /// port therefore stays available while the seed node starts or is down.
    /// </summary>
    private int ReservePort(int wanted)
    {
        try
        {
            _reservation.Bind(new IPEndPoint(IPAddress.Loopback, wanted));
        }
        catch (SocketException error)
        {
            _reservation.Dispose();
            throw new MalformedInputException($"port {wanted}",
                $"the seed node cannot listen on this port ({error.Message}). Choose another, or omit --port for a free one.");
        }

        int port = ((IPEndPoint)_reservation.LocalEndPoint!).Port;
        if (!OperatingSystem.IsLinux())
        {
            _reservation.Dispose();
        }

        return port;
    }
}
