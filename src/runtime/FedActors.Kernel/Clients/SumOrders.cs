namespace FedActors.Core.Clients;

/// <summary>
/// The processing, such as masking, that is applied to an update before the upload. It runs once, on the work pool.
/// </summary>
internal abstract record MaskingOrder(LocalUpdate.Ready Update, long Weight)
{
    /// <summary>Shows the body while <see cref="Run"/> produces it; null if it is available only afterwards.</summary>
    internal GrowingUpdate? Growing { get; init; }

    /// <summary>Returns the body to upload, or null if the protocol refuses the update.</summary>
    /// <param name="refusal">The reason for the refusal.</param>
    public abstract LocalUpdate.Ready? Run(out string? refusal);
}

/// <summary>
/// Computes a client's reply to a secure aggregation request from the aggregator. The computation is expensive and runs once,
/// on the work pool.
/// </summary>
internal abstract class StageOrder(SecAggStage stage)
{
    public SecAggStage Stage => stage;

    /// <summary>Returns the reply, or null if there is none.</summary>
    /// <param name="refusal">The reason why the client refuses to reply, or null if it replies.</param>
    public abstract SecAggReply? Run(out string? refusal);
}
