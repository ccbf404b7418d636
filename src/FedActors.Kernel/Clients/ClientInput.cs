namespace FedActors.Core.Clients;

public abstract record ClientInput
{
    private ClientInput()
    {
    }

    /// <summary>The process is up.</summary>
    /// <param name="Finished">
    /// The update that an earlier process of this node had finished and that was kept; null if there is none.
    /// </param>
    public sealed record Start(FinishedUpdate? Finished = null) : ClientInput;

    /// <summary>A new session exists, perhaps with another aggregator: nothing sent before is known to have arrived.</summary>
    /// <param name="Heartbeat">How often the aggregator wants to be greeted; null leaves it as it was.</param>
    /// <param name="Run">Which run it leads: what was done for another one is dropped. Null for the same as before.</param>
    public sealed record Connected(TimeSpan? Heartbeat = null, string? Run = null) : ClientInput;

    public sealed record FromAggregator(ClientMessage Message) : ClientInput;

    /// <summary>A global model is here.</summary>
    /// <param name="Digest">Which model it is: what it was asked for, and checked against.</param>
    /// <param name="BytesPerSecond">How fast it came; null if that was not measured.</param>
    public sealed record Fetched(TaskKey Key, Sha256Digest Digest, ModelVector Model, double? BytesPerSecond = null)
        : ClientInput;

    /// <summary>The global model could not be had.</summary>
    /// <param name="IsGone">Whether it has made room for younger ones, so that trying again is in vain.</param>
    public sealed record FetchFailed(TaskKey Key, string Reason, bool IsGone = false) : ClientInput;

    /// <summary>Training ended with an update.</summary>
    public sealed record Trained(TaskKey Key, LocalUpdate.Ready Update) : ClientInput;

    public sealed record TrainingFailed(TaskKey Key, string Reason) : ClientInput;

    public sealed record Masked(TaskKey Key, LocalUpdate.Ready Update) : ClientInput;

    /// <summary>The update could not be masked.</summary>
    /// <param name="IsSpoilt">Whether it is the update's fault, so that it could not be masked in another attempt either.</param>
    public sealed record MaskingFailed(TaskKey Key, string Reason, bool IsSpoilt) : ClientInput;

    /// <summary>The answer to a stage of secure aggregation is computed.</summary>
    /// <param name="Reply">The answer; null if there is none.</param>
    public sealed record Answered(StageOrder Order, SecAggReply? Reply, string? Refusal) : ClientInput;

    /// <summary>The update's body has been handed over.</summary>
    /// <param name="BytesPerSecond">How fast it went; null if that was not measured.</param>
    public sealed record Uploaded(TaskKey Key, double? BytesPerSecond = null) : ClientInput;

    /// <summary>The update's body could not be handed over.</summary>
    public sealed record UploadFailed(TaskKey Key, string Reason) : ClientInput;

    /// <summary>
    /// The finished update has been kept or dropped, or could not be: then a later process of this node trains again.
    /// </summary>
    public sealed record Stored(string? Trouble) : ClientInput;

    /// <summary>A receipt has been kept, or could not be: then nobody has it but the aggregator.</summary>
    public sealed record ReceiptKept(string? Trouble) : ClientInput;

    public sealed record TimerDue(ClientTimer Timer) : ClientInput;

    /// <summary>This client is a region, and its sites have changed.</summary>
    public sealed record Resized(long Examples, RegionSize Size) : ClientInput;

    /// <summary>Leave: say goodbye and stop.</summary>
    public sealed record Leave : ClientInput;
}
