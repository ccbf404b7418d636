using System.Buffers.Binary;

namespace FedActors.Core.Identity;

/// <summary>A SHA-256 digest, which identifies a model, an update or a record by its content.</summary>
internal readonly record struct Sha256Digest : IComparable<Sha256Digest>, ISpanFormattable
{
    public const int Digits = 2 * SHA256.HashSizeInBytes;

    private readonly ulong _a, _b, _c, _d;

    public Sha256Digest(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != SHA256.HashSizeInBytes)
        {
            throw new ArgumentException($"A SHA-256 digest must be {SHA256.HashSizeInBytes} bytes long; found {bytes.Length} "
                + "bytes.", nameof(bytes));
        }

        _a = BinaryPrimitives.ReadUInt64BigEndian(bytes);
        _b = BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]);
        _c = BinaryPrimitives.ReadUInt64BigEndian(bytes[16..]);
        _d = BinaryPrimitives.ReadUInt64BigEndian(bytes[24..]);
    }

    public static Sha256Digest Of(ReadOnlySpan<byte> bytes)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(bytes, hash);
        return new Sha256Digest(hash);
    }

    /// <summary>The digest of a vector's little-endian float32 bytes.</summary>
    public static Sha256Digest Of(ReadOnlySpan<float> values)
    {
        if (values.Length <= LargeVectors.PieceValues)
        {
            return Of(MemoryMarshal.AsBytes(values));
        }

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        LargeVectors.Write(values, hash.AppendData);
        return new Sha256Digest(hash.GetHashAndReset());
    }

    /// <summary>Parses 64 hexadecimal digits.</summary>
    /// <exception cref="FormatException">The text is not 64 hexadecimal digits.</exception>
    public static Sha256Digest Parse(string text)
    {
        if (text.Length != Digits)
        {
            throw new FormatException($"A SHA-256 digest must have 64 hexadecimal digits; found {text.Length} characters.");
        }

        Span<byte> bytes = stackalloc byte[SHA256.HashSizeInBytes];
        return Convert.FromHexString(text, bytes, out _, out _) == OperationStatus.Done
            ? new Sha256Digest(bytes)
            : throw new FormatException("A SHA-256 digest must have 64 hexadecimal digits; found a character that is not a "
                + "hexadecimal digit.");
    }

    /// <summary>
    /// Parses 64 lower-case hexadecimal digits, as used in URLs and file names. Returns null for any other text.
    /// </summary>
    public static Sha256Digest? ReadName(string text) => text.Length == Digits && text.All(char.IsAsciiHexDigitLower) ? Parse(text) : null;

    public void CopyTo(Span<byte> destination)
    {
        BinaryPrimitives.WriteUInt64BigEndian(destination, _a);
        BinaryPrimitives.WriteUInt64BigEndian(destination[8..], _b);
        BinaryPrimitives.WriteUInt64BigEndian(destination[16..], _c);
        BinaryPrimitives.WriteUInt64BigEndian(destination[24..], _d);
    }

    public byte[] ToArray()
    {
        var bytes = new byte[SHA256.HashSizeInBytes];
        CopyTo(bytes);
        return bytes;
    }

    /// <summary>The first 12 hexadecimal digits, for display.</summary>
    public string Short => _a.ToString("x16")[..12];

    public int CompareTo(Sha256Digest other)
    {
        int order = _a.CompareTo(other._a);
        if (order == 0) { order = _b.CompareTo(other._b); }
        if (order == 0) { order = _c.CompareTo(other._c); }
        return order == 0 ? _d.CompareTo(other._d) : order;
    }

    /// <summary>Writes the hexadecimal digits.</summary>
    public void Write(Span<char> destination)
    {
        Span<byte> bytes = stackalloc byte[SHA256.HashSizeInBytes];
        CopyTo(bytes);
        Invariant.Require(Convert.TryToHexStringLower(bytes, destination, out _));
    }

    public bool TryFormat(Span<char> destination, out int charsWritten, ReadOnlySpan<char> format, IFormatProvider? provider)
    {
        charsWritten = destination.Length < Digits ? 0 : Digits;
        if (charsWritten > 0)
        {
            Write(destination);
        }

        return charsWritten > 0;
    }

    public string ToString(string? format, IFormatProvider? formatProvider) => ToString();

    public override string ToString()
    {
        Span<char> digits = stackalloc char[Digits];
        Write(digits);
        return new string(digits);
    }
}
