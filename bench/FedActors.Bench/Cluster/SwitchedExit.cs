using FedActors.Configuration;
using FedActors.Core.Clients;
using FedActors.Core.Execution;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Daemon.Logging;
using FedActors.Network.Client;
using FedActors.Sites.Admission;
using FedActors.Sites.Exit;
using FedActors.Sites.Records;

namespace FedActors.Bench.Cluster;

/// <summary>
/// A node's real exit and site log, which can be bypassed at any time so that one session can measure with and without them.
/// </summary>
internal sealed class SwitchedExit : IClientPort, IInbox<ClientInput>, IDisposable
{
    private readonly NodeLink _link;
    private readonly Func<bool> _isOn;
    private readonly SiteLog _record;
    private readonly ExitSession _exit;

    public SwitchedExit(NodeLink link, PeerTransport transport, LoadPlan plan, string kit, Func<bool> isOn)
    {
        (_link, _isOn, _record) = (link, isOn, SiteLog.Open(kit));
        var part = new SiteRun("bench", null, NodeSettings.Defaults) { IsReady = true };
        var exit = new SiteExit(transport, plan.Seeds, _record, new HostLog(entry => Console.Error.WriteLine(entry.Text)), TimeProvider.System);
        _exit = new ExitSession(link, new SingleRunGate(part), part.Rules.Metrics.For(LoadPlan.Examples), sum: null, exit, TimeProvider.System);
    }

    private IClientPort Port => _isOn() ? _exit : _link;

    public void Start(IInbox<ClientInput> client)
    {
        _exit.Client = client;
        _link.Start(this);
    }

    public TellResult Tell(ClientInput message) => _isOn() ? _exit.Tell(message) : _exit.Client!.Tell(message);

    public void Send(AggregatorMessage message) => Port.Send(message);

    public void Fetch(TaskKey key, Sha256Digest model, IInbox<ClientInput> replyTo) => Port.Fetch(key, model, replyTo);

    public void Upload(TaskKey key, LocalUpdate.Ready update, IInbox<ClientInput> replyTo) => Port.Upload(key, update, replyTo);

    public void Cancel(TaskKey key) => Port.Cancel(key);

    public void Dispose() => _record.Dispose();
}
