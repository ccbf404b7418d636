using System.Numerics.Tensors;

namespace FedActors.Core.Strategies;

/// <summary>
/// Each site trains a personal model in addition to the global one, regularised towards the global model: v_k = v_k - eta (grad
/// F_k(v_k) + lambda (v_k - w(t))). The personal model never leaves the site.
/// </summary>
/// <remarks>
/// T. Li, S. Hu, A. Beirami, V. Smith, "Ditto: fair and robust federated learning through personalization", ICML 2021,
/// Algorithm 1. The global model is trained independently of the personal models, with any <c>aggregation.rule</c>.
/// </remarks>
/// <param name="settings">
/// The strategy's settings. With <c>lambda</c> = 0, personal models are trained purely locally; larger values keep them closer
/// to the global model.
/// </param>
internal sealed class Ditto(IStrategySettings settings) : AveragingStrategy(settings.ServerRate(1))
{
    private const string Personal = "personal";

    private readonly double _lambda = settings.Number("lambda", 1, 0, 1e6, "How strongly a site's personal model is pulled "
        + "towards the global model; with 0, each personal model is trained independently.");

    public override string Name => "ditto";

    public override TrainingOutcome Train(CentreWork work)
    {
        float[] anchor = [.. work.Model], start = work.Recall(Personal) ?? anchor, own = new float[work.Length];
        TrainingOutcome outcome = work.Train(start, own, new LocalObjective { Proximal = _lambda, Anchor = anchor }, draw: 1);
        if (outcome is TrainingOutcome.Failed)
        {
            return outcome;
        }

        TensorPrimitives.Add(own, start, own);
        work.Memory.Save(Personal, work.Task.Round, own, isProvisional: false);
        return work.Train();
    }

    public override bool HasPersonalModels => true;

    public override TrainingOutcome Personalise(CentreWork work) => work.Take(work.Recall(Personal));
}
