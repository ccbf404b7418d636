using Akka.Actor.Setup;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace FedActors.Cluster.Transport;

/// <summary>
/// The Akka.Remote transport over a node's connection to a seed node. The topology is a star: a node reaches all seed nodes
/// through its connected seed node, but cannot reach other nodes. Akka instantiates this class by reflection with these
/// parameters.
/// </summary>
internal sealed class MemberTransport : Akka.Remote.Transport.Transport
{
    private readonly AssociationTable _port;

    /// <summary>Creates the transport for an actor system that has an <see cref="AssociationSetup"/>.</summary>
    /// <exception cref="ConfigurationException">
    /// The actor system was created without the setup object that supplies the association table.
    /// </exception>
    public MemberTransport(ActorSystem system, Config config)
    {
        (System, Config) = (system, config);
        (SchemeIdentifier, MaximumPayloadBytes) = (MemberName.Scheme, Frame.PayloadBytesMax);
        _port = system.Settings.Setup.Get<AssociationSetup>() is { HasValue: true } setup ? setup.Value.Port
            : throw new ConfigurationException($"The transport {MemberName.Scheme} needs an {nameof(AssociationSetup)}. Pass "
                + "one to ActorSystem.Create along with the configuration.");
        if (system.Name != MemberName.System)
        {
            throw new ConfigurationException($"The actor system is named '{system.Name}'; in a federation's cluster it must be "
                + $"named '{MemberName.System}'.");
        }
    }

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var listener = new TaskCompletionSource<IAssociationEventListener>();
        _ = TakeAsync(listener.Task);
        return Task.FromResult((_port.Self.TransportAddress, listener));
    }

    public override bool IsResponsibleFor(Address remote) => MemberName.Of(remote) is not null;

    public override Task<AssociationHandle> Associate(Address remoteAddress)
    {
        if (MemberName.Of(remoteAddress) is not { } peer)
        {
            return Task.FromException<AssociationHandle>(new InvalidAssociationException($"{remoteAddress} is not the address "
                + "of a seed node or a site's node."));
        }

        if (_port.IsEnding && !peer.IsSeed && !_port.Self.IsSeed)
        {
            // During shutdown, Akka gossips to random members and would log a warning for each unreachable one. Return a task
            // that never completes, to avoid those warnings.
            return new TaskCompletionSource<AssociationHandle>().Task;
        }

        return !peer.IsSeed && !_port.Self.IsSeed
            ? Task.FromException<AssociationHandle>(new InvalidAssociationException($"{_port.Self} cannot reach {peer}: sites' "
                + "nodes communicate only with seed nodes."))
            : Task.FromResult<AssociationHandle>(new MemberAssociationHandle(_port, _port.Open(peer)));
    }

    public override Task<bool> Shutdown()
    {
        (_port.Opened, _port.IsEnding) = (null, true);
        _port.CloseAll($"the actor system of {_port.Self} has terminated");
        return Task.FromResult(true);
    }

    private async Task TakeAsync(Task<IAssociationEventListener> listening)
    {
        IAssociationEventListener listener = await listening;
        _port.IsEnding = false;
        _port.Opened = association => listener.Notify(new InboundAssociation(new MemberAssociationHandle(_port, association)));
    }
}

/// <summary>Passes the association table to an actor system's transport, which Akka instantiates by reflection.</summary>
internal sealed class AssociationSetup(AssociationTable port) : Setup
{
    public AssociationTable Port => port;
}

/// <summary>Adapts an association to Akka.Remote's handle interface.</summary>
internal sealed class MemberAssociationHandle : AssociationHandle
{
    private readonly AssociationTable _port;
    private readonly Association _association;

    public MemberAssociationHandle(AssociationTable port, Association association)
        : base(port.Self.TransportAddress, association.Peer.TransportAddress)
    {
        (_port, _association) = (port, association);
        _ = AttendAsync();
    }

    public override bool Write(ByteString payload) => _association.Write(payload);

    [Obsolete("Akka calls this method through the overload that takes a reason.")]
    public override void Disassociate() => _port.Close(_association, $"{_port.Self} has ended the association");

    private async Task AttendAsync() => _association.Attend(await ReadHandlerSource.Task);
}
