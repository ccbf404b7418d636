using System.Buffers.Binary;

namespace FedActors.Core.Queries;

/// <summary>
/// Packs queries, states and results into one-dimensional model vectors, so that they can be stored, fetched and audited like
/// models. The format is the byte count, followed by the bytes and zero padding.
/// </summary>
internal static class QueryBlob
{
    /// <summary>The maximum size of a query, state or result, in bytes.</summary>
    public const int BytesMax = 1 << 28;

    /// <summary>The value stored in place of the strategy name in a computation's records.</summary>
    public const string RecordKind = "query";

    /// <summary>
    /// The record kind for a computation in a region. Such records refer to the parent run's queries and have no state or
    /// result.
    /// </summary>
    public const string RegionRecordKind = "region-query";

    /// <summary>
    /// Whether the record belongs to a computation, so that its digests refer to packed queries, states or results instead of
    /// models.
    /// </summary>
    public static bool IsOfComputation(RoundRecord record) => record.Strategy is RecordKind or RegionRecordKind;

    /// <summary>
    /// Whether this is the last record of a computation. In that record, the next-model digest identifies the result.
    /// </summary>
    public static bool IsResult(RoundRecord record) => record is { Strategy: RecordKind, ServerVectors: null };

    /// <exception cref="MalformedInputException">There are more than <see cref="BytesMax"/> bytes.</exception>
    public static ModelVector Pack(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > BytesMax)
        {
            throw new MalformedInputException(
                "computation", $"a query, state or result is {bytes.Length} bytes long; the limit is {BytesMax}.");
        }

        var values = new float[LengthFor(bytes.Length)];
        Span<byte> packed = MemoryMarshal.AsBytes(values.AsSpan());
        BinaryPrimitives.WriteInt32LittleEndian(packed, bytes.Length);
        bytes.CopyTo(packed[sizeof(int)..]);
        return new ModelVector(ModelShape.Flat(values.Length), values);
    }

    /// <exception cref="MalformedInputException">The vector was not created by <see cref="Pack"/>.</exception>
    public static byte[] Unpack(ModelVector blob)
    {
        ReadOnlySpan<byte> packed = MemoryMarshal.AsBytes(blob.Values);
        int length = BinaryPrimitives.ReadInt32LittleEndian(packed);
        byte[] bytes = length is >= 0 and <= BytesMax && LengthFor(length) == blob.Dimension
            ? packed.Slice(sizeof(int), length).ToArray()
            : throw new MalformedInputException("computation", "expected a query, state or result, but found a model.");
        GC.KeepAlive(blob);
        return bytes;
    }

    /// <summary>Returns the number of float32 elements in a blob that holds the given number of bytes.</summary>
    public static int LengthFor(int bytes) => 1 + ((bytes + sizeof(float) - 1) / sizeof(float));
}
