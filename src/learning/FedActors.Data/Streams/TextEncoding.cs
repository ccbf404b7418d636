namespace FedActors.Data.Streams;

/// <summary>
/// Detects the encoding of a text file. It checks for a byte-order mark, then for the zero bytes of UTF-16, then assumes UTF-8
/// until an invalid byte occurs, and then tries the code pages of other scripts. It finally falls back to windows-1252.
/// </summary>
internal static class TextEncoding
{
    private const int BlockLength = 1 << 16;

    /// <summary>Returns the encoding with the given name or, if no name is given, detects the file's encoding.</summary>
    /// <param name="source">The file name to use in error messages.</param>
    /// <param name="name">The configured encoding name; null to detect it.</param>
    public static Encoding Find(Func<Stream> open, string source, string? name)
    {
        if (name is not null)
        {
            return Named(name, source);
        }

        using Stream text = open();
        var first = new byte[BlockLength];
        int length = text.ReadAtLeast(first, BlockLength, throwOnEndOfStream: false);

        // StreamReader handles a byte-order mark itself.
        return ZerosShow(first.AsSpan(0, length)) ?? (Encoding)new UTF8Encoding(false, throwOnInvalidBytes: true);
    }

    public static Encoding Named(string name, string source)
    {
        try
        {
            // Python and Excel know Windows' code pages as cp932 and so on, and .NET has such names for only some.
            string digits = name.Replace("cp", "", StringComparison.OrdinalIgnoreCase);
            bool isNumbered = ushort.TryParse(digits, CultureInfo.InvariantCulture, out ushort page);
            return CodePagesEncodingProvider.Instance.GetEncoding(name)
                ?? (isNumbered && page > 0 ? CodePagesEncodingProvider.Instance.GetEncoding(page) : null)
                ?? Encoding.GetEncoding(name);
        }
        catch (ArgumentException)
        {
            throw new MalformedInputException(source,
                $"data.csv.encoding is \"{name}\", which is not a known encoding. Expected a name such as utf-8, windows-1252 "
                + "or iso-8859-2, or a code page such as cp932.");
        }
    }

    /// <summary>
    /// Chooses the encoding of text that is not valid UTF-8. If most non-ASCII characters are valid UTF-8 sequences, the text
    /// is treated as damaged UTF-8.
    /// </summary>
    public static Encoding Fallback(Func<Stream> open, string source)
    {
        using (Stream text = open())
        {
            if (IsMostlyUtf8(text))
            {
                return new UTF8Encoding(false);
            }
        }

        using Stream again = open();
        return LegacyEncoding.Detect(again) ?? Named("windows-1252", source);
    }

    private static bool IsMostlyUtf8(Stream text)
    {
        var block = new byte[BlockLength];
        long good = 0, bad = 0;
        int left = 0;
        for (int read; (read = text.Read(block, left, BlockLength - left)) > 0;)
        {
            ReadOnlySpan<byte> rest = block.AsSpan(0, left + read);
            while (rest.IndexOfAnyExceptInRange((byte)0, (byte)0x7F) is >= 0 and var next)
            {
                rest = rest[next..];
                OperationStatus status = Rune.DecodeFromUtf8(rest, out _, out int length);
                if (status == OperationStatus.NeedMoreData)
                {
                    break;
                }

                (good, bad) = status == OperationStatus.Done ? (good + 1, bad) : (good, bad + 1);
                rest = rest[length..];
            }

            left = rest.IndexOfAnyExceptInRange((byte)0, (byte)0x7F) < 0 ? 0 : rest.Length;
            rest[^left..].CopyTo(block);
        }

        return good > bad * 4;
    }

    /// <summary>Detects UTF-16 without a byte-order mark, in which every other byte of ASCII text is zero.</summary>
    private static UnicodeEncoding? ZerosShow(ReadOnlySpan<byte> text)
    {
        int even = 0, odd = 0;
        for (int i = 0; i + 1 < text.Length; i += 2)
        {
            even += text[i] == 0 ? 1 : 0;
            odd += text[i + 1] == 0 ? 1 : 0;
        }

        int most = text.Length / 5;
        return odd > most && even < odd / 10 ? new UnicodeEncoding(bigEndian: false, byteOrderMark: false)
            : even > most && odd < even / 10 ? new UnicodeEncoding(bigEndian: true, byteOrderMark: false) : null;
    }
}
