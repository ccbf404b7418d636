namespace FedActors.Federation.InProcess;

/// <summary>Connects the aggregator to the clients in the same process by posting directly to their mailboxes.</summary>
internal sealed class InProcessLinks : IClientLinks
{
    private IInbox<ClientInput>[] _clients = [];

    /// <summary>Sets the clients' inboxes, indexed by client number. Must be called before any client joins.</summary>
    public void Connect(IInbox<ClientInput>[] clients) => Volatile.Write(ref _clients, clients);

    public void Send(ClientId client, Incarnation incarnation, ClientMessage message) =>
        Volatile.Read(ref _clients)[client.Value].Tell(new ClientInput.FromAggregator(message));

    public void SendToAll(ClientMessage message)
    {
        var input = new ClientInput.FromAggregator(message);
        foreach (IInbox<ClientInput> client in Volatile.Read(ref _clients))
        {
            client.Tell(input);
        }
    }
}

/// <summary>
/// Connects a client to the aggregator in the same process. Messages are posted to the aggregator's mailbox; models and update
/// bodies are passed by reference.
/// </summary>
internal sealed class InProcessPort(
    ClientId client, Incarnation incarnation, IInbox<RunInput> aggregator, IModelStore models, UpdateStore updateStore) : IClientPort
{
    public void Send(AggregatorMessage message) => aggregator.Tell(new RunInput.FromClient(client, incarnation, message));

    public void Fetch(TaskKey key, Sha256Digest model, IInbox<ClientInput> replyTo)
    {
        ModelVector? found = models.Find(model);
        replyTo.Tell(found is null
            ? new ClientInput.FetchFailed(key, $"model {model.Short} is no longer in the store", IsGone: true)
            : new ClientInput.Fetched(key, model, found));
    }

    public void Upload(TaskKey key, LocalUpdate.Ready update, IInbox<ClientInput> replyTo)
    {
        updateStore.Put(client, update.Note.Body, update.Values);
        replyTo.Tell(new ClientInput.Uploaded(key));
    }

    public void Cancel(TaskKey key)
    {
        // Fetch and Upload complete synchronously, so there is nothing to cancel.
    }
}
