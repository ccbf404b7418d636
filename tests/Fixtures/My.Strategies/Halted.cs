using FedActors.Core.Clients;
using FedActors.Core.Strategies;

namespace My.Strategies;

/// <summary>Overrides only the site's half of a strategy. Sites return the model unchanged, so the model never changes.</summary>
[StrategyName("halted")]
public sealed class Halted(IStrategySettings settings) : AveragingStrategy(settings.ServerRate(1))
{
    public override string Name => "halted";

    public override TrainingOutcome Train(CentreWork work) => work.Take(null);
}
