using System.Numerics.Tensors;

namespace FedActors.Core.LastLayer;

/// <summary>Linear discriminant analysis as a network's last layer. Decision record 115 explains the constants.</summary>
internal static class Discriminant
{
    /// <summary>The covariance moves this far towards a multiple of the identity.</summary>
    public const double Shrinkage = 0.03;

    /// <summary>Features are not Gaussian, so the method's own logits would be overconfident.</summary>
    public const double Temperature = 3;

    // The variance within the classes counts as at least this share of the features' mean square, which is their precision.
    private const double VarianceShareMin = 1e-5;

    // The share of a class that has no rows or no weight.
    private const double PriorMin = 1e-4;

    /// <summary>Replaces the layer's weights and biases in a model.</summary>
    /// <param name="weights">The classes' weights in the training loss; null if they are equal.</param>
    public static void Fit(ClassMoments moments, SumsLayout layout, ClassWeights? weights, Span<float> model)
    {
        (LinearLayer layer, SymmetricSystem system) = (layout.Layer, Factorise(moments));
        (double[] centre, double[] priors) = (FindCentre(moments), ListPriors(moments, weights));
        for (int label = 0; label < moments.Classes; label++)
        {
            // Centred means give the same probabilities with smaller weights.
            double[] offset = moments.Has(label) ? moments.ComputeMean(label) : [.. centre];
            TensorPrimitives.Subtract(offset, centre, offset);
            double[] slopes = system.Solve(offset);
            TensorPrimitives.Divide(slopes, Temperature, slopes);
            layout.Spread(slopes, model.Slice(layer.Weights.Offset + (label * layer.Inputs), layer.Inputs));
            double threshold = slopes.Select((slope, feature) => slope * (centre[feature] + (offset[feature] / 2))).Sum();
            model[layer.Biases.Offset + label] = (float)(Math.Log(priors[label]) - threshold);
        }
    }

    private static SymmetricSystem Factorise(ClassMoments moments)
    {
        double[] covariance = moments.ComputeCovariance();
        int[] diagonal = [.. Enumerable.Range(0, moments.Width).Select(each => SymmetricSystem.At(each, each))];
        double least = VarianceShareMin * moments.Magnitude * moments.Magnitude;
        double variance = Math.Max(diagonal.Average(at => covariance[at]), least);
        TensorPrimitives.Multiply(covariance, 1 - Shrinkage, covariance);
        Array.ForEach(diagonal, at => covariance[at] += Shrinkage * variance);
        return new SymmetricSystem(covariance, moments.Width);
    }

    private static double[] FindCentre(ClassMoments moments)
    {
        double[][] means = [.. Enumerable.Range(0, moments.Classes).Where(moments.Has).Select(moments.ComputeMean)];
        return [.. Enumerable.Range(0, moments.Width).Select(feature => means.Average(mean => mean[feature]))];
    }

    private static double[] ListPriors(ClassMoments moments, ClassWeights? weights)
    {
        double Weigh(int label) => weights switch
        {
            null => moments.Counts[label],
            { IsBalanced: true } => 1,
            _ => moments.Counts[label] * weights.Numbers.ElementAtOrDefault(label),
        };
        double[] totals = [.. Enumerable.Range(0, moments.Classes).Select(label => moments.Has(label) ? Weigh(label) : 0)];
        double all = totals.Sum();
        return Array.ConvertAll(totals, total => total > 0 ? total / all : PriorMin);
    }
}
