using System.Numerics.Tensors;

namespace FedActors.Core.Aggregation.Robust;

/// <summary>
/// A round's updates as the input of a robust rule: n rows in slot order, processed block by block on all threads. Each thread
/// uses O(block size * n) memory, plus O(n^2) for distances. The order of summation depends only on n and the update length d.
/// </summary>
internal sealed class KeptUpdates
{
    internal const int BlockLengthMax = 1 << 13;

    // Each thread reads 4 MiB at a time, and the partial sums of all threads together use at most 64 MiB.
    private const int BlockLengthMin = 64, BlockCellsMax = 1 << 20, SumCellsMax = 1 << 23, StripsMax = 64;

    // These sizes let the data for one sorting or weighted-sum step fit in the L1 cache.
    private const int SortedCellsMax = 1 << 12, MixedLength = 1 << 10;

    private readonly IUpdateSource[] _rows;
    private readonly IRangeRunner _runner;
    private readonly ulong _seed;
    private readonly RoundNumber _round;
    private readonly int _blockLength = BlockLengthMax;

    internal KeptUpdates(IUpdateSource[] rows, IRangeRunner runner, ulong seed, RoundNumber round)
    {
        (_rows, _runner, _seed, _round) = (rows, runner, seed, round);
        while (_blockLength > BlockLengthMin && (long)_blockLength * rows.Length > BlockCellsMax)
        {
            _blockLength /= 2;
        }
    }

    public int Count => _rows.Length;

    public int Dimension => _rows[0].Length;

    /// <summary>Where each row came from. Only an <see cref="IOwnRule"/> reads it.</summary>
    internal IReadOnlyList<FoldOrder> Origins { get; init; } = [];

    /// <summary>Returns a copy of one whole update.</summary>
    internal float[] Copy(int row)
    {
        var values = new float[Dimension];
        _rows[row].Read(0, values);
        return values;
    }

    public KeptUpdates Only(IEnumerable<int> rows) => new([.. rows.Select(row => _rows[row])], _runner, _seed, _round);

    /// <summary>
    /// Returns ||x_i - x_j||^2 for all pairs of updates, as float64[n, n]. The distance between equal updates is exactly 0.
    /// Takes n^2 d / 2 multiplications.
    /// </summary>
    /// <remarks>
    /// The distances are computed from inner products in float64, with an error below d 2^-50 times the squared norms.
    /// </remarks>
    public double[,] SquaredDistances()
    {
        InnerProducts products = Sum(Count * Count, () => new InnerProducts(Count), (sums, block) => sums.Add(block), (sums, more) => sums.Add(more));
        var distances = new double[Count, Count];
        for (int i = 0; i < Count; i++)
        {
            for (int j = 0; j < Count; j++)
            {
                distances[i, j] = Math.Max(0, products[i, i] + products[j, j] - (2 * products[i, j]));
            }
        }

        return distances;
    }

    /// <summary>Returns ||x_i - point|| for every update, as float64[n].</summary>
    public double[] DistancesTo(double[] point)
    {
        double[] squares = Sum(Count, () => new double[Count], (sums, block) =>
        {
            for (int row = 0; row < sums.Length; row++)
            {
                sums[row] += Widened.SquaredDistance(block[row], point.AsSpan(block.Offset, block.Length));
            }
        }, (sums, more) => TensorPrimitives.Add(sums, more, sums));
        return [.. squares.Select(Math.Sqrt)];
    }

    /// <summary>Sets the aggregate to the mean of the given updates.</summary>
    public void Mean(int[] rows, double[] aggregate) => Only(rows).Mix([.. Enumerable.Repeat(1.0 / rows.Length, rows.Length)], aggregate);

