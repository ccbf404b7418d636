using System.Numerics.Tensors;
using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.Cox;

/// <summary>The values of the model's terms, offsets and event indicators for a site's rows.</summary>
internal sealed class SiteDesign(Design design, ISiteData data)
{
    private readonly double[] _matrix = design.Matrix(data);
    private readonly double[]? _offset = design.Frame.Offset(data);

    public int Terms { get; } = design.Columns.Count;

    public double[] Events { get; } = design.Frame.Outcome(data);

    /// <summary>Writes a row's terms, then its offset.</summary>
    public void CopyRow(int row, Span<double> destination)
    {
        _matrix.AsSpan(row * Terms, Terms).CopyTo(destination);
        destination[Terms] = _offset?[row] ?? 0;
    }

    /// <summary>
    /// Returns the column means of the given rows, or zeros if there are no rows. The mean of a constant column is exact.
    /// </summary>
    public double[] Mean(IReadOnlyList<int> rows)
    {
        double[] mean = new double[Terms + 1], values = new double[Terms + 1];
        foreach ((int seen, int row) in rows.Index())
        {
            CopyRow(row, values);
            TensorPrimitives.Subtract(values, mean, values);
            TensorPrimitives.MultiplyAdd(values, 1.0 / (seen + 1), mean, mean);
        }

        return mean;
    }
}
