namespace FedActors.Analyses.Fitters.Additive;

/// <summary>A quadratic that replaces the training loss of absent sites, so that a fit keeps what they have taught.</summary>
/// <param name="Anchor">Their sums at the last weights that they evaluated.</param>
internal sealed record StandIn(LossPoint Anchor)
{
    // Sites without some class have almost no curvature for it, but their loss would rise if the model gave them that class.
    private const double CurvatureShareMin = 0.25;

    /// <summary>Averages the sums of a model's folds.</summary>
    public static StandIn Create(LossPoint[] folds) => new(new LossPoint(
        Average(folds, fold => fold.Weights), folds.Average(fold => fold.Loss), Average(folds, fold => fold.Gradient), 0)
    {
        Curvature = Average(folds, fold => fold.Curvature!),
    });

    public StandIn Scale(double factor) => new(Anchor.Add(Anchor, factor - 1));

    /// <param name="products">Those of the absent sites' rows.</param>
    public LossPoint Evaluate(float[] weights, CrossProducts products)
    {
        float[] curvature = Anchor.Curvature!, gradient = [.. Anchor.Gradient];
        (int width, double loss) = (weights.Length / curvature.Length, Anchor.Loss);

        // Twice the diagonal bounds the curvature of a softmax.
        double perRow = Math.Min(2, curvature.Length) / Math.Max(1.0, products.FindProduct(0, 0));
        for (int output = 0; output < curvature.Length; output++)
        {
            int start = output * width;
            double factor = perRow * Math.Max(curvature[output], CurvatureShareMin * curvature.Average());
            double[] step = [.. Enumerable.Range(start, width).Select(at => (double)weights[at] - Anchor.Weights[at])];
            foreach ((int term, double product) in products.Multiply(step).Index())
            {
                loss += step[term] * (gradient[start + term] + (factor * product / 2));
                gradient[start + term] += (float)(factor * product);
            }
        }

        return Anchor with { Weights = weights, Loss = loss, Gradient = gradient };
    }

    private static float[] Average(LossPoint[] folds, Func<LossPoint, float[]> select) =>
        [.. select(folds[0]).Select((_, at) => folds.Average(fold => select(fold)[at]))];
}
