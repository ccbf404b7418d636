using System.Buffers;

namespace FedActors.Learning.Tabular;

/// <summary>
/// Computes the Shapley values of layers against one reference row, because a model file has no training rows. The columns
/// change from the reference to the row one by one, so the steps add up to the margin. With hidden layers the order matters, and
/// the steps are averaged over fixed random orders and their reverses (Mitchell et al., 2022).
/// </summary>
internal sealed class LayerShap
{
    private const int OrderPairs = 16;

    private readonly TrainedModel _model;
    private readonly Func<ReadOnlySpan<float>, double[]> _computeMargins;
    private readonly Range[] _features;
    private readonly float[] _reference;
    private readonly double[] _biases;
    private readonly List<int[]> _orders = [];

    public LayerShap(TrainedModel model, Func<ReadOnlySpan<float>, double[]> computeMargins)
    {
        IReadOnlyList<SchemaColumn> columns = model.Card.Schema!.Columns;
        (_model, _computeMargins) = (model, computeMargins);
        (_features, _reference) = (new Range[columns.Count], new float[model.Spec.Features]);
        for (int at = 0, first = 0; at < columns.Count; first += columns[at++].Width)
        {
            SchemaColumn column = columns[at];
            _features[at] = first..(first + column.Width);
            if (column.HasCategories)
            {
                _reference[first + column.Categories.ToList().IndexOf(column.FillCategory ?? column.Categories[0])] = 1;
            }
        }

        _biases = computeMargins(_reference);
        var random = new SeededRandom(0, 0, 0, RandomPurpose.DataGeneration);
        for (int pair = 0; pair < OrderPairs; pair++)
        {
            int[] order = [.. Enumerable.Range(0, columns.Count).OrderBy(_ => random.NextInt(int.MaxValue))];
            _orders.AddRange(order, [.. Enumerable.Reverse(order)]);
        }
    }

    public string Note => "they compare the row with one that has mean numbers and default levels"
        + (IsLinear ? "" : $", and are estimates from {_orders.Count} orders of the columns");

    private bool IsLinear => _model.Spec.Sizes.Count == 2;

    /// <inheritdoc cref="IModelPart.AddContributions"/>
    public void Add(ReadOnlySpan<float> row, double[][] sums)
    {
        for (int output = 0; output < sums.Length; output++)
        {
            sums[output][^1] += _biases[output];
        }

        if (IsLinear)
        {
            AddTerms(row, sums);
            return;
        }

        foreach (int[] order in _orders)
        {
            AddSteps(row, order, sums);
        }
    }

    private void AddTerms(ReadOnlySpan<float> row, double[][] sums)
    {
        ReadOnlySpan<float> weights = _model.Parameters[_model.Spec.Shape.Tensors[0]];
        for (int column = 0; column < _features.Length; column++)
        {
            for (int at = _features[column].Start.Value; at < _features[column].End.Value; at++)
            {
                double change = (row[at] - _reference[at]) * _model.OutputScale.Deviation;
                for (int output = 0; output < sums.Length; output++)
                {
                    sums[output][column] += change * weights[(output * row.Length) + at];
                }
            }
        }
    }

    private void AddSteps(ReadOnlySpan<float> row, int[] order, double[][] sums)
    {
        int length = checked(order.Length * row.Length);
        float[] path = ArrayPool<float>.Shared.Rent(length), mixed = [.. _reference];
        for (int step = 0; step < order.Length; step++)
        {
            row[_features[order[step]]].CopyTo(mixed.AsSpan(_features[order[step]]));
            mixed.CopyTo(path, step * row.Length);
        }

        double[] margins = [.. _biases, .. _computeMargins(path.AsSpan(0, length))];
        ArrayPool<float>.Shared.Return(path);
        for (int at = 0; at + sums.Length < margins.Length; at++)
        {
            sums[at % sums.Length][order[at / sums.Length]] += (margins[at + sums.Length] - margins[at]) / _orders.Count;
        }
    }
}
