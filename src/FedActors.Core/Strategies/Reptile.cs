namespace FedActors.Core.Strategies;

/// <summary>
/// Trains a model that each site can adapt in a few steps: phi = phi + epsilon mean_k (W_k - phi), where W_k is phi after local
/// training.
/// </summary>
/// <remarks>
/// A. Nichol, J. Achiam, J. Schulman, "On first-order meta-learning algorithms", 2018, Algorithm 2 (batched version). epsilon
/// is the server's learning rate. All sites have equal weight. A site's personal model is phi after its local training.
/// </remarks>
/// <param name="settings">The strategy's settings. Only the server's learning rate is read.</param>
internal sealed class Reptile(IStrategySettings settings) : AveragingStrategy(settings.ServerRate(0.5))
{
    public override string Name => "reptile";

    public override long WeightOf(long examples) => 1;

    public override bool HasPersonalModels => true;

    public override TrainingOutcome Personalise(CentreWork work) => work.Train();
}
