namespace FedActors.Analyses.Numerics;

/// <summary>Accumulates a sum of weighted outer products. The vectors are processed in blocks for speed.</summary>
internal sealed class OuterProducts(int size)
{
    private readonly RowBlock _block = new(size) { Rows = RowBlock.RowsMax };
    private readonly double[] _weights = new double[RowBlock.RowsMax], _sum = new double[SymmetricSystem.PackedLength(size)];
    private int _held;

    public void Add(ReadOnlySpan<double> vector, double weight)
    {
        if (weight == 0)
        {
            return;
        }

        for (int column = 0; column < size; column++)
        {
            _block[column][_held] = vector[column];
        }

        _weights[_held++] = weight;
        if (_held == RowBlock.RowsMax)
        {
            Packed();
        }
    }

    /// <summary>The lower triangle of the sum so far.</summary>
    public double[] Packed()
    {
        _block.Rows = _held;
        _block.AddCrossProducts(_weights, _sum);
        (_block.Rows, _held) = (RowBlock.RowsMax, 0);
        return _sum;
    }
}
