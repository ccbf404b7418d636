namespace FedActors.Core.Clients;

/// <summary>An action that the client's state machine requests from its host. Effects are performed in order.</summary>
internal abstract record ClientEffect
{
    private ClientEffect()
    {
    }

    /// <summary>Send a control message; it may be lost.</summary>
    public sealed record Send(AggregatorMessage Message) : ClientEffect;

    /// <summary>
    /// Download the global model; answered by <see cref="ClientInput.Fetched"/> or <see cref="ClientInput.FetchFailed"/>.
    /// </summary>
    public sealed record Fetch(TaskKey Key, Sha256Digest Model) : ClientEffect;

    /// <summary>
    /// Confirm the state that was saved provisionally with the last counted update, then run local training. The result arrives
    /// as <see cref="ClientInput.Trained"/> or <see cref="ClientInput.TrainingFailed"/>.
    /// </summary>
    public sealed record Train(TaskKey Key, ModelVector Model, TrainingTask Task, RoundNumber? LastCounted = null) : ClientEffect
    {
        public ClientMessage.TrainTask? Asked { get; init; }
    }

    /// <summary>
    /// Stop the task's training after the current step. The partial result still arrives as <see cref="ClientInput.Trained"/>.
    /// </summary>
    public sealed record FinishTraining(TaskKey Key) : ClientEffect;

    /// <summary>
    /// Mask the update; answered by <see cref="ClientInput.Masked"/> or <see cref="ClientInput.MaskingFailed"/>.
    /// </summary>
    public sealed record Mask(TaskKey Key, MaskingOrder Order) : ClientEffect;

    /// <summary>
    /// Compute the reply for a stage of secure aggregation. The result arrives as <see cref="ClientInput.Answered"/>.
    /// </summary>
    public sealed record AnswerStage(TaskKey Key, StageOrder Order) : ClientEffect;

    /// <summary>
    /// Upload the update body; answered by <see cref="ClientInput.Uploaded"/> or <see cref="ClientInput.UploadFailed"/>.
    /// </summary>
    public sealed record Upload(TaskKey Key, LocalUpdate.Ready Update) : ClientEffect
    {
        /// <summary>The offer that will follow the upload, if it may be sent ahead.</summary>
        internal AggregatorMessage.UpdateReady? Offer { get; init; }
    }

    /// <summary>Save the finished update to disk, replacing any earlier one.</summary>
    public sealed record KeepFinished(FinishedUpdate Finished) : ClientEffect;

    /// <summary>Delete the saved update, which is no longer needed.</summary>
    public sealed record DropFinished : ClientEffect;

    public sealed record KeepReceipt(CountersignedReceipt Receipt) : ClientEffect;

    /// <summary>Cancel the task's download, training or upload. A result that still arrives is ignored.</summary>
    public sealed record CancelWork(TaskKey Key) : ClientEffect;

    /// <summary>Start the timer, replacing a pending timer of the same kind.</summary>
    public sealed record SetTimer(ClientTimer Timer, TimeSpan Due) : ClientEffect;

    public sealed record CancelTimer(ClientTimer Timer) : ClientEffect;

    /// <summary>
    /// The client has finished the task, with or without an answer from the aggregator. If <paramref name="Settles"/> is true,
    /// the state that was saved provisionally with the update is confirmed now. Otherwise, a later task determines whether that
    /// state is confirmed.
    /// </summary>
    public sealed record TaskEnded(TaskKey Key, UpdateAnswer? Answer, string Detail, bool Settles = false) : ClientEffect;

    /// <summary>Log a message for the site's operator.</summary>
    public sealed record Report(string Message) : ClientEffect;

    /// <summary>Stop this process's participation in the run.</summary>
    public sealed record Stop(string Reason) : ClientEffect;
}

internal enum ClientTimer
{
    Heartbeat,

    /// <summary>Retry the current step: downloading the model, uploading the update or offering it to the aggregator.</summary>
    Retry,

    /// <summary>Stop the current training and use its partial result.</summary>
    TrainingEnd,
}
