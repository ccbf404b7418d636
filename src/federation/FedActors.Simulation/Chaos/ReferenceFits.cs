using System.Numerics.Tensors;

namespace FedActors.Simulation.Chaos;

/// <summary>The log losses of a constant and of a fit to the pooled training rows, between which a model is placed.</summary>
internal sealed class ReferenceFits
{
    // With this many rows of each site, a difference of losses in a two-class world has a standard error below 0.01.
    private const int FreshRows = 1000;

    private readonly ExampleSet _fresh;

    /// <param name="sites">The sites whose training rows are pooled, and whose fresh rows are scored.</param>
    public ReferenceFits(UnlikeSites data, int[] sites)
    {
        _fresh = data.DrawFreshRows(sites, FreshRows);
        (float[][] means, float[] logShares) = FitClasses([.. sites.Select(data.DrawTrainingSet)]);
        ConstantLoss = FreshScore.Measure(_ => logShares, _fresh).Loss;
        PooledLoss = FreshScore.Measure(PredictPooled, _fresh).Loss;

        // The classes are normal with unit variance, so this discriminant is the maximum-likelihood fit, and needs no optimiser.
        float[] PredictPooled(float[] row) => [.. means.Zip(
            logShares, (mean, logShare) => logShare + TensorPrimitives.Dot(mean, row) - (TensorPrimitives.Dot(mean, mean) / 2))];
    }

    public double ConstantLoss { get; }

    public double PooledLoss { get; }

    /// <summary>
    /// The highest loss that is nearer to the pooled fit than to the constant. Nearness is a ratio, because the constant's loss
    /// is 1.4 times the pooled one in some worlds, and ten times in others.
    /// </summary>
    public double LossMax => Math.Sqrt(ConstantLoss * PooledLoss);

    /// <summary>Returns null if the exported model is good enough.</summary>
    /// <param name="best">The best model that the run has passed through.</param>
    public Violation? FindViolation(ModelVector exported, ModelVector best)
    {
        double loss = FreshScore.Measure(exported, _fresh).Loss;
        if (loss <= LossMax)
        {
            return null;
        }

        double bestLoss = FreshScore.Measure(best, _fresh).Loss;
        return new Violation(
            NameInvariant(loss, bestLoss),
            $"the exported model has a loss of {loss:0.000}; expected at most {LossMax:0.000}, between {PooledLoss:0.000} for a "
            + $"pooled fit and {ConstantLoss:0.000} for a constant. The best sampled round had {bestLoss:0.000}");
    }

    /// <summary>Grades the failure, so that a world with a known, mild one still shows a worse one.</summary>
    private string NameInvariant(double loss, double bestLoss)
    {
        if (loss - bestLoss > LossMax - PooledLoss)
        {
            return "best-model-is-kept";
        }

        return loss < ConstantLoss ? "near-pooled-fit" : "beats-constant";
    }

    private static (float[][] Means, float[] LogShares) FitClasses(ExampleSet[] sets)
    {
        int features = sets[0].FeatureCount, rows = sets.Sum(set => set.Count);
        int[] sizes = [.. Enumerable.Range(0, sets[0].ClassCount).Select(label => sets.Sum(set => set.Labels.Count(label)))];
        float[][] means = [.. sizes.Select(_ => new float[features])];
        foreach (ExampleSet set in sets)
        {
            for (int i = 0; i < set.Features.Length; i++)
            {
                int label = set.Labels[i / features];
                means[label][i % features] += set.Features[i] / sizes[label];
            }
        }

        return (means, [.. sizes.Select(size => (float)Math.Log((double)size / rows))]);
    }
}
