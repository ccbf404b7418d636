namespace FedActors.Analyses.Numerics;

/// <summary>A sum of losses that does not depend on the order of its terms, because each is rounded to a fixed point.</summary>
internal struct OrderlessSum
{
    private const double Unit = 1 << 28, TermMax = 1e10;

    private Int128 _sum;

    public readonly double Value => (double)_sum / Unit;

    public static double Total(IEnumerable<OrderlessSum> parts) =>
        new OrderlessSum { _sum = parts.Aggregate(Int128.Zero, (sum, part) => sum + part._sum) }.Value;

    /// <summary>A term that is too large or not a number counts as the largest.</summary>
    public void Add(double term) => _sum += (long)(Unit * (Math.Abs(term) < TermMax ? term : TermMax));
}
