using System.Numerics.Tensors;

namespace FedActors.Core.Queries;

/// <summary>The sum of the answers to one query, modulo 2^64. The masks cancel out once all sites have answered.</summary>
internal sealed class QuerySum(bool isMasked) : ISumWork, IClosedSum
{
    private const int PerValue = sizeof(long) / sizeof(float);

    private long[] _total = [];
    private float[] _body = [];

    public ReadOnlyMemory<long> Values => _total.AsMemory(0, Dimension);

    /// <remarks>Always true, because a body is read completely before it is added.</remarks>
    public bool IsIntact => true;

    public int RelativeSpeed => 16;

    public int Dimension { get; private set; }

    public int Count { get; private set; }

    public long TotalWeight => Count;

    public void Open(RoundEffect.OpenSum attempt, int dimension, IReadOnlyList<TensorShape> buffers)
    {
        (_total, Dimension, Count) = (_total.Length < dimension ? new long[dimension] : _total, dimension, 0);
        _total.AsSpan(0, dimension).Clear();
    }

    public string? Add(FoldOrder order, IUpdateSource body)
    {
        int length = Dimension + (isMasked ? 1 : 0);
        if (body.Length != length * PerValue)
        {
            return $"the answer has {body.Length / PerValue} values; the query asks for {length}";
        }

        ReadOnlySpan<long> values = MemoryMarshal.Cast<float, long>(body is UpdateVector vector ? vector.Values : Read(body));
        if (isMasked && (order.Keys is not { } keys || values[^1] != QueryTask.TagOf(keys)))
        {
            return "the answer is masked with keys that do not belong to this round";
        }

        TensorPrimitives.Add(Values.Span, values[..Dimension], _total);
        Count++;
        return null;
    }

    public IClosedSum Total() => this;

    public void MeanInto(Span<double> destination, int offset, double divisor) =>
        throw new InvariantBrokenException("The sum of answers has no mean.");

    public Sha256Digest Digest() => Sha256Digest.Of(MemoryMarshal.AsBytes(Values.Span));

    private ReadOnlySpan<float> Read(IUpdateSource body)
    {
        _body = _body.Length < body.Length ? new float[body.Length] : _body;
        body.Read(0, _body.AsSpan(0, body.Length));
        return _body.AsSpan(0, body.Length);
    }
}
