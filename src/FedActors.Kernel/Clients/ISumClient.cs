namespace FedActors.Core.Clients;

/// <summary>
/// The client's half of a sum protocol: what lies between a trained update and the body that is uploaded. It acts through its
/// <see cref="ClientMachine"/> and is as pure. The defaults are those of a plain sum.
/// </summary>
internal interface ISumClient
{
    /// <summary>Why this client cannot take part in the task's sum, as a sentence; null if it can.</summary>
    string? Validate(ClientMessage.TrainTask task) =>
        task.Query is not null ? "the task is a query, and this site has approved no computation"
        : task.Masked is not null ? "this centre takes no masked tasks: it has no identity to sign with"
        : task.Deferred is not null ? "what was kept for a masked sum is not handed over without masks"
        : null;

    /// <summary>Whether the task begins another attempt of the protocol, for which a body prepared before is useless.</summary>
    bool IsNewAttempt(ClientMessage.TrainTask task, bool isFirstOfSession) => false;

    /// <summary>The client has acknowledged the task, for the first time or again.</summary>
    void Accept(ClientMachine client, ClientMessage.TrainTask task, bool isNewAttempt) { }

    /// <summary>The update is trained. Leads to <see cref="ClientMachine.Upload"/>, at once or after further steps.</summary>
    void Send(ClientMachine client, ClientMessage.TrainTask task, LocalUpdate.Ready update) => client.Upload(update);

    /// <summary>An input that the client itself does not know: a request of the protocol, or the result of its work.</summary>
    void Step(ClientMachine client, ClientInput input) { }

    /// <summary>Drops the protocol's state for rounds up to that one; with null, for all rounds.</summary>
    void Forget(RoundNumber? committed) { }
}

/// <summary>Uploads updates as they are, and declines tasks that ask for more.</summary>
internal sealed class PlainSumClient : ISumClient
{
    public static ISumClient Instance { get; } = new PlainSumClient();
}
