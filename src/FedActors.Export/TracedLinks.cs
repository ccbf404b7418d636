namespace FedActors.Export;

/// <summary>Tells nodes with each task which trace it belongs to, where there is one.</summary>
/// <param name="links">The way to the nodes.</param>
/// <param name="exports">Knows the traces.</param>
internal sealed class TracedLinks(IClientLinks links, RunExports exports) : IClientLinks
{
    public void Send(ClientId client, Incarnation incarnation, ClientMessage message) => links.Send(
        client, incarnation, message is ClientMessage.TrainTask task && exports.TraceOf(task.Key) is { } trace ? task with { Trace = trace } : message);

    public void SendToAll(ClientMessage message) => links.SendToAll(message);

    public void Hold() => links.Hold();

    public void Release() => links.Release();
}
