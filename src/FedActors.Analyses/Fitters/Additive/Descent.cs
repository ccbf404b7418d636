namespace FedActors.Analyses.Fitters.Additive;

/// <summary>
/// The state of one L-BFGS fit. Losses and gradients omit the penalty, so the fit can continue under another one.
/// </summary>
/// <param name="Trial">The weights at which the sites evaluate next; null if the fit has converged.</param>
internal sealed record Descent(float[]? Trial)
{
    /// <summary>The best weights so far; null before the first round.</summary>
    public LossPoint? Best { get; init; }

    /// <summary>The latest accepted steps, oldest first.</summary>
    public IReadOnlyList<DescentStep>? Steps { get; init; }

    /// <summary>The number of rounds under the present penalty.</summary>
    public int Rounds { get; init; }
}

/// <summary>The sums over all sites at some weights.</summary>
/// <param name="Validation">The sum of the measure on the fit's validation rows.</param>
internal sealed record LossPoint(float[] Weights, double Loss, float[] Gradient, double Validation)
{
    /// <summary>For each output, the sum of <see cref="ModelLoss.EstimateCurvature"/>; null if the sites are fixed.</summary>
    public float[]? Curvature { get; init; }

    /// <summary>Adds a multiple of other rows' training loss at the same weights.</summary>
    public LossPoint Add(LossPoint other, double factor) => this with
    {
        Loss = Loss + (factor * other.Loss),
        Gradient = [.. Gradient.Zip(other.Gradient, (own, added) => (float)(own + (factor * added)))],
        Curvature = [.. Curvature!.Zip(other.Curvature!, (own, added) => (float)(own + (factor * added)))],
    };
}

/// <summary>A change of the weights, and the change of the gradient that it caused.</summary>
internal sealed record DescentStep(float[] Weights, float[] Gradient);
