using System.Numerics.Tensors;

namespace FedActors.Core.Strategies;

/// <summary>
/// Gives more weight to sites where the current model has a high loss, so that accuracy becomes more uniform across sites.
/// </summary>
/// <remarks>
/// T. Li, M. Sanjabi, A. Beirami, V. Smith, "Fair resource allocation in federated learning", ICLR 2020, Algorithm 2, with L =
/// 1 / eta and both sums divided by L: w(t+1) = w(t) + sum_k F_k^q (w_k - w(t)) / sum_k (q F_k^(q-1) L |w_k - w(t)|^2 + F_k^q).
/// F_k is the received model's loss on the site's examples. With q = 0, this is the unweighted mean of the client models. F_k^q
/// could exceed the range of the exact sum, so all sites divide their terms of both sums by the last round's denominator, which
/// leaves the ratio unchanged.
/// </remarks>
/// <param name="settings">
/// The strategy's settings. <c>q</c> must be non-negative; larger values make accuracy more uniform across sites but slow down
/// convergence.
/// </param>
internal sealed class QFedAvg(IStrategySettings settings) : Strategy
{
    // Added to the loss, as in the authors' code, so that a zero loss does not give 0^(q-1).
    private const double LossMin = 1e-10;

    // The lower bound on the denominator of the server step; smaller values round to zero in the fixed-point sum. If all losses
    // fall far below those of the last round, the model stays unchanged until the sites' common scaling factor has adapted.
    private const double StepBoundMin = 1e-9;

    private readonly double _serverRate = settings.ServerRate(1);
    private readonly double _q = settings.Number("q", 1, 0, 100, "The fairness exponent: 0 weights all sites equally; larger "
        + "values favour sites with a high loss, but slow down learning.");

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

    /// <summary>
    /// Returns the logarithm of the common factor by which all sites divide their terms. In the first round, the factor is
    /// based on the loss of a model that gives all classes equal probability.
    /// </summary>
    private double LogUnit(CentreWork work) => work.Told(0) == 0 && work.Told(1) == 0
        ? _q * Math.Log(Math.Log(Math.Max(2, LayerOrder.OutputsOf(SharedLayout.ModelOf(work.Shape)))))
        : work.Told(1) + Math.Log(Math.Max(work.Told(0), StepBoundMin));

    public override long WeightOf(long examples) => 1;

    public override void Step(in ServerSlice slice) => ServerStep.Apply(slice, slice.Numbers[0] > 0 ? _serverRate / slice.Numbers[0] : 0);
}
