using System.Numerics.Tensors;

namespace FedActors.Core.Strategies;

/// <summary>
/// Trains a model that performs well at each site after one local gradient step: it minimises sum_k F_k(w - alpha grad F_k(w))
/// instead of sum_k F_k(w).
/// </summary>
/// <remarks>
/// A. Fallah, A. Mokhtari, A. Ozdaglar, "Personalized federated learning with theoretical guarantees: a model-agnostic
/// meta-learning approach", NeurIPS 2020, Algorithm 1. The first-order variant omits the Hessian, and the Hessian-free variant
/// approximates it by a difference of two gradients. Each step samples independent batches. A site's personal model is w after
/// one step of rate alpha on all its examples.
/// </remarks>
/// <param name="settings">
/// The strategy's settings: <c>alpha</c> is the learning rate of the adaptation step, <c>hessian-free</c> selects the
/// Hessian-free variant, and <c>delta</c> is the finite-difference step.
/// </param>
internal sealed class PerFedAvg(IStrategySettings settings) : AveragingStrategy(settings.ServerRate(1))
{
    private readonly double _alpha = settings.Number("alpha", 0.01, 1e-9, 1e3, "The learning rate of the single step with "
        + "which a site adapts the model.");
    private readonly bool _isHessianFree = settings.Flag("hessian-free", false, "Whether to approximate the Hessian term by "
        + "finite differences, which doubles the training time. If false, the term is omitted (the first-order variant).");
    private readonly double _delta = settings.Number("delta", 0.001, 1e-9, 1, "The finite-difference step between the two "
        + "gradients that approximate the Hessian.");

    public override string Name => "perfedavg";

    public override string? Flaw(LocalTraining local) => StrategyFlaws.UnlessPlainSgd(local,
        "Per-FedAvg supports only plain gradient steps");

    public override TrainingOutcome Train(CentreWork work)
    {
        float[] w = [.. work.Model], adapted = new float[w.Length], gradient = new float[w.Length], apart = new float[w.Length];
        int steps = work.Task.Local.StepsOn(work.Examples), draw = 0, done = 0;
        float beta = (float)work.Task.Local.LearningRate;
        double lossSum = 0;
        Evaluation? received = null;
        TrainingOutcome outcome;
        do
        {
            // Compute theta = w - alpha grad f(w; D), then the gradient at theta on a second batch D'.
            outcome = work.Gradient(done == 0 ? work.Model : w, gradient, ++draw);
            received ??= (outcome as TrainingOutcome.Trained)?.GlobalModel;
            TensorPrimitives.MultiplyAdd(gradient, (float)-_alpha, w, adapted);
            lossSum += (outcome as TrainingOutcome.Trained)?.TrainLoss ?? 0;
            outcome = outcome is TrainingOutcome.Failed ? outcome : work.Gradient(adapted, gradient, ++draw);
            if (_isHessianFree && outcome is TrainingOutcome.Trained)
            {
                outcome = Curvature(work, w, gradient, apart, ++draw);
                TensorPrimitives.MultiplyAdd(apart, (float)-_alpha, gradient, gradient);
            }

            if (outcome is TrainingOutcome.Failed)
            {
                return outcome;
            }

            TensorPrimitives.MultiplyAdd(gradient, -beta, w, w);
        }
        while (++done < steps && !work.Task.Enough.IsCancellationRequested);
        TensorPrimitives.Subtract(w, work.Model, work.Change);
        return (TrainingOutcome.Trained)outcome with { Steps = done, TrainLoss = lossSum / done, GlobalModel = received };
    }

    public override bool HasPersonalModels => true;

    public override TrainingOutcome Personalise(CentreWork work) =>
        work.Train(work.Model, work.Change, local: work.Task.Local with { Epochs = 1, BatchSize = 0, StepsMax = 1, LearningRate = _alpha });

    /// <summary>
    /// Approximates the Hessian-vector product H g by a central difference of gradients around w, on a third batch.
    /// </summary>
    private TrainingOutcome Curvature(CentreWork work, float[] w, float[] gradient, float[] product, int draw)
    {
        var place = new float[w.Length];
        var behind = new float[w.Length];
        TensorPrimitives.MultiplyAdd(gradient, (float)_delta, w, place);
        TrainingOutcome outcome = work.Gradient(place, product, draw);
        if (outcome is TrainingOutcome.Failed)
        {
            return outcome;
        }

        TensorPrimitives.MultiplyAdd(gradient, (float)-_delta, w, place);
        outcome = work.Gradient(place, behind, draw);
        TensorPrimitives.Subtract(product, behind, product);
        TensorPrimitives.Divide(product, (float)(2 * _delta), product);
        return outcome;
    }
}
