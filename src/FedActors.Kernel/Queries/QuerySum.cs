using System.Numerics.Tensors;

namespace FedActors.Core.Queries;

/// <summary>The sum of the answers to one query, modulo 2^64. Masks cancel in it once all sites have answered.</summary>
internal sealed class QuerySum(bool isMasked) : ISumWork, IClosedSum
{
    private const int PerValue = sizeof(long) / sizeof(float);

    private long[] _total = [];
    private long[] _body = [];

    public ReadOnlyMemory<long> Values => _total;

    /// <remarks>A body is read completely before it is added.</remarks>
    public bool IsIntact => true;

    public int Dimension => _total.Length;

    public int Count { get; private set; }

    public long TotalWeight => Count;

    public void Open(RoundEffect.OpenSum attempt, int dimension, IReadOnlyList<TensorShape> buffers)
    {
        int length = dimension + (isMasked ? 1 : 0);
        (_total, _body, Count) = (new long[dimension], _body.Length == length ? _body : new long[length], 0);
    }

    public string? Add(FoldOrder order, IUpdateSource body)
    {
        if (body.Length != _body.Length * PerValue)
        {
            return $"the answer has {body.Length / PerValue} values; the query asks for {_body.Length}";
        }

        body.Read(0, MemoryMarshal.Cast<long, float>(_body.AsSpan()));
        if (isMasked && (order.Keys is not { } keys || _body[^1] != QueryTask.TagOf(keys)))
        {
            return "the answer is masked with other keys than this round's";
        }

        TensorPrimitives.Add(_total, _body.AsSpan(0, _total.Length), _total);
        Count++;
        return null;
    }

    public IClosedSum Total() => this;

    public void MeanInto(Span<double> destination, int offset, double divisor) =>
        throw new InvariantBrokenException("The sum of answers has no mean.");

    public Sha256Digest Digest() => Sha256Digest.Of(MemoryMarshal.AsBytes(_total.AsSpan()));
}
