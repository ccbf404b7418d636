namespace FedActors.Core.Execution;

/// <summary>A client's connection to the aggregator. Control messages use one channel; models and updates use another.</summary>
internal interface IClientPort
{
    /// <summary>Sends a control message to the aggregator. The message may be lost.</summary>
    void Send(AggregatorMessage message);

    /// <summary>
    /// Downloads a model; answers with <see cref="ClientInput.Fetched"/> or <see cref="ClientInput.FetchFailed"/>.
    /// </summary>
    void Fetch(TaskKey key, Sha256Digest model, IInbox<ClientInput> replyTo);

    /// <summary>
    /// Uploads an update body; answers with <see cref="ClientInput.Uploaded"/> or <see cref="ClientInput.UploadFailed"/>.
    /// </summary>
    void Upload(TaskKey key, LocalUpdate.Ready update, IInbox<ClientInput> replyTo);

    /// <summary>
    /// Cancels the task's download or upload, if one is running. The cancelled transfer reports no result, because the same
    /// transfer may be restarted immediately.
    /// </summary>
    void Cancel(TaskKey key);
}
