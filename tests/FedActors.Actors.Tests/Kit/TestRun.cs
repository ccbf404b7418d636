using System.Collections.Concurrent;
using FedActors.Core.Selection;
using FedActors.Core.Strategies;
using FedActors.Core.Vectors;
using FedActors.Federation.InProcess;

namespace FedActors.Actors.Tests.Kit;

/// <summary>A FedAvg run on a model with one parameter, initially 0. The journal outlives the run's aggregators.</summary>
internal sealed class TestRun(RunOptions options, TestKitBase kit) : IClientLinks, IDisposable
{
    private readonly MemoryJournal _journal = new();
    private readonly ConcurrentDictionary<ClientId, TestClient> _clients = new();
    private readonly WallClock _clock = new(TimeProvider.System);
    private readonly WorkPool _work = new(1);
    private volatile bool _hasEnded;

    public string Name => options.RunId;

    public bool HasEnded => _hasEnded;

    public RunMailbox<RunInput> Aggregator { get; private set; } = null!;

    public MemoryModelStore Models { get; } = new();

    public UpdateStore Updates { get; } = new();

    public IReadOnlyList<RoundRecord> Records => _journal.Read(Name);

    /// <summary>Receives the cause if the run's aggregator or a client fails.</summary>
    public TestProbe Failures { get; } = kit.CreateTestProbe();

    /// <summary>The exception to throw when the aggregator next sends a message to a client.</summary>
    public Exception? Breaks { get; set; }

    /// <summary>Starts an aggregator on the seed node and reconnects the clients.</summary>
    public void LeadOn(TestSeed seed)
    {
        var ports = new AggregatorPorts
        {
            Lead = () => _journal.TakeLease(Name),
            Journal = _journal,
            Models = Models,
            UpdateStore = Updates,
            Links = this,
            Strategy = new FedAvg(),
            InitialModel = () => new ModelVector(ModelShape.Flat(1)),
            Clock = _clock.Now,
            Ended = end => _hasEnded = end.Reason != RunEndReason.SteppedDown,
        };
        var machine = new RunMachine(options, new FedAvg(), new UniformSampler(), default);
        Aggregator = seed.Member.Tree.StartAggregator(Name, machine, options, ports, Limits());
        foreach (TestClient client in _clients.Values)
        {
            client.Mailbox.Tell(new ClientInput.Connected());
        }
    }

    /// <summary>Stops the aggregator as if its seed node had lost the lease.</summary>
    public void StepDown()
    {
        Aggregator.Tell(new RunInput.StepDown("another seed leads"));
        Assert.True(Aggregator.StopAsync(TimeSpan.FromMinutes(1)).Result);
    }

    /// <summary>Starts the node's client, which sends its first heartbeat to the aggregator.</summary>
    public TestClient Join(TestNode node)
    {
        TestClient client = _clients[node.Number] = new TestClient(this, node, kit.CreateTestProbe(), Limits());
        client.Mailbox.Tell(new ClientInput.Start());
        return client;
    }

    public string NameOf(ClientId client) => _clients[client].Node.Name;

    public void Send(ClientId client, Incarnation incarnation, ClientMessage message) =>
        _clients[client].Mailbox.Tell(Breaks is { } failure ? throw failure : new ClientInput.FromAggregator(message));

    public void SendToAll(ClientMessage message) => _clients.Keys.ToList().ForEach(client => Send(client, default, message));

    public void Dispose()
    {
        _ = Aggregator.StopAsync(TimeSpan.Zero);
        _clients.Values.ToList().ForEach(client => client.Mailbox.StopAsync(TimeSpan.Zero));
        _work.Dispose();
    }

    private ActorLimits Limits() => new(_work, mailboxMax: 1000, cause => Failures.Ref.Tell(cause));
}
