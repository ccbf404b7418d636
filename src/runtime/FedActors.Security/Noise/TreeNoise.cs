using System.Numerics.Tensors;

namespace FedActors.Security.Noise;

/// <summary>
/// Generates the noise of each prefix sum from a binary tree of noisy nodes. After t steps, the noise combines one node per set
/// bit of t.
/// </summary>
/// <remarks>
/// P. Kairouz et al., "Practical and private (deep) learning without sampling or shuffling", ICML 2021 (DP-FTRL). The efficient
/// estimator combines each node with its children: J. Honaker, "Efficient use of differentially private binary trees", 2015. It
/// reduces the variance of a node of height h from 1 to 1 / (2 - 2^-h). Memory use is one vector per level.
/// </remarks>
internal sealed class TreeNoise
{
    public const long StepsMax = 1L << 40;

    private readonly List<double[]> _nodes = [];
    private readonly Action<Span<double>> _draw;
    private readonly int _dimension;
    private readonly bool _isEfficient;
    private readonly Stack<double[]> _spares = [];

    /// <summary>Creates an empty tree.</summary>
    /// <param name="isEfficient">Whether to use Honaker's estimator, which combines each node with its children.</param>
    /// <param name="draw">Fills a vector with the independent noise of one node.</param>
    public TreeNoise(int dimension, bool isEfficient, Action<Span<double>> draw)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(dimension);
        (_dimension, _isEfficient, _draw) = (dimension, isEfficient, draw);
    }

    public long Steps { get; private set; }

    /// <summary>Advances one step and writes the noise for the sum of all steps since the last restart.</summary>
    public void Next(Span<double> destination)
    {
        if (destination.Length != _dimension)
        {
            throw new ArgumentException(
                $"The destination has {destination.Length} elements; expected {_dimension}.", nameof(destination));
        }

        if (Steps == StepsMax)
        {
            throw new InvalidOperationException(
                $"The tree is full after {StepsMax} steps. Call Restart to begin a new tree, and count the restart in the "
                + "privacy accounting.");
        }

        Grow();
        destination.Clear();
        for (int level = 0; level < _nodes.Count; level++)
        {
            if ((Steps >> level & 1) == 1)
            {
                TensorPrimitives.Add(destination, _nodes[level], destination);
            }
        }
    }

    /// <summary>Discards the tree, so that the next step starts a new one. Earlier sums keep their noise.</summary>
    public void Restart()
    {
        Steps = 0;
        _nodes.ForEach(node => Array.Clear(node));
    }

    /// <summary>Creates the next leaf and every node that it completes. The highest new node replaces its children.</summary>
    private void Grow()
    {
        double[] right = Drawn();
        int level = 0;
        for (long left = Steps; (left & 1) == 1; left >>= 1, level++)
        {
            double[] joined = Drawn();
            if (_isEfficient)
            {
                // The node and its children estimate the same sum, so combine them with inverse-variance weights.
                double own = 1 / (2 - Math.ScaleB(1, -(level + 1)));
                TensorPrimitives.AddMultiply(_nodes[level], right, 1 - own, right);
                TensorPrimitives.MultiplyAdd(joined, own, right, joined);
            }

            _spares.Push(right);
            right = joined;
        }

        if (level == _nodes.Count)
        {
            _nodes.Add(right);
        }
        else
        {
            _spares.Push(_nodes[level]);
            _nodes[level] = right;
        }

        Steps++;
    }

    private double[] Drawn()
    {
        double[] node = _spares.Count > 0 ? _spares.Pop() : new double[_dimension];
        _draw(node);
        return node;
    }
}
