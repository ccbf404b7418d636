using System.Buffers.Binary;

namespace FedActors.Security.Masks;

/// <summary>The unmasked sum over the survivors, which is all that a round of secure aggregation discloses.</summary>
internal sealed class SecAggSum : IOpenedSum
{
    private const int HashedAtOnce = 4096;

    private readonly float[] _ring;
    private readonly int _first;

    /// <param name="ring">
    /// The ring elements in this order: the clip count if present, the metrics, the d model elements and the weight.
    /// </param>
    /// <param name="survivors">The slots whose updates are in the sum, in ascending order.</param>
    internal SecAggSum(SecAggSetting setting, float[] ring, IReadOnlyList<int> survivors)
    {
        Invariant.Require(ring.Length == setting.RingValues);
        (Encoding, Survivors, Dimension) = (setting.Encoding, survivors, setting.UpdateElements);
        (_ring, _first) = (ring, setting.Elements - Dimension - 1);
        TotalWeight = Element(setting.Elements - 1);
        WithinClip = setting.CountsClip ? (double)Element(0) / NoiseShare.CountUnits : null;
        if (setting.MetricSlots > 0)
        {
            MetricSums = new long[setting.MetricElements];
            Encoding.Read(Encoding.BytesOf(ring, setting.CountsClip ? 1 : 0, MetricSums.Length), MetricSums);
        }
    }

    /// <summary>The sum of the survivors' <see cref="MetricDigits"/>; null if the attempt's vector includes no metrics.</summary>
    public long[]? MetricSums { get; }

    public RingEncoding Encoding { get; }

    /// <summary>The slots whose updates are in the sum, in ascending order.</summary>
    public IReadOnlyList<int> Survivors { get; }

    public int Count => Survivors.Count;

    public long TotalWeight { get; }

    /// <summary>
    /// The noisy, centred count of unclipped updates: +1/2 for each update within the clip bound and -1/2 for each other
    /// update. Null if adaptive clipping is not used.
    /// </summary>
    public double? WithinClip { get; }

    public int Dimension { get; }

    /// <summary>Reads a range of the sum exactly, in ring units.</summary>
    public void Read(int offset, Span<long> values)
    {
        for (int at = 0; at < values.Length; at += LargeVectors.PieceValues)
        {
            Span<long> piece = values.Slice(at, Math.Min(LargeVectors.PieceValues, values.Length - at));
            Encoding.Read(Stretch(offset + at, piece.Length), piece);
        }
    }

    public ReadOnlySpan<int> Words(int offset, int count) => MemoryMarshal.Cast<byte, int>(Stretch(offset, count));

    public void MeanInto(Span<double> destination, int offset, double divisor) =>
        Encoding.Decode(Stretch(offset, destination.Length), divisor, destination);

    /// <summary>
    /// Returns the SHA-256 of the scale exponent, count, total weight and elements as little-endian int64 values, as for
    /// unmasked sums.
    /// </summary>
    public Sha256Digest Digest()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> head = stackalloc byte[24];
        BinaryPrimitives.WriteInt64LittleEndian(head, Encoding.Exponent);
        BinaryPrimitives.WriteInt64LittleEndian(head[8..], Count);
        BinaryPrimitives.WriteInt64LittleEndian(head[16..], TotalWeight);
        hash.AppendData(head);
        var elements = new long[HashedAtOnce];
        for (int offset = 0; offset < Dimension; offset += HashedAtOnce)
        {
            Span<long> some = elements.AsSpan(0, Math.Min(HashedAtOnce, Dimension - offset));
            Read(offset, some);
            hash.AppendData(MemoryMarshal.AsBytes(some));
        }

        return new Sha256Digest(hash.GetHashAndReset());
    }

    private long Element(int index)
    {
        Span<long> value = stackalloc long[1];
        Encoding.Read(Encoding.BytesOf(_ring, index, 1), value);
        return value[0];
    }

    private ReadOnlySpan<byte> Stretch(int offset, int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, Dimension - offset);
        return Encoding.BytesOf(_ring, _first + offset, count);
    }
}
