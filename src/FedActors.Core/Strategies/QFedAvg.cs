using System.Numerics.Tensors;

namespace FedActors.Core.Strategies;

/// <summary>Centres that the present model serves badly count for more, so that accuracy becomes more even among them.</summary>
/// <remarks>
/// T. Li, M. Sanjabi, A. Beirami, V. Smith, "Fair resource allocation in federated learning", ICLR 2020, Algorithm 2, with L = 1 / eta and both sums
/// divided by L: w(t+1) = w(t) + sum_k F_k^q (w_k - w(t)) / sum_k (q F_k^(q-1) L |w_k - w(t)|^2 + F_k^q). F_k is the loss of the received model on the
/// centre's own examples. With q = 0 it is the plain mean of the client models. All centres divide what they send for either sum by the same number,
/// the last round's denominator, which changes nothing of their ratio: F_k^q itself would leave the range of the exact sum.
/// </remarks>
/// <param name="settings"><c>q</c>, zero or more: greater is fairer and slower.</param>
internal sealed class QFedAvg(IStrategySettings settings) : Strategy
{
    // As in the authors' program: a loss of zero must not make 0^(q-1) of it.
    private const double LossMin = 1e-10;

    // Less is lost in the sum: where all losses have fallen far below the last round's, the model waits until the unit has followed them.
    private const double StepBoundMin = 1e-9;

    private readonly double _serverRate = settings.ServerRate(1);
    private readonly double _q = settings.Number("q", 1, 0, 100, "0 counts all centres alike; greater gives more to those that the model serves badly, and learns more slowly.");

    public override string Name => "qfedavg";

    public override IReadOnlyList<string> SharedNumbers { get; } = ["step-bound", "log-unit"];

    public override TrainingOutcome Train(CentreWork work)
    {
        TrainingOutcome outcome = work.Train(work.Model, work.Change, local: work.Task.Local with { EvaluateFirst = true });
        if (outcome is TrainingOutcome.Trained { GlobalModel: { } received })
        {
            double loss = received.Loss + LossMin, logUnit = LogUnit(work), share = Math.Exp((_q * Math.Log(loss)) - logUnit);
            double curvature = _q * share / loss * work.ParameterChangeSquared() / work.Task.Local.LearningRate;
            TensorPrimitives.Multiply(work.Change, (float)share, work.Change);
            work.Tell(0, curvature + share);
            work.Tell(1, logUnit);
        }

        return outcome;
    }

    /// <summary>Logarithm of what all centres divide by. A fresh model gives every class the same probability: that is the first round's loss.</summary>
    private double LogUnit(CentreWork work) => work.Told(0) == 0 && work.Told(1) == 0
        ? _q * Math.Log(Math.Log(Math.Max(2, LayerOrder.OutputsOf(SharedLayout.ModelOf(work.Shape)))))
        : work.Told(1) + Math.Log(Math.Max(work.Told(0), StepBoundMin));

    public override long WeightOf(long examples) => 1;

    public override void Step(in ServerSlice slice) => ServerStep.Apply(slice, slice.Numbers[0] > 0 ? _serverRate / slice.Numbers[0] : 0);
}
