using System.Collections.Concurrent;
using FedActors.Cluster.Associations;
using FedActors.Cluster.Members;
using FedActors.Cluster.Relaying;
using FedActors.Cluster.Subscriptions;
using FedActors.Network.Channels;
using FedActors.Network.Identity;

namespace FedActors.Actors.Tests.Kit;

/// <summary>
/// A cluster member as in a seed node or node process. Its frames pass through the real serializer, relay and guards.
/// </summary>
internal abstract class TestMember(PeerRole role, string name) : IAsyncDisposable
{
    public AssociationTable Port { get; } = new(new MemberName(role, name), new AssociationOptions(), TimeProvider.System);

    public string Name => name;

    public ConcurrentQueue<string> Log { get; } = new();

    public ClusterMember Member { get; protected init; } = null!;

    public ActorSystem System => Member.System!;

    public IActorRef Aggregator => Find(AggregatorProxy.Path)!;

    public int MembersUp => Member.Members.Count(member => member.Status == "up");

    /// <summary>The actor at that path in the present actor system, or null.</summary>
    public IActorRef? Find(string path) =>
        (Member.System as ExtendedActorSystem)?.Provider.RootGuardian.GetChild(path.Split('/')[1..]) is { } actor && !actor.IsNobody()
            ? actor : null;

    public ValueTask DisposeAsync() => Member.DisposeAsync();

    /// <summary>Creates an in-process connection. Ending both ends disconnects it.</summary>
    protected static IChannelEnd[] Line(Func<ChannelQueue, IChannelEnd> attachHere, Func<ChannelQueue, IChannelEnd> attachThere)
    {
        ChannelQueue outgoing = new(1 << 22), incoming = new(1 << 22);
        IChannelEnd there = attachThere(incoming), here = attachHere(outgoing);
        _ = new ChannelPump(outgoing, there.Receive);
        _ = new ChannelPump(incoming, here.Receive);
        return [here, there];
    }
}

internal sealed class TestSeed : TestMember, IRunHistory
{
    private readonly List<TestRun> _store;
    private volatile bool _leads;

    public TestSeed(string name, List<TestRun> store)
        : base(PeerRole.Seed, name)
    {
        _store = store;
        Relay = new Relay(Port, (_, _, _) => { }) { ProcessOf = member => Member.ProcessOf(member) };
        var setup = new SeedSetup(Relay, Port.Self, () => Port.Self, SeedSetup.AwayUsual);
        Member = new ClusterMember(Port, setup, Log.Enqueue, new MemberOptions { History = this }) { IsUp = Relay.Greet };
        Member.BeginAsync().Wait();
    }

    public Relay Relay { get; }

    public long? Term => _leads ? 1 : null;

    public string Revision => string.Join(' ', Runs().Select(run => run.Phase));

    /// <summary>Acquires the lease, and forms a cluster unless it is already in one.</summary>
    public void Lead()
    {
        _leads = true;
        Member.JoinAsync(Port.Self).Wait();
    }

    /// <summary>Joins the leader's cluster.</summary>
    public void Follow(TestSeed leader)
    {
        Line(frames => Relay.Attach(leader.Port.Self, frames), frames => leader.Relay.Attach(Port.Self, frames));
        Member.JoinAsync(leader.Port.Self).Wait();
    }

    public void StepDown() => _leads = false;

    public string? SiteName(string run, ClientId client) => Stored(run).NameOf(client);

    public IReadOnlyList<ListedRun> Runs()
    {
        lock (_store)
        {
            return [.. _store.Select(run => new ListedRun(run.Name, run.HasEnded ? "ended" : "collecting", run.Records.Count))];
        }
    }

    public IEnumerable<ModelCommitted> Commits(string run, int afterRound, int countMax) =>
        Stored(run).Records.Skip(afterRound).Take(countMax).Select(record => new ModelCommitted(run, record.Round.Value, $"{record.NextModel}"));

    private TestRun Stored(string name)
    {
        lock (_store)
        {
            return _store.Single(run => run.Name == name);
        }
    }
}

internal sealed class TestNode : TestMember
{
    private readonly Uplink _uplink;
    private IChannelEnd[] _line = [];

    public TestNode(string name, ClientId number)
        : base(PeerRole.Node, name)
    {
        Number = number;
        Member = new ClusterMember(Port, seed: null, _ => { });
        _uplink = new Uplink(Port) { Connected = Member.OnGreeting, PutOut = Member.OnPutOut };
        Member.BeginAsync().Wait();
    }

    public ClientId Number { get; }

    public IActorRef Client => Find(ClientSupervisor.Path)!;

    /// <summary>Opens the cluster channel to the seed node, whose first message makes this node join.</summary>
    public void Connect(TestSeed seed)
    {
        Disconnect();
        _line = Line(_uplink.Attach, frames => seed.Relay.Attach(Port.Self, frames));
    }

    public void Disconnect() => Array.ForEach(Interlocked.Exchange(ref _line, []), end => end.End());
}
