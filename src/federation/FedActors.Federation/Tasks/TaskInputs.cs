namespace FedActors.Federation.Tasks;

/// <summary>What the task of a built-in model was made from, so that the model can be trained again on other examples.</summary>
internal sealed record TaskInputs(FederationOptions Options, SiteExamples Examples)
{
    /// <summary>The layers of a dense model; null for a network that needs a trainer process.</summary>
    public ModelSpec? Spec { get; init; }

    /// <summary>The message that starts the network's trainer process; null for a dense model.</summary>
    public TrainerMessage.Start? Start { get; init; }
}
