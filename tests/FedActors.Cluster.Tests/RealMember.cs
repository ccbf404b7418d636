using FedActors.Cluster.Members;
using FedActors.Cluster.Membership;
using FedActors.Core.Clients;
using FedActors.Core.Execution;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using FedActors.Network.Tests.Server;
using FedActors.Network.Wire;
using Shared;

namespace FedActors.Cluster.Tests;

/// <summary>A seed node or node as the real programs set it up, with real sessions.</summary>
internal sealed class RealMember : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly PeerTransport _transport;
    private readonly NodeLink? _link;
    private readonly MemberLink? _alone;
    private readonly CentreMembership? _ofCentre;
    private readonly TaskCompletionSource<WelcomeTerms> _connected = new();

    private RealMember(SiteKit kit, SeedFixture[] seeds, TimeSpan? awayMax = null, bool hasSession = true, SeedProxy? proxy = null)
    {
        Name = MemberName.Of(kit.Identity)!.Value;
        _ofCentre = Name.IsSeed ? null : new CentreMembership(kit.Identity, Said.Enqueue);
        _transport = new PeerTransport(new SiteCredentials(kit), proxy: proxy) { Cluster = _ofCentre };
        if (Name.IsSeed)
        {
            OfSeed = new SeedMembership(kit.Identity, _transport, Said.Enqueue, (_, _, detail) => Said.Enqueue(detail), awayMax);
            seeds[0].Cluster.Attach = OfSeed.Attach;
            return;
        }

        if (!hasSession)
        {
            _alone = new MemberLink(_ofCentre!, [.. seeds.Select(seed => seed.Address.AbsoluteUri)], refusal => Said.Enqueue(refusal.Reason));
            _alone.Begin(_transport);
            return;
        }

        _link = new NodeLink(new NodeLinkOptions { Seeds = [.. seeds.Select(seed => seed.Address.AbsoluteUri)], Software = "tests" }, _transport,
            happened =>
            {
                Happened.Enqueue(happened);
                _ = happened is LinkEvent.Connected to && _connected.TrySetResult(to.Terms);
            });
        _link.Start(new Idler());
    }

    public MemberName Name { get; }

    public SeedMembership? OfSeed { get; }

    public ClusterMember Member => OfSeed?.Member ?? _ofCentre!.Member;

    public Task<WelcomeTerms> Connected => _connected.Task;

    public System.Collections.Concurrent.ConcurrentQueue<string> Said { get; } = new();

    /// <summary>The events of the member's sessions.</summary>
    public System.Collections.Concurrent.ConcurrentQueue<LinkEvent> Happened { get; } = new();

    public static RealMember Seed(TestFederation federation, string name, SeedFixture server, TimeSpan? awayMax = null) => new(federation.Load(name), [server], awayMax);

    public static RealMember Centre(TestFederation federation, string name, params SeedFixture[] seeds) => new(federation.Load(name), seeds);

    /// <summary>Creates a node that takes part in no run.</summary>
    public static RealMember Idle(TestFederation federation, string name, params SeedFixture[] seeds) => new(federation.Load(name), seeds, hasSession: false);

    /// <summary>Creates a node that connects to its seed node through an HTTP proxy.</summary>
    public static RealMember Behind(TunnelProxy proxy, TestFederation federation, string name, SeedFixture seed, bool hasSession) =>
        new(federation.Load(name), [seed], hasSession: hasSession, proxy: SeedProxy.Of(proxy.Address, _ => null));

    /// <summary>Waits until this member sees the members with the given statuses, seed nodes first.</summary>
    public async Task SeesAsync(params string[] standings)
    {
        using var patience = new CancellationTokenSource(Patience);
        while (!Member.Members.Select(member => member.Status).SequenceEqual(standings))
        {
            Assert.False(patience.IsCancellationRequested, $"{Name} sees {string.Join(", ", Member.Members)}, and not {string.Join(", ", standings)}. It said: {string.Join(" ", Said)}");
            await Task.Delay(20, TestContext.Current.CancellationToken);
        }
    }

    /// <summary>Waits until the member's log contains the text.</summary>
    public Task SaysAsync(string text) => Until(() => Said.Any(said => said.Contains(text, StringComparison.Ordinal)), $"{Name} to say '{text}'; it said: {string.Join(" ", Said)}");

    /// <summary>Waits until a seed node has refused this member for the given reason.</summary>
    public Task HearsAsync(string reason) => Until(
        () => Happened.Any(happened => happened is LinkEvent.Refused { Refusal: var refusal } && refusal.Reason == reason || happened is LinkEvent.GaveUp { Refusal: var last } && last.Reason == reason || happened is LinkEvent.Lost { Refusal: { } told } && told.Reason == reason),
        $"{Name} to hear {reason}; it heard {string.Join(" ", Happened)}");

    /// <summary>Waits until a condition is true.</summary>
    public static async Task Until(Func<bool> holds, string wanted)
    {
        using var patience = new CancellationTokenSource(Patience);
        while (!holds())
        {
            Assert.False(patience.IsCancellationRequested, $"waited in vain for {wanted}");
            await Task.Delay(20, TestContext.Current.CancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (OfSeed is not null)
        {
            await OfSeed.DisposeAsync();
        }

        await (_link?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_alone?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_ofCentre?.DisposeAsync() ?? ValueTask.CompletedTask);

        _transport.Dispose();
    }

    /// <summary>A client that takes part in no round.</summary>
    private sealed class Idler : IInbox<ClientInput>
    {
        public TellResult Tell(ClientInput message) => TellResult.Accepted;
    }
}
