namespace FedActors.Core.Clients;

/// <summary>A sum protocol's work on an update before it is uploaded. It runs once, on the work pool.</summary>
public abstract record MaskingOrder(LocalUpdate.Ready Update, long Weight)
{
    /// <summary>The body to upload; null if the protocol refuses.</summary>
    /// <param name="refusal">Why it refuses, as a sentence.</param>
    public abstract LocalUpdate.Ready? Run(out string? refusal);
}

/// <summary>A sum protocol's slow answer to a request of the aggregator. It runs once, on the work pool.</summary>
public abstract class StageOrder(SecAggStage stage)
{
    public SecAggStage Stage => stage;

    /// <summary>The reply; null if there is none.</summary>
    /// <param name="refusal">Why the client will not answer, as a sentence; null if it does.</param>
    public abstract SecAggReply? Run(out string? refusal);
}
