using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;

namespace FedActors.Cluster.Trust;

/// <summary>
/// Reports messages that could not be sent or read because they are too large or have no serializer, and messages that
/// FedActors' own actors do not expect. Akka drops such messages and reports them only in its own log.
/// </summary>
internal sealed class UndeliveredMessages : ReceiveActor
{
    private readonly HashSet<(Address, Type)> _unexpected = [];

    public UndeliveredMessages(Action<string> say)
    {
        Receive<UnhandledMessage>(unhandled =>
        {
            // Each member's messages of one type are reported once, so that a flood cannot fill the log.
            (ActorPath to, Type type) = (unhandled.Recipient.Path, unhandled.Message.GetType());
            Address from = (unhandled.Sender ?? Self).Path.Address;
            if (to.Elements is ["user", "aggregator" or "client", ..] && _unexpected.Add((from, type)))
            {
                say($"{to.ToStringWithoutAddress()} has ignored an unexpected message of type {type.Name}"
                    + (from.Host is { } host ? $" from {host}" : ""));
            }
        });
        Receive<Error>(error =>
        {
            if (error is { Cause: { } cause, LogClass.Name: "EndpointWriter" })
            {
                say("a message was not sent: "
                    + $"{cause.GetBaseException().Message}{(cause is SerializationException ? "" : " Split it into smaller messages.")}");
            }
        });
        Receive<Warning>(warning =>
        {
            if (warning is { Cause: { } cause, LogClass.Name: "EndpointReader" })
            {
                say($"a received message cannot be read: {cause.GetBaseException().Message}");
            }
        });
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(Error));
        Context.System.EventStream.Subscribe(Self, typeof(Warning));
        Context.System.EventStream.Subscribe(Self, typeof(UnhandledMessage));
    }
}
