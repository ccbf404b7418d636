namespace FedActors.Export;

/// <summary>Attaches the trace context, if any, to each task that is sent to a node.</summary>
internal sealed class TracedLinks(IClientLinks links, RunExports exports) : IClientLinks
{
    public void Send(ClientId client, Incarnation incarnation, ClientMessage message) => links.Send(
        client, incarnation, message is ClientMessage.TrainTask task && exports.TraceOf(task.Key) is { } trace ? task with { Trace = trace } : message);

    public void SendToAll(ClientMessage message) => links.SendToAll(message);

    public void Hold() => links.Hold();

    public void Release() => links.Release();
}
