using System.Numerics.Tensors;

namespace FedActors.Core.LastLayer;

/// <summary>
/// The sums over some rows from which a last layer is fitted: each class's count, each class's sum of the features, and the sum
/// of the features' products.
/// </summary>
internal sealed class ClassMoments(int classes, int width)
{
    /// <summary>The counts, then each class's sums, then the lower triangle of the products.</summary>
    public double[] Values { get; } = new double[CountValues(classes, width)];

    public int Classes => classes;

    /// <summary>The number of features.</summary>
    public int Width => width;

    public Span<double> Counts => Values.AsSpan(0, classes);

    public double Rows => TensorPrimitives.Sum<double>(Counts);

    /// <summary>The root mean square of all features.</summary>
    public double Magnitude =>
        Math.Sqrt(Enumerable.Range(0, width).Sum(each => Products[SymmetricSystem.At(each, each)]) / width / Rows);

    private Span<double> Sums => Values.AsSpan(classes, classes * width);

    private Span<double> Products => Values.AsSpan(classes * (1 + width));

    public static long CountValues(int classes, int width) => (classes * (1L + width)) + SymmetricSystem.PackedLength(width);

    public bool Has(int label) => label < classes && Counts[label] > 0;

    /// <param name="weight">The number of the class's rows that this one stands for.</param>
    public void Add(int label, ReadOnlySpan<double> features, double weight)
    {
        Counts[label] += weight;
        TensorPrimitives.MultiplyAdd(features, weight, SumOf(label), SumOf(label));
        AddProducts(Products, features, weight);
    }

    /// <summary>Turns these into the sums of features that are a multiple of the present ones.</summary>
    public void Rescale(double factor)
    {
        TensorPrimitives.Multiply(Sums, factor, Sums);
        TensorPrimitives.Multiply(Products, factor * factor, Products);
    }

    public double[] ComputeMean(int label) => [.. SumOf(label).ToArray().Select(sum => sum / Counts[label])];

    /// <summary>Returns the lower triangle of the features' covariance within the classes.</summary>
    public double[] ComputeCovariance()
    {
        double[] covariance = Products.ToArray();
        foreach (int label in Enumerable.Range(0, classes).Where(Has))
        {
            AddProducts(covariance, ComputeMean(label), -Counts[label]);
        }

        TensorPrimitives.Divide(covariance, Rows, covariance);
        return covariance;
    }

    /// <summary>
    /// Combines the sums of two cohorts for the same features. A site may be in both, so each class comes from the cohort that
    /// has more of its rows, and the covariances are averaged.
    /// </summary>
    public ClassMoments Combine(ClassMoments other)
    {
        var both = new ClassMoments(classes, width);
        foreach (int label in Enumerable.Range(0, classes).Where(label => Has(label) || other.Has(label)))
        {
            ClassMoments fuller = Counts[label] >= other.Counts[label] ? this : other;
            both.Add(label, fuller.ComputeMean(label), fuller.Counts[label]);
        }

        double share = both.Rows / (Rows + other.Rows);
        TensorPrimitives.MultiplyAdd(ComputeCovariance(), share * Rows, both.Products, both.Products);
        TensorPrimitives.MultiplyAdd(other.ComputeCovariance(), share * other.Rows, both.Products, both.Products);
        return both;
    }

    private static void AddProducts(Span<double> triangle, ReadOnlySpan<double> features, double weight)
    {
        for (int row = 0; row < features.Length; row++)
        {
            Span<double> line = triangle.Slice(SymmetricSystem.At(row, 0), row + 1);
            TensorPrimitives.MultiplyAdd(features[..line.Length], weight * features[row], line, line);
        }
    }

    private Span<double> SumOf(int label) => Sums.Slice(label * width, width);
}
