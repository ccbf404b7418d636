namespace FedActors.Core.Clients;

internal abstract record ClientInput
{
    private ClientInput()
    {
    }

    /// <summary>In the result of a step of a task: why the node was unable to do it.</summary>
    internal NodeFailure? Failure { get; init; }

    /// <summary>The process has started.</summary>
    /// <param name="Finished">The finished update that an earlier process of this node saved, or null if there is none.</param>
    public sealed record Start(FinishedUpdate? Finished = null) : ClientInput;

    /// <summary>A new session has started, possibly with a different aggregator. Earlier messages may not have arrived.</summary>
    /// <param name="Heartbeat">The heartbeat interval that the aggregator requests; null keeps the current interval.</param>
    /// <param name="Run">
    /// The name of the aggregator's run; null if the run has not changed. Work for any other run is discarded.
    /// </param>
    public sealed record Connected(TimeSpan? Heartbeat = null, string? Run = null) : ClientInput;

    public sealed record FromAggregator(ClientMessage Message) : ClientInput;

    /// <summary>A global model has been downloaded.</summary>
    /// <param name="Digest">The requested digest, against which the model was verified.</param>
    /// <param name="BytesPerSecond">The download speed, or null if it was not measured.</param>
    public sealed record Fetched(TaskKey Key, Sha256Digest Digest, ModelVector Model, double? BytesPerSecond = null)
        : ClientInput
    {
        /// <summary>The size of the changes that arrived in place of the whole model, if any did.</summary>
        internal long? StepBytes { get; init; }
    }

    /// <summary>The global model could not be downloaded.</summary>
    /// <param name="IsGone">Whether the model has been deleted to make room for newer models, so a retry cannot succeed.</param>
    public sealed record FetchFailed(TaskKey Key, string Reason, bool IsGone = false) : ClientInput;

    /// <summary>Training produced an update.</summary>
    public sealed record Trained(TaskKey Key, LocalUpdate.Ready Update) : ClientInput;

    public sealed record TrainingFailed(TaskKey Key, string Reason) : ClientInput;

    public sealed record Masked(TaskKey Key, LocalUpdate.Ready Update) : ClientInput
    {
        /// <summary>The order that gave this result.</summary>
        internal MaskingOrder? Order { get; init; }
    }

    /// <summary>The update could not be masked.</summary>
    /// <param name="IsSpoilt">Whether the update itself is invalid, so that masking would fail in any other attempt too.</param>
    public sealed record MaskingFailed(TaskKey Key, string Reason, bool IsSpoilt) : ClientInput
    {
        /// <inheritdoc cref="AggregatorMessage.TaskDeclined.Excess"/>
        internal int Excess { get; init; }

        /// <summary>The order that gave this result.</summary>
        internal MaskingOrder? Order { get; init; }
    }

    /// <summary>The reply to a stage of secure aggregation has been computed.</summary>
    /// <param name="Reply">The reply, or null if there is none.</param>
    public sealed record Answered(StageOrder Order, SecAggReply? Reply, string? Refusal) : ClientInput;

    /// <summary>The update body has been uploaded.</summary>
    /// <param name="BytesPerSecond">The upload speed, or null if it was not measured.</param>
    public sealed record Uploaded(TaskKey Key, double? BytesPerSecond = null) : ClientInput;

    /// <summary>The update body could not be uploaded.</summary>
    public sealed record UploadFailed(TaskKey Key, string Reason) : ClientInput;

    /// <summary>
    /// An attempt to save or delete the finished update has ended. If saving failed, the node repeats the training after a
    /// restart.
    /// </summary>
    public sealed record Stored(string? Trouble) : ClientInput;

    /// <summary>
    /// An attempt to save a receipt has finished. If the attempt failed, only the aggregator has a copy of the receipt.
    /// </summary>
    public sealed record ReceiptKept(string? Trouble) : ClientInput;

    public sealed record TimerDue(ClientTimer Timer) : ClientInput;

    /// <summary>Sites have joined or left the region that this client represents.</summary>
    public sealed record Resized(long Examples, RegionSize Size) : ClientInput;

    /// <summary>Notify the aggregator that this client is leaving, and stop.</summary>
    public sealed record Leave : ClientInput;
}
