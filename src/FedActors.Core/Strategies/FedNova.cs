using System.Numerics.Tensors;

namespace FedActors.Core.Strategies;

/// <summary>
/// Each update is divided by the amount of local training that produced it, and the mean update is multiplied by the mean
/// amount of training. Sites that take more steps therefore do not pull the model towards their local optimum.
/// </summary>
/// <remarks>
/// J. Wang, Q. Liu, H. Liang, G. Joshi, H. V. Poor, "Tackling the objective inconsistency problem in heterogeneous federated
/// optimization", NeurIPS 2020, equations 4 and 8: w(t+1) = w(t) + tau_eff sum_k p_k (w_k - w(t)) / |a_k|, with tau_eff = sum_k
/// p_k |a_k|. If mu is not 0, the authors' code uses the mean number of steps for tau_eff; this class follows the paper. With
/// equal steps and plain SGD, it equals FedAvg.
/// </remarks>
/// <param name="settings">
/// The strategy's settings. <c>mu</c> is the non-negative coefficient of a proximal term, as in FedProx.
/// </param>
internal sealed class FedNova(IStrategySettings settings) : Strategy
{
    private readonly double _serverRate = settings.ServerRate(1);
    private readonly double _mu = settings.Number("mu", 0, 0, 1e6, "The strength of the proximal term, as in FedProx; 0 "
        + "disables it. With FedNova, each site reports its number of local steps, which must not exceed 16777216.");

    public override string Name => "fednova";

    public override IReadOnlyList<string> SharedNumbers { get; } = ["effective-steps"];

    /// <remarks>float32 represents every integer up to this value exactly.</remarks>
    public override double SharedNumberMax => 1 << 24;

    public override string? Flaw(LocalTraining local) =>
        local.Optimizer != LocalOptimizer.Sgd ? "FedNova cannot normalise updates that were trained with Adam: set "
            + "training.optimizer = sgd"
        : local.Momentum != 0 && _mu != 0 ? "FedNova cannot normalise updates that use both momentum and a proximal term: set "
            + "training.momentum = 0 or strategy.fednova.mu = 0"
        : null;

    public override TrainingOutcome Train(CentreWork work)
    {
        TrainingOutcome outcome = work.Train(_mu == 0 ? null : new LocalObjective { Proximal = _mu });
        if (outcome is TrainingOutcome.Trained { Steps: > 0 } trained)
        {
            double amount = LocalWork.Of(trained.Steps, work.Task.Local, _mu);
            TensorPrimitives.Divide(work.Change, (float)amount, work.Change);
            work.Tell(0, amount);
        }

        return outcome;
    }

    public override void Step(in ServerSlice slice) => ServerStep.Apply(slice, _serverRate * slice.Numbers[0]);
}
