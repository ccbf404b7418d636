using System.Numerics;

namespace FedActors.Analyses.SiteModels;

/// <summary>The rows of many <see cref="InputBlock"/>s, packed by column.</summary>
internal sealed class PackedInputs
{
    private readonly ModelFeatures _features;
    private readonly NumberColumn[] _values, _encoded;
    private readonly Dictionary<int, string> _problems = [];
    private readonly List<string[]> _written = [];

    /// <param name="blocks">Together they have exactly <paramref name="rows"/> rows. Each may reuse the one before it.</param>
    public PackedInputs(ModelFeatures features, int rows, IEnumerable<InputBlock> blocks)
    {
        NumberColumn.Builder[] Create(int count) => [.. Enumerable.Range(0, count).Select(_ => new NumberColumn.Builder(rows))];
        NumberColumn.Builder[] values = Create(features.Schema.Columns.Count), encoded = Create(new InputBlock(features).Width);
        (_features, Truths) = (features, new double[rows]);
        int next = 0;
        foreach (InputBlock block in blocks)
        {
            block.Truths.CopyTo(Truths, next);
            _written.AddRange(features.WrittenColumns is [] ? [] : block.Written);
            for (int row = 0; row < block.Count; row++, next++)
            {
                Add(block.GetValues(row), values);
                Add(block.Encoded.Slice(row * encoded.Length, encoded.Length), encoded);
                if (block.Problems[row] is { } problem)
                {
                    _problems[next] = problem;
                }
            }
        }

        (_values, _encoded) = (Array.ConvertAll(values, each => each.Build()), Array.ConvertAll(encoded, each => each.Build()));
    }

    /// <inheritdoc cref="InputBlock.Truths"/>
    public double[] Truths { get; }

    public double[] CopyColumn(int column) => _values[column].ToArray();

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public InputBlock Select(int[] rows)
    {
        var block = new InputBlock(_features);
        foreach (int row in rows)
        {
            block.Problems[block.Add(_written is [] ? [] : _written[row], Truths[row])] = _problems.GetValueOrDefault(row);
        }

        var cells = new double[rows.Length];
        for (int column = 0; column < _values.Length; column++)
        {
            _values[column].Gather(rows, cells);
            for (int at = 0; at < cells.Length; at++)
            {
                block.GetValues(at)[column] = cells[at];
            }
        }

        Span<float> encoded = block.Encoded;
        for (int feature = 0; feature < _encoded.Length; feature++)
        {
            _encoded[feature].Gather(rows, cells);
            for (int at = 0; at < cells.Length; at++)
            {
                encoded[(at * _encoded.Length) + feature] = (float)cells[at];
            }
        }

        return block;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Add<T>(Span<T> row, NumberColumn.Builder[] columns)
        where T : INumberBase<T>
    {
        for (int column = 0; column < columns.Length; column++)
        {
            columns[column].Add(double.CreateTruncating(row[column]));
        }
    }
}
