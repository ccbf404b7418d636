using System.Collections.Concurrent;
using FedActors.Core.Selection;
using FedActors.Core.Strategies;
using FedActors.Core.Vectors;
using FedActors.Federation.InProcess;

namespace FedActors.Actors.Tests.Kit;

/// <summary>A FedAvg run on a model with one parameter, initially 0. The journal outlives the run's aggregators.</summary>
internal sealed class TestRun(RunOptions options, TestKitBase kit, TimeProvider time) : IClientLinks, IDisposable
{
    private readonly MemoryJournal _journal = new();
    private readonly ConcurrentDictionary<ClientId, TestClient> _clients = new();
    private readonly WallClock _clock = new(time);
    private readonly WorkPool _work = new(1);
    private volatile bool _hasEnded;

    public string Name => options.RunId;

    public bool HasEnded => _hasEnded;

    public RunInbox<RunInput> Aggregator { get; private set; } = null!;

    public MemoryModelStore Models { get; } = new();

    public UpdateStore Updates { get; } = new();

    public IReadOnlyList<RoundRecord> Records => _journal.Read(Name);

    /// <summary>Receives the cause if the run's aggregator or a client fails.</summary>
    public TestProbe Failures { get; } = kit.CreateTestProbe();

    /// <summary>The exception to throw when the aggregator next sends a message to a client.</summary>
    public Exception? Breaks { get; set; }

    public static RunOptions Options(string name, int sites) => new()
    {
        RunId = name, Seed = 1, RoundsMax = 100, CohortSize = sites, MembersMin = sites, Deadline = TimeSpan.FromHours(1),
        SilenceMax = TimeSpan.Zero, RetryDelay = TimeSpan.FromMilliseconds(5), ResendInterval = TimeSpan.FromHours(1),
    };

    /// <summary>Starts an aggregator on the seed node and reconnects the clients.</summary>
    public void LeadOn(ActorTree tree)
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
        Aggregator = tree.StartAggregator(Name, machine, options, ports, Limits());
        foreach (TestClient client in _clients.Values)
        {
            client.Inbox.Tell(new ClientInput.Connected());
        }
    }

    /// <summary>Stops the aggregator as if its seed node had lost the lease.</summary>
    public void StepDown()
    {
        Aggregator.Tell(new RunInput.StepDown("another seed leads"));
        Assert.True(Aggregator.StopAsync(TimeSpan.FromMinutes(1)).Result);
    }

    /// <summary>Starts the node's client, which sends its first heartbeat to the aggregator.</summary>
    public TestClient Join(TestNode node) => Join(node.Name, node.Number, node.Member.Tree);

    public TestClient Join(string site, ClientId number, ActorTree tree)
    {
        TestClient client = _clients[number] = new TestClient(this, site, number, tree, kit.CreateTestProbe(), Limits());
        client.Inbox.Tell(new ClientInput.Start());
        return client;
    }

    public string NameOf(ClientId client) => _clients[client].Name;

    public void Send(ClientId client, Incarnation incarnation, ClientMessage message) =>
        _clients[client].Inbox.Tell(Breaks is { } failure ? throw failure : new ClientInput.FromAggregator(message));

    public void SendToAll(ClientMessage message) => _clients.Keys.ToList().ForEach(client => Send(client, default, message));

    public void Dispose()
    {
        _ = Aggregator.StopAsync(TimeSpan.Zero);
        _clients.Values.ToList().ForEach(client => client.Inbox.StopAsync(TimeSpan.Zero));
        _work.Dispose();
    }

    private ActorLimits Limits() => new(_work, mailboxMax: 1000, cause => Failures.Ref.Tell(cause)) { Time = time };
}
