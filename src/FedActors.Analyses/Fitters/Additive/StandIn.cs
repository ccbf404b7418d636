using FedActors.Analyses.Features;

namespace FedActors.Analyses.Fitters.Additive;

/// <summary>A quadratic that replaces the training loss of absent sites, so that a fit keeps what they have taught.</summary>
/// <param name="Anchor">Their sums at the last weights that they evaluated.</param>
internal sealed record StandIn(LossPoint Anchor)
{
    // Sites without some class have almost no curvature for it, but their loss would rise if the model gave them that class.
    private const double CurvatureShareMin = 0.25;

    /// <summary>The validation loss of the model for which it has its present weight; null if its weight is final.</summary>
    public double? ModelLoss { get; init; }

    /// <summary>Averages the sums of a model's folds.</summary>
    public static StandIn Create(LossPoint[] folds) => new(new LossPoint(
        Average(folds, fold => fold.Weights), folds.Average(fold => fold.Loss), Average(folds, fold => fold.Gradient), 0)
    {
        Curvature = Average(folds, fold => fold.Curvature!),
    });

    public StandIn Scale(double factor) => new(Anchor.Add(Anchor, factor - 1));

    /// <summary>A quadratic around a poor model would hold a good one back, so its weight falls with the model's loss.</summary>
    public StandIn Fade(double loss) =>
        ModelLoss is { } before && loss < before ? Scale(Math.Pow(loss / before, 2)) with { ModelLoss = loss } : this;

    /// <param name="products">Those of the absent sites' rows.</param>
    public LossPoint Evaluate(float[] weights, CrossProducts products, PlannedLabel label, Link link)
    {
        float[] curvature = Anchor.Curvature!, gradient = [.. Anchor.Gradient];
        (int width, double loss) = (weights.Length / curvature.Length, Anchor.Loss);
        double perRow = ChooseCaution(label, link) / Math.Max(1.0, products.FindProduct(0, 0));
        for (int output = 0; output < curvature.Length; output++)
        {
            int start = output * width;
            double factor = perRow * Math.Max(curvature[output], CurvatureShareMin * curvature.Average());
            double[] step = [.. Enumerable.Range(start, width).Select(at => (double)weights[at] - Anchor.Weights[at])];
            foreach ((int term, double product) in products.Multiply(step).Index())
            {
                // A term's rows can have far more curvature than the average row. Its slope gives a lower bound.
                double least = link == Link.Identity ? 0 : Math.Abs(gradient[start + term]) / 2;
                double lacking = Math.Max(0, least - (factor * products.FindProduct(term, term)));
                double rise = (factor * product) + (lacking * step[term]);
                loss += step[term] * (gradient[start + term] + (rise / 2));
                gradient[start + term] += (float)rise;
            }
        }

        return Anchor with { Weights = weights, Loss = loss, Gradient = gradient };
    }

    /// <summary>
    /// Too little curvature would let the fit overshoot where no present site can correct it. Twice the diagonal bounds that of a
    /// softmax. The products for an amount have no weights, although its large values have most of the Poisson loss's curvature.
    /// </summary>
    private static double ChooseCaution(PlannedLabel label, Link link) => label switch
    {
        { Outputs: > 1 } => 2,
        { Kind: LabelKind.Amount, Mean: > 0 } when link == Link.Log => 1 + Math.Pow(label.Deviation / label.Mean, 2),
        _ => 1,
    };

    private static float[] Average(LossPoint[] folds, Func<LossPoint, float[]> select) =>
        [.. select(folds[0]).Select((_, at) => folds.Average(fold => select(fold)[at]))];
}
