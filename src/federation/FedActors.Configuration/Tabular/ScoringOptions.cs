using System.Diagnostics.CodeAnalysis;

namespace FedActors.Configuration.Tabular;

/// <summary>A study that trains nothing, and scores a saved model on the sites' test rows.</summary>
internal sealed record ScoringOptions : StudyOptions
{
    [SetsRequiredMembers]
    public ScoringOptions(FederationOptions shared, StudyPlan plan, StartingModel scored)
        : base(shared with { Model = shared.Model with { From = scored } }, plan)
    {
    }

    /// <summary>The model in <c>model.from</c>.</summary>
    public StartingModel Scored => Model.From!;
}
