namespace FedActors.Data.Streams;

/// <summary>Finds the encoding of a text: its byte-order mark, UTF-16 by its zeros, UTF-8 until a byte speaks against it, and then what Windows writes in Western Europe.</summary>
internal static class TextEncoding
{
    private const int BlockLength = 1 << 16;

    /// <summary>The encoding that is named, or the one that fits.</summary>
    /// <param name="source">The file, for messages.</param>
    /// <param name="name">What a person says; null for nothing.</param>
    public static Encoding Find(Func<Stream> open, string source, string? name)
    {
        if (name is not null)
        {
            return Named(name, source);
        }

        using Stream text = open();
        var first = new byte[BlockLength];
        int length = text.ReadAtLeast(first, BlockLength, throwOnEndOfStream: false);

        // A reader obeys a byte-order mark by itself.
        return ZerosShow(first.AsSpan(0, length)) ?? (Encoding)new UTF8Encoding(false, throwOnInvalidBytes: true);
    }

    public static Encoding Named(string name, string source)
    {
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
        }
        catch (ArgumentException)
        {
            throw new MalformedInputException(source, $"data.csv.encoding is \"{name}\", which is unknown. Wanted is a name such as utf-8, windows-1252 or iso-8859-2.");
        }
    }

    /// <summary>The encoding of a text that is no whole UTF-8: still UTF-8 where most of its letters beyond ASCII are, and a few bytes were damaged on the way.</summary>
    public static Encoding Fallback(Stream text, string source)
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

        return good > bad * 4 ? new UTF8Encoding(false) : Named("windows-1252", source);
    }

    /// <summary>UTF-16 without a mark: every other byte of plain text is zero.</summary>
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
