namespace FedActors.Core.Execution;

/// <summary>
/// Optional steps of an <see cref="IClientPort"/> that keep the link busy during a masked upload (decision 48). The usual
/// upload and offer always follow, so a port may ignore either step.
/// </summary>
internal interface IStreamingPort
{
    /// <summary>Whether the present session supports these steps.</summary>
    bool Streams { get; }

    /// <summary>Uploads all but the end of an update while it grows. <see cref="IClientPort.Upload"/> releases the end.</summary>
    void BeginUpload(TaskKey key, GrowingUpdate update, IInbox<ClientInput> replyTo);

    /// <summary>Sends an offer that takes effect as soon as its upload is complete.</summary>
    void OfferEarly(AggregatorMessage.UpdateReady offer);
}