    /// <summary>Computes a weighted sum in place: aggregate = kept * aggregate + sum_i shares_i * x_i.</summary>
    public void Mix(double[] shares, double[] aggregate, double kept = 0) => Walk(StripsMax, (_, block) =>
    {
        for (int offset = 0; offset < block.Length; offset += MixedLength)
        {
            int length = Math.Min(MixedLength, block.Length - offset);
            Span<double> result = aggregate.AsSpan(block.Offset + offset, length);
            TensorPrimitives.Multiply(result, kept, result);
            for (int row = 0; row < shares.Length; row++)
            {
                Widened.AddScaled(block[row].Slice(offset, length), shares[row], result);
            }
        }
    });

    /// <summary>Computes each element of the aggregate from the updates' sorted values at that index.</summary>
    /// <param name="rule">Receives a few columns at a time, and is called from several threads concurrently.</param>
    public void ByColumn(double[] aggregate, ColumnRule rule)
    {
        var network = new SortingNetwork(Count);
        int width = Math.Max(SortingNetwork.Lanes, SortedCellsMax / Count / SortingNetwork.Lanes * SortingNetwork.Lanes);
        Walk(StripsMax, (_, block) =>
        {
            float[] rented = ArrayPool<float>.Shared.Rent(Count * width);
            Span<float> columns = rented.AsSpan(0, Count * width);
            columns.Clear();
            for (int offset = 0; offset < block.Length; offset += width)
            {
                int length = Math.Min(width, block.Length - offset);
                for (int row = 0; row < Count; row++)
                {
                    // Adding zero turns negative zero into positive zero.
                    TensorPrimitives.Add(block[row].Slice(offset, length), 0f, columns.Slice(row * width, length));
                }

                network.Sort(columns, width);
                Span<double> result = aggregate.AsSpan(block.Offset + offset, length);
                result.Clear();
                rule(new SortedColumns(columns, width), result);
            }

            ArrayPool<float>.Shared.Return(rented);
        });
    }

    /// <summary>
    /// Adds independent Gaussian noise to every element. The noise is determined by the run's random seed and the round.
    /// </summary>
    public void AddNoise(double deviation, double[] aggregate)
    {
        if (deviation == 0)
        {
            return;
        }

        int blocks = (aggregate.Length + BlockLengthMax - 1) / BlockLengthMax;
        _runner.Run(blocks, part =>
        {
            var random = new SeededRandom(_seed, _round.Value, part, RandomPurpose.AggregateNoise);
            int begin = part * BlockLengthMax, end = Math.Min(aggregate.Length, begin + BlockLengthMax);
            for (int i = begin; i < end; i++)
            {
                aggregate[i] += deviation * random.NextGaussian();
            }
        });
    }

    /// <summary>
    /// Computes a sum over all columns. Each strip (a contiguous range of columns) has its own partial sum, and the partial
    /// sums are added in strip order.
    /// </summary>
    private TSums Sum<TSums>(int cells, Func<TSums> open, Action<TSums, ColumnBlock> add, Action<TSums, TSums> merge)
        where TSums : class
    {
        var sums = new TSums?[Math.Clamp(SumCellsMax / cells, 1, StripsMax)];
        Walk(sums.Length, (strip, block) => add(sums[strip] ??= open(), block));
        TSums total = sums[0]!;
        foreach (TSums? more in sums.Skip(1))
        {
            if (more is not null)
            {
                merge(total, more);
            }
        }

        return total;
    }

    /// <summary>
    /// Splits the columns into at most the given number of strips, and visits the blocks of each strip in order.
    /// </summary>
    private void Walk(int strips, Action<int, ColumnBlock> body)
    {
        int blocks = (int)(((long)Dimension + _blockLength - 1) / _blockLength);
        strips = Math.Min(strips, blocks);
        _runner.Run(strips, strip =>
        {
            using var block = new ColumnBlock(_rows, _blockLength);
            for (long at = (long)blocks * strip / strips; at < (long)blocks * (strip + 1) / strips; at++)
            {
                int offset = (int)at * _blockLength;
                block.MoveTo(offset, Math.Min(_blockLength, Dimension - offset));
                body(strip, block);
            }
        });
    }
}
