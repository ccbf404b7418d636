using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster;
using Akka.Configuration;
using FedActors.Cluster.Associations;
using FedActors.Cluster.Members;
using FedActors.Cluster.Membership;
using FedActors.Cluster.Relaying;
using FedActors.Cluster.Transport;
using FedActors.Network.Identity;

namespace FedActors.Cluster.Tests;

/// <summary>A member of a cluster within the test's process.</summary>
internal sealed class TestMember : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private TestMember(MemberName name, string settings = "")
    {
        Name = name;
        Port = new AssociationTable(name, new AssociationOptions(), TimeProvider.System) { Ended = (_, reason) => Refusals.Enqueue(reason), Refused = (_, reason) => Refusals.Enqueue(reason) };
        Relay = name.IsSeed ? new Relay(Port, (_, _, detail) => Refusals.Enqueue(detail)) : null;
        Uplink = name.IsSeed ? null : new Uplink(Port);
        Setup[] judge = Relay is null ? [] : [new SeedSetup(Relay, name, () => Leader, SeedSetup.AwayUsual)];
        System = ActorSystem.Create(MemberName.System, ActorSystemSetup.Create(
            [BootstrapSetup.Create().WithConfig(ConfigurationFactory.ParseString("akka { loglevel = WARNING, stdout-loglevel = OFF, coordinated-shutdown.run-by-actor-system-terminate = off }\n" + settings).WithFallback(MemberSettings.Of(name, Config.Empty))), new AssociationSetup(Port), .. judge]));
        if (Relay is null)
        {
            System.ActorOf(Props.Create(() => new Farewell()));
        }
        else
        {
            SeedSetup.Begin(System, Relay);
        }
    }

    public MemberName Name { get; }

    public AssociationTable Port { get; }

    public Relay? Relay { get; }

    public Uplink? Uplink { get; }

    public ActorSystem System { get; }

    public System.Collections.Concurrent.ConcurrentQueue<string> Refusals { get; } = new();

    public Akka.Cluster.Cluster Cluster => Akka.Cluster.Cluster.Get(System);

    public static TestMember Seed(string name, string settings = "") => new(new MemberName(PeerRole.Seed, name), settings);

    public static TestMember Centre(string name, string settings = "") => new(new MemberName(PeerRole.Node, name), settings);

    /// <summary>The leader according to this member: the seed node that it has joined.</summary>
    public MemberName? Leader { get; private set; }

    public void Join(TestMember seed)
    {
        Leader = seed.Name;
        Cluster.Join(seed.Name.Address);
    }

    /// <summary>Waits until this member sees the given number of members as Up, including itself.</summary>
    public Task SeesAsync(int up) => SeesAsync(state => state.Members.Count(member => member.Status == MemberStatus.Up) == up);

    /// <summary>Waits until this member's view of the cluster satisfies the condition.</summary>
    public async Task SeesAsync(Func<ClusterEvent.CurrentClusterState, bool> holds, [System.Runtime.CompilerServices.CallerArgumentExpression(nameof(holds))] string wanted = "")
    {
        using var patience = new CancellationTokenSource(Patience);
        while (!holds(Cluster.State))
        {
            Assert.False(patience.IsCancellationRequested, $"{Name} sees {string.Join(", ", Cluster.State.Members)}, without {string.Join(", ", Cluster.State.Unreachable)}; wanted: {wanted}");
            await Task.Delay(20, TestContext.Current.CancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await System.Terminate();
        Port.Dispose();
    }
}
