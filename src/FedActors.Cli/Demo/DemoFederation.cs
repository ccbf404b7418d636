using System.Net;
using System.Net.Sockets;

namespace FedActors.Cli.Demo;

/// <summary>The demo's certificate authority, kits and run files, in a temporary directory that is deleted on disposal.</summary>
internal sealed class DemoFederation : IDisposable
{
    public const string FirstRun = "demo", SecondRun = "beside";

    /// <summary>Five sites of different sizes with non-IID data.</summary>
    private static readonly string s_run = $$"""
        name = {{FirstRun}}
        description = "One seed node and five unequal nodes, as processes on this machine."
        seed = 8
        run { rounds = 100000, cohort = 5, uploads-min = 2, members-min = 4, deadline = 10 s }
        clients.heartbeat = 1 s
        model { kind = mlp, hidden = [50] }
        training { epochs = 1, batch-size = 10, learning-rate = 0.01, weight-decay = 0.005 }
        data { source = synthetic, centres = 5, synthetic { alpha = 0.3, beta = 0.3, examples-max = 4000 } }
        threads = 1
        """;

    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-demo-").FullName;
    private readonly CertificateAuthority _authority;
    private readonly string _run;

    public DemoFederation()
    {
        _run = Path.Combine(_directory, "run.conf");
        File.WriteAllText(_run, s_run);
        _authority = CertificateAuthority.Init(Path.Combine(_directory, "ca"), "demo", TimeSpan.FromDays(2));
        Address = $"https://localhost:{FreePort()}";
        SeedKit = Issue(new IssueOrder { Role = PeerRole.Seed, Name = "seed-1", Hosts = ["localhost", "127.0.0.1"] });
        OperatorKit = Issue(new IssueOrder { Role = PeerRole.Operator, Name = "olga" });
    }

    /// <summary>
    /// The settings of the second run: the same sites and model as in the first run, but FedProx instead of FedAvg.
    /// </summary>
    public static string SecondSettings { get; } = $"""
        {s_run}
        name = {SecondRun}
        description = "FedProx on the same sites, beside the first run."
        strategy.name = fedprox
        training.batch-size = 50
        training.learning-rate = 0.05
        """;

    public string Address { get; }

    public string SeedKit { get; }

    public string OperatorKit { get; }

    public string NodeKit(string name, int number) => Issue(new IssueOrder { Role = PeerRole.Node, Name = name, Number = number });

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    private string Issue(IssueOrder order)
    {
        string kit = Path.Combine(_directory, "kits", order.Name);
        KitDirectory.Create(kit, _authority.Issue(order), new KitSettings { Seeds = [Address], RunFile = order.Role == PeerRole.Operator ? null : _run, CopiesRun = true });
        return kit;
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
