using System.Diagnostics;
using FedActors.Actors;
using FedActors.Cluster.Membership;
using FedActors.Core.Clients;
using FedActors.Core.Execution;
using FedActors.Core.Identity;
using FedActors.Core.Policy;
using FedActors.Federation.Tasks;
using FedActors.Network.Client;
using FedActors.Network.Identity;

namespace FedActors.Bench.Cluster;

/// <summary>One node of a fleet. It uses the same kit, link, actor and state machine as a real node process.</summary>
internal sealed class LoadNode : IAsyncDisposable
{
    private const int MailboxMax = 4096;
    private static readonly TimeSpan EndMax = TimeSpan.FromSeconds(1);

    private readonly CentreMembership? _membership;
    private readonly PeerTransport _transport;
    private readonly NodeLink _link;
    private readonly SwitchedExit? _exit;
    private readonly RunInbox<ClientInput> _client;
    private readonly ProbedRef _probed;
    private readonly LoadFleet _fleet;
    private int _connections;

    /// <summary>Creates the node without connecting it.</summary>
    public LoadNode(LoadFleet fleet, IWorkPool work, string kitDirectory, LoadPlan plan, ITrainingService ground)
    {
        _fleet = fleet;
        SiteKit kit = SiteKit.Load(kitDirectory);
        Id = kit.Identity.Client!.Value;
        _membership = plan.AreMembers ? new CentreMembership(kit.Identity, said => Trouble = said) : null;
        _transport = new PeerTransport(new SiteCredentials(kit)) { Cluster = _membership };
        _link = new NodeLink(new NodeLinkOptions { Seeds = plan.Seeds, Software = "bench", Lane = plan.Lane }, _transport, OnLink);
        _exit = plan.HasExit ? new SwitchedExit(_link, _transport, plan, kitDirectory, () => fleet.UsesExit) : null;
        ClientMachine machine = new SiteSecurity
        {
            Secrets = SystemRandomness.Instance,
            Trust = CertificateTrust.Of(kit, TimeProvider.System, out _),
        }.CreateClient(Id, LoadPlan.Examples, new ClientOptions { RetryDelay = TimeSpan.FromMilliseconds(500), RetryDelayMax = TimeSpan.FromSeconds(5) });
        var executor = new ClientExecutor(machine, (IClientPort?)_exit ?? _link, ground, OnEffect);
        _client = (Member?.Tree ?? ActorTree.Local).StartClient($"{Id}-{plan.Lane}", executor, new ActorLimits(work, MailboxMax, fleet.NoteFailure));
        _probed = new ProbedRef(_client, (asked, answered) => _fleet.OnAnswered?.Invoke(asked, answered));
    }

    public ClientId Id { get; }

    /// <summary>The epoch of the current session, or 0 if there is no session.</summary>
    public long Epoch => _link.Terms?.Epoch.Value ?? 0;

    public bool IsConnected => _link.Terms is not null;

    public int Connections => Volatile.Read(ref _connections);

    public ClusterMember? Member => _membership?.Member;

    /// <summary>The last failure that the link reported.</summary>
    public string? Trouble { get; private set; }

    public void Start()
    {
        _client.Tell(new ClientInput.Start());
        Action<IInbox<ClientInput>> start = _exit is null ? _link.Start : _exit.Start;
        start(_probed);
    }

    public int Unanswered => _probed.Unanswered;

    /// <summary>Sends a request that the aggregator answers immediately.</summary>
    public void Probe() => _link.Send(_probed.Ask());

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _link.DisposeAsync();
        await _client.StopAsync(EndMax);
        await (Member?.DisposeAsync() ?? default);
        _transport.Dispose();
        _exit?.Dispose();
    }

    private void OnLink(LinkEvent happened)
    {
        switch (happened)
        {
            case LinkEvent.Connected:
                Interlocked.Increment(ref _connections);
                _fleet.NoteConnected(this, Stopwatch.GetTimestamp());
                break;
            case LinkEvent.Lost lost: Trouble = $"lost {lost.Seed}: {lost.Reason}"; break;
            case LinkEvent.Failed failed: Trouble = $"{failed.Seed} failed: {failed.Reason}"; break;
            case LinkEvent.Refused refused: Trouble = $"{refused.Seed} refused: {refused.Refusal.Reason}: {refused.Refusal.Detail}"; break;
            case LinkEvent.GaveUp gaveUp: Trouble = $"gave up: {gaveUp.Refusal.Reason}: {gaveUp.Refusal.Detail}"; break;
        }
    }

    private void OnEffect(ClientEffect effect)
    {
        switch (effect)
        {
            case ClientEffect.TaskEnded ended: _fleet.NoteEnded(this, ended); break;
            case ClientEffect.Report report: Trouble = report.ToString(); break;
        }
    }
}
