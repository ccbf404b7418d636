namespace FedActors.Core.Aggregation;

/// <summary>
/// Holds the part of a sum that exceeds the range of the int64 accumulators. Model buffers, such as the running variance of
/// unscaled inputs, can change far more than parameters are allowed to. Each large value is split exactly into a whole number
/// of fixed-size units and a remainder. The units are summed here, and the remainder is added to the int64 accumulators.
/// </summary>
internal sealed class LargeBuffers
{
    /// <summary>
    /// The maximum number of whole units into which one large value may be split. The limit keeps the weighted sum within 128
    /// bits.
    /// </summary>
    private const double UnitsMax = 1L << 40;

    private readonly Dictionary<int, Int128> _units = [];
    private double _unit;

    /// <summary>
    /// Splits each out-of-range buffer value into whole units and a remainder. Returns the update with the remainders in place
    /// of those values, or null if all buffer values are in range.
    /// </summary>
    public static Split? Of(IUpdateSource update, IReadOnlyList<TensorShape> buffers, float valueMax)
    {
        var split = new Split(update, Math.ScaleB(1, Math.ILogB(valueMax)));
        foreach (TensorShape buffer in buffers)
        {
            var values = new float[buffer.Length];
            update.Read(buffer.Offset, values);
            for (int i = 0; i < values.Length; i++)
            {
                if (Math.Abs(values[i]) > valueMax && Math.Truncate(values[i] / split.Unit) is > -UnitsMax and < UnitsMax and var units)
                {
                    split.Parts.Add((buffer.Offset + i, (long)units, (float)(values[i] - (units * split.Unit))));
                }
            }
        }

        return split.Parts.Count > 0 ? split : null;
    }

    /// <param name="weight">The update's weight; a negative weight subtracts the update.</param>
    public void Add(Split split, long weight)
    {
        _unit = split.Unit;
        foreach ((int index, long units, _) in split.Parts)
        {
            _units[index] = _units.GetValueOrDefault(index) + ((Int128)units * weight);
        }
    }

    /// <summary>
    /// Adds the contribution of the large buffer values to a range of the mean that was computed from the int64 accumulators.
    /// </summary>
    public void AddMeanTo(Span<double> mean, int offset, double divisor)
    {
        foreach ((int index, Int128 units) in _units)
        {
            if (index >= offset && index - offset < mean.Length)
            {
                mean[index - offset] += (double)units * _unit / divisor;
            }
        }
    }

    public void Clear() => _units.Clear();

    public sealed class Split(IUpdateSource update, double unit) : IUpdateSource
    {
        public double Unit => unit;

        public List<(int Index, long Units, float Remainder)> Parts { get; } = [];

        public int Length => update.Length;

        public void Read(int offset, Span<float> destination)
        {
            update.Read(offset, destination);
            foreach ((int index, _, float rest) in Parts)
            {
                if (index >= offset && index - offset < destination.Length)
                {
                    destination[index - offset] = rest;
                }
            }
        }
    }
}
