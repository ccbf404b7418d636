using System.Diagnostics.CodeAnalysis;

namespace FedActors.Configuration.Options;

/// <summary>
/// A run that averages the sites' updates in rounds, or a node's own settings for such runs. With <c>run.rounds = 0</c>, one
/// round without updates evaluates the model.
/// </summary>
internal sealed record TrainingOptions : FederationOptions
{
    public TrainingOptions()
    {
    }

    [SetsRequiredMembers]
    public TrainingOptions(FederationOptions shared)
        : base(shared)
    {
    }

    public override RunKind Kind => RunKind.Training;

    public override bool TrainsModel => true;
}
