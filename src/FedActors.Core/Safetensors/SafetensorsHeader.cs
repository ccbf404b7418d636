using System.Text.Unicode;

namespace FedActors.Core.Safetensors;

/// <summary>
/// A safetensors header that has been validated against its file. Its tensors are ordered by byte offset, without gaps or
/// overlaps.
/// </summary>
internal sealed class SafetensorsHeader
{
    /// <summary>The maximum header length in bytes, as in the reference library.</summary>
    public const int LengthMax = 100_000_000;

    /// <summary>The size in bytes of the length prefix, a little-endian uint64 that precedes the header.</summary>
    public const int PrefixLength = sizeof(ulong);

    private SafetensorsHeader(IReadOnlyList<SafetensorsEntry> entries, IReadOnlyDictionary<string, string> metadata, int length)
    {
        Entries = entries;
        Metadata = metadata;
        DataOffset = PrefixLength + length;
    }

    public IReadOnlyList<SafetensorsEntry> Entries { get; }

    /// <summary>The file's metadata; empty if it has none.</summary>
    public IReadOnlyDictionary<string, string> Metadata { get; }

    /// <summary>The file offset at which the first tensor's data begins.</summary>
    public long DataOffset { get; }

    /// <summary>Reads the header's stated length, and validates it against the limit and the file length.</summary>
    /// <param name="prefix">The first 8 bytes of the file, or all of them if it is shorter.</param>
    public static int ReadLength(ReadOnlySpan<byte> prefix, long fileLength)
    {
        SafetensorsFault.HeaderTooSmall.Require(
            prefix.Length >= PrefixLength, $"the file has {prefix.Length} bytes; the header's length field alone needs "
                + $"{PrefixLength} bytes.");
        ulong stated = System.Buffers.Binary.BinaryPrimitives.ReadUInt64LittleEndian(prefix);
        SafetensorsFault.HeaderTooLarge.Require(stated <= LengthMax, $"at byte 0: the header claims {stated} bytes; at most {LengthMax} are allowed.");
        SafetensorsFault.InvalidHeaderLength.Require(
            (long)stated <= fileLength - PrefixLength, $"at byte 0: the header claims {stated} bytes; only "
                + $"{fileLength - PrefixLength} follow. The file may be truncated.");
        return (int)stated;
    }

    /// <summary>Reads and checks the header.</summary>
    public static SafetensorsHeader Read(ReadOnlySpan<byte> json, long dataLength)
    {
        SafetensorsFault.InvalidHeader.Require(Utf8.IsValid(json), $"the header is not UTF-8.");
        SafetensorsHeaderJson.Read(json, out List<SafetensorsEntry> entries, out SortedDictionary<string, string> metadata);

        // Sorting by end offset puts an empty tensor before a neighbour with the same start offset. The name breaks any
        // remaining tie.
        entries.Sort((a, b) => (a.Begin, a.End).CompareTo((b.Begin, b.End)) is not 0 and int order
            ? order
            : string.CompareOrdinal(a.Name, b.Name));
        RequireLayout(entries, dataLength);
        return new SafetensorsHeader(entries, metadata, json.Length);
    }

    private static void RequireLayout(List<SafetensorsEntry> entries, long dataLength)
    {
        ulong end = 0;
        foreach (SafetensorsEntry entry in entries)
        {
            SafetensorsFault.InvalidOffset.Require(
                entry.Begin == end && entry.End >= entry.Begin,
                $"tensor '{entry.Name}' occupies [{entry.Begin}, {entry.End}); it must begin at {end}, where the previous "
                + $"tensor ends.");
            RequireSize(entry);
            end = entry.End;
        }

        if (end != (ulong)dataLength)
        {
            throw new SafetensorsException(
                SafetensorsFault.MetadataIncompleteBuffer,
                $"the tensors take {end} bytes; {dataLength} follow the header. The file is truncated or has trailing "
                + "data.", (long)((ulong)dataLength - end));
        }
    }

    private static void RequireSize(SafetensorsEntry entry)
    {
        UInt128 bits = (UInt128)entry.Dtype.Bits();
        foreach (ulong size in entry.Shape)
        {
            bits *= size;
            SafetensorsFault.ValidationOverflow.Require(
                bits <= ulong.MaxValue, $"tensor '{entry.Name}' has the shape [{string.Join(", ", entry.Shape)}]; its size in "
                    + $"bits does not fit in 64 bits.");
        }

        SafetensorsFault.MisalignedSlice.Require(bits % 8 == 0, $"tensor '{entry.Name}' takes {bits} bits, which is not a whole number of bytes.");
        SafetensorsFault.TensorInvalidInfo.Require(
            bits / 8 == entry.End - entry.Begin, $"tensor '{entry.Name}' takes {bits / 8} bytes according to its shape and "
                + $"type, but {entry.End - entry.Begin} according to its offsets.");
    }
}

/// <summary>
/// A tensor's entry in a header: its type, its dimensions, and its byte range relative to the end of the header.
/// </summary>
internal sealed record SafetensorsEntry(string Name, SafetensorsDtype Dtype, IReadOnlyList<ulong> Shape, ulong Begin, ulong End);

/// <summary>
/// A tensor to be written: its header entry without the offsets, which are computed from the order of the tensors.
/// </summary>
internal sealed record SafetensorsTensor(string Name, SafetensorsDtype Dtype, IReadOnlyList<ulong> Shape, ulong ByteLength);
