using System.Net;
using System.Threading.Channels;
using FedActors.Core.Queries;
using FedActors.Core.Vectors;
using FedActors.Network.Client;
using FedActors.Network.Wire;
using Shared;

namespace FedActors.Network.Tests.Client;

/// <summary>A federation, seed nodes and links for one test, disposed together.</summary>
internal sealed class LinkBench : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly List<IAsyncDisposable> _running = [];
    private readonly List<PeerTransport> _transports = [];
    private readonly Channel<LinkEvent> _events = Channel.CreateUnbounded<LinkEvent>();

    public LinkBench() => Federation.Node("node-a");

    public TestFederation Federation { get; } = new();

    public ClientInbox Inbox { get; } = new();

    public string? Design { get; set; }

    public Action<FollowUpQuery>? FollowUp { get; set; }

    public ModelShape? Shape { get; set; }

    public async Task<StubSeed> SeedAsync(params string[] hosts)
    {
        string name = $"seed-{_running.Count + 1}";
        Federation.Seed(name, hosts);
        StubSeed seed = await StubSeed.StartAsync(Federation.Load(name));
        _running.Insert(0, seed);
        return seed;
    }

    public NodeLink Link(params string[] seeds) => LinkOf(new SiteCredentials(Federation.Load("node-a")), seeds);

    /// <summary>The directory for partial model downloads, or null for none.</summary>
    public string? Downloads { get; set; }

    /// <summary>The name resolver, or null for the system's resolver.</summary>
    public Func<string, CancellationToken, Task<IPAddress[]>>? Resolve { get; set; }

    /// <summary>The proxy for connections to seed nodes, or null to connect directly.</summary>
    public SeedProxy? Proxy { get; set; }

    /// <summary>
    /// Whether links give up on a silent seed node after the product's few seconds. Otherwise they wait for
    /// <see cref="Patience"/>, so that a stalled machine does not end a session or fail a connection attempt.
    /// </summary>
    public bool HasUsualTimeouts { get; set; }

    /// <summary>Changes the options of later links.</summary>
    public Func<NodeLinkOptions, NodeLinkOptions> Adjust { get; set; } = options => options;

    public NodeLink LinkOf(IPeerCredentials credentials, params string[] seeds)
    {
        var transport = new PeerTransport(credentials, connectTimeout: HasUsualTimeouts ? null : Patience, resolve: Resolve, proxy: Proxy);
        _transports.Add(transport);
        var options = new NodeLinkOptions
        {
            Seeds = seeds,
            Software = "tests",
            Shape = Shape, Design = Design, FollowUp = FollowUp,
            Downloads = Downloads,
            Transfers = new TransferOptions { RetryDelay = TimeSpan.FromMilliseconds(10) },
        };
        options = HasUsualTimeouts ? options : options with { PingTimeout = Patience, WelcomeTimeout = Patience };
        var link = new NodeLink(Adjust(options), transport, seen => _events.Writer.TryWrite(seen));
        _running.Insert(0, link);
        link.Start(Inbox);
        return link;
    }

    /// <summary>Returns the next event of the given type, skipping other events.</summary>
    public async Task<T> NextAsync<T>()
        where T : LinkEvent
    {
        var passed = new List<LinkEvent>();
        while (true)
        {
            try
            {
                LinkEvent next = await ReadAsync(_events);
                if (next is T wanted)
                {
                    return wanted;
                }

                passed.Add(next);
            }
            catch (OperationCanceledException)
            {
                throw new InvalidOperationException($"No {typeof(T).Name} came; there were: {string.Join("; ", passed)}.");
            }
        }
    }

    /// <summary>Whether an unread event of the given type is queued. Other events are discarded.</summary>
    public bool HasCome<T>()
        where T : LinkEvent
    {
        while (_events.Reader.TryRead(out LinkEvent? next))
        {
            if (next is T)
            {
                return true;
            }
        }

        return false;
    }

    public static async Task<T> ReadAsync<T>(Channel<T> channel)
    {
        using var patience = new CancellationTokenSource(Patience);
        return await channel.Reader.ReadAsync(patience.Token);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IAsyncDisposable running in _running)
        {
            await running.DisposeAsync();
        }

        _transports.ForEach(transport => transport.Dispose());
        Federation.Dispose();
    }
}
