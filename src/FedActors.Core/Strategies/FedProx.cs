namespace FedActors.Core.Strategies;

/// <summary>
/// Sites minimise F_k(w) + mu/2 |w - w(t)|^2, which keeps sites with atypical data close to the received model.
/// </summary>
/// <remarks>
/// T. Li, A. K. Sahu, M. Zaheer, M. Sanjabi, A. Talwalkar, V. Smith, "Federated optimization in heterogeneous networks", MLSys
/// 2020, Algorithm 2. The setting <c>run.task-sizing</c> enables the paper's partial work by stragglers. With mu = 0, this
/// strategy equals FedAvg bit for bit.
/// </remarks>
/// <param name="settings">
/// The strategy's settings. <c>mu</c> is the non-negative coefficient of the proximal term; try 1 for strongly non-IID sites
/// and 0.001 for similar sites.
/// </param>
internal sealed class FedProx(IStrategySettings settings) : AveragingStrategy(settings.ServerRate(1))
{
    private readonly LocalObjective _objective = new() { Proximal = settings.Number("mu", 0.1, 0, 1e6,
        "How strongly each site's model is pulled towards the global model during local training. Try 1 for strongly non-IID "
        + "sites and 0.001 for similar sites; 0 is equivalent to FedAvg.") };

    public override string Name => "fedprox";

    public override bool TrainsPlainly => _objective.Proximal == 0;

    public override TrainingOutcome Train(CentreWork work) => work.Train(_objective);
}
