namespace FedActors.Core.Clients;

/// <summary>
/// The client side of a sum protocol: the steps that turn a trained update into the uploaded body. Implementations must have no
/// side effects other than calls to the <see cref="ClientMachine"/>. The defaults implement a plain sum.
/// </summary>
internal interface ISumClient
{
    /// <summary>Returns the reason why this client cannot take part in the task's sum, or null if it can.</summary>
    string? Validate(ClientMessage.TrainTask task) =>
        task.Query is not null ? "the task is a query, but this site has not approved a computation"
        : task.Masked is not null ? "this site cannot accept masked tasks: it has no signing identity"
        : task.Deferred is not null ? "an update that was held back for secure aggregation cannot be sent unmasked"
        : null;

    /// <summary>
    /// Whether the task starts a new attempt at summing the round's updates. A new attempt invalidates any update body that was
    /// prepared earlier.
    /// </summary>
    bool IsNewAttempt(ClientMessage.TrainTask task, bool isFirstOfSession) => false;

    /// <summary>Returns the message that declines a task, with what the protocol's limits tell the aggregator.</summary>
    AggregatorMessage.TaskDeclined Decline(ClientMessage.TrainTask task, string reason) => new(task.Key, reason);

    /// <summary>Called each time the client acknowledges the task.</summary>
    void Accept(ClientMachine client, ClientMessage.TrainTask task, bool isNewAttempt) { }

    /// <summary>
    /// Called when training has produced the update. The implementation must call <see cref="ClientMachine.Upload"/>,
    /// immediately or after further steps.
    /// </summary>
    void Send(ClientMachine client, ClientMessage.TrainTask task, LocalUpdate.Ready update) => client.Upload(update);

    /// <summary>
    /// Handles an input that the client's state machine does not recognise: a protocol request or the result of protocol work.
    /// </summary>
    void Step(ClientMachine client, ClientInput input) { }

    /// <summary>
    /// Discards the protocol state of all rounds up to the given round. If the argument is null, the state of every round is
    /// discarded.
    /// </summary>
    void Forget(RoundNumber? committed) { }
}

/// <summary>Uploads updates unchanged, and declines tasks that require masking or queries.</summary>
internal sealed class PlainSumClient : ISumClient
{
    public static ISumClient Instance { get; } = new PlainSumClient();
}
