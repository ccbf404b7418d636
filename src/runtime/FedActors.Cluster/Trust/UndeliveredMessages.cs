using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;

namespace FedActors.Cluster.Trust;

/// <summary>
/// Reports messages that could not be sent or read because they are too large or have no serializer. Akka drops such messages
/// and reports them only in its own log.
/// </summary>
internal sealed class UndeliveredMessages : ReceiveActor
{
    public UndeliveredMessages(Action<string> say)
    {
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
    }
}
