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

    private int AnswerLength => Dimension + (isMasked ? 1 : 0);

    public void Open(RoundEffect.OpenSum attempt, int dimension, IReadOnlyList<TensorShape> buffers) => Open(dimension);

    public void Open(int dimension)
    {
        (_total, Dimension, Count) = (_total.Length < dimension ? new long[dimension] : _total, dimension, 0);
        _total.AsSpan(0, dimension).Clear();
    }

    public string? Add(FoldOrder order, IUpdateSource body)
    {
        return body.Length != AnswerLength * PerValue ? WrongLength(body.Length / PerValue)
            : Add(MemoryMarshal.Cast<float, long>(body is UpdateVector vector ? vector.Values : Read(body)), order.Keys);
    }

    /// <summary>Adds an answer, or returns the reason for refusing it.</summary>
    public string? Add(ReadOnlySpan<long> values, Sha256Digest? keys)
    {
        if (values.Length != AnswerLength)
        {
            return WrongLength(values.Length);
        }

        if (isMasked && (keys is null || values[^1] != QueryTask.TagOf(keys.Value)))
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

    private string WrongLength(int length) => $"the answer has {length} values; the query asks for {AnswerLength}";

    private ReadOnlySpan<float> Read(IUpdateSource body)
    {
        _body = _body.Length < body.Length ? new float[body.Length] : _body;
        body.Read(0, _body.AsSpan(0, body.Length));
        return _body.AsSpan(0, body.Length);
    }
}
