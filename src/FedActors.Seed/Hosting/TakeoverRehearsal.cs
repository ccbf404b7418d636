using FedActors.Actors;

namespace FedActors.Seed.Hosting;

/// <summary>
/// Leads, stops and resumes a tiny run in a temporary federation that has a separate certificate authority, store and nodes on
/// a loopback port. This loads and JIT-compiles the failover code in advance; compiling it during a failover would take longer
/// than the failover itself. The real federation is not involved.
/// </summary>
/// <param name="read">Reads a configuration file as the program does.</param>
/// <param name="run">Runs a seed node as the program does, so that the module's code is compiled too.</param>
internal sealed class TakeoverRehearsal(Func<string, SeedOptions> read, Func<SeedNodeSetup, Task<HostExit>> run)
{
    private const string Name = "rehearsal";
    private const int Nodes = 2, Examples = 10;

    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(20), EndMax = TimeSpan.FromSeconds(1);

    private static bool _hasBegun;

    /// <param name="state">The seed node's state directory, which holds the rehearsal's temporary files.</param>
    public async Task RunAsync(string state, CancellationToken stopping)
    {
        // A process compiles its code once, however many seed nodes it hosts.
        if (Interlocked.Exchange(ref _hasBegun, true))
        {
            return;
        }

        string directory = Path.Combine(state, Name);
        Delete(directory);
        try
        {
            var authority = CertificateAuthority.Init(Path.Combine(directory, "ca"), Name, CertificateAuthority.DefaultRootLifetime);
            SiteKit[] kits = [.. authority.Issue(
            [
                new IssueOrder { Role = PeerRole.Seed, Name = "seed", Hosts = ["127.0.0.1"] },
                .. Enumerable.Range(0, Nodes).Select(node => new IssueOrder { Role = PeerRole.Node, Name = $"node-{node}" }),
            ]).Select(kit => Unpack(kit, directory))];

            // The second leader resumes from the journal, as after a failover. Few rounds are used, so that the JIT compiler
            // does not start tiered recompilation.
            await LeadAsync(directory, kits[1..], rounds: 2, stopping);
            await LeadAsync(directory, kits[1..], rounds: 3, stopping);
        }
        finally
        {
            Delete(directory);
        }
    }

    private static SiteKit Unpack(IssuedKit kit, string directory)
    {
        string place = Path.Combine(directory, kit.Entry.Name);
        KitDirectory.Create(place, kit, new KitSettings());
        return SiteKit.Load(place);
    }

    private async Task LeadAsync(string directory, SiteKit[] nodes, int rounds, CancellationToken stopping)
    {
        stopping.ThrowIfCancellationRequested();
        string file = Path.Combine(directory, "seed.conf");
        File.WriteAllText(file, $$"""
            name = {{Name}}, threads = 1, run { rounds = {{rounds}}, cohort = {{Nodes}}, members-min = {{Nodes}} }
            data { source = none, centres = {{Nodes}} }, model { kind = none, parameters = 64 }
            seed-node { kit = seed, listen = "127.0.0.1:0", store = "sqlite:store", state = state }
            """);
        SeedOptions options = read(file) with { IsRehearsal = true };
        using var stop = new StopRequest();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        using CancellationTokenRegistration overdue = limit.Token.Register(() => stop.Ask("the rehearsal timed "
            + "out", HostExit.Failed));
        limit.CancelAfter(TimeMax);
        var clients = new List<Client>();
        using var log = new HostLog(entry =>
        {
            if (entry.Name == "serving")
            {
                string address = (string)entry.Fields.First(field => field.Key == "address").Value!;
                clients.AddRange(nodes.Select(kit => new Client(kit, address, options.Federation.Clients)));
            }
            else if (entry.Name == "run-ended")
            {
                stop.Ask(entry.Text, entry.Level == LogLevel.Error ? HostExit.Failed : HostExit.Done);
            }
        });
        try
        {
            if (await run(new SeedNodeSetup(options, log, stop)) != HostExit.Done)
            {
                stopping.ThrowIfCancellationRequested();
                throw new InvalidOperationException((await stop.Requested).Reason);
            }
        }
        finally
        {
            await Task.WhenAll(clients.Select(client => client.EndAsync()));
        }
    }

    private static void Delete(string directory)
    {
        if (Directory.Exists(directory))
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    /// <summary>A node that sends random updates.</summary>
    private sealed class Client
    {
        private readonly WorkPool _work = new(1);
        private readonly TrainingPool _training = new(_ => new LocalCentre(new SyntheticTrainer(Examples)), threads: 1, waitingMax: 4);
        private readonly PeerTransport _transport;
        private readonly NodeLink _link;
        private readonly RunInbox<ClientInput> _client;

        public Client(SiteKit kit, string seed, ClientOptions options)
        {
            _transport = new PeerTransport(new SiteCredentials(kit));
            _link = new NodeLink(new NodeLinkOptions { Seeds = [seed], Software = HostSoftware.Name }, _transport, _ => { });
            ClientMachine machine = new SiteSecurity { Trust = CertificateTrust.Of(kit, TimeProvider.System, out _) }
                .CreateClient(kit.Identity.Client!.Value, Examples, options);
            var limits = new ActorLimits(_work, mailboxMax: 64, _ => { });
            _client = new ActorTree().StartClient(Name, new ClientExecutor(machine, _link, _training, _ => { }), limits);
            _client.Tell(new ClientInput.Start());
            _link.Start(_client);
        }

        public async Task EndAsync()
        {
            await _link.DisposeAsync();
            await _client.StopAsync(EndMax);
            _transport.Dispose();
            _training.Dispose();
            _work.Dispose();
        }
    }
}
