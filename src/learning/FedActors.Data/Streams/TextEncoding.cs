namespace FedActors.Data.Streams;

/// <summary>Decodes a file as its byte order mark or a setting says, and otherwise as UTF-8. Nothing is guessed.</summary>
internal sealed class TextEncoding
{
    private const int BlockLength = 1 << 16;

    // Unicode never assigns this character, so it can mark the invalid bytes.
    private const char Invalid = '\uFFFF';

    private readonly Func<Stream> _open;
    private readonly string _source, _setting;
    private readonly Encoding _encoding;

    /// <param name="source">The file's name in messages.</param>
    /// <param name="setting">The setting that states the encoding.</param>
    /// <param name="stated">That setting's value; null for UTF-8.</param>
    /// <exception cref="MalformedInputException">The encoding is unknown, or the first line has zero bytes.</exception>
    public TextEncoding(Func<Stream> open, string source, string setting, string? stated)
    {
        (_open, _source, _setting) = (open, source, setting);
        _encoding = Find(stated ?? "utf-8") ?? throw new MalformedInputException(source,
            $"{setting} is \"{stated}\", which is not a known encoding. Expected a name such as utf-8, windows-1252 or "
            + "iso-8859-2, or a code page such as cp932.");
        RequireNoZeros();
    }

    /// <summary>Returns the encoding with that name, or null.</summary>
    public static Encoding? Find(string name)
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
            return null;
        }
    }

    /// <param name="fallback">What the reader does with invalid bytes.</param>
    public StreamReader Open(DecoderFallback fallback)
    {
        var encoding = (Encoding)_encoding.Clone();
        encoding.DecoderFallback = fallback;
        return new StreamReader(_open(), encoding, detectEncodingFromByteOrderMarks: true, BlockLength);
    }

    /// <summary>Reads the file again to find the line of its first invalid bytes.</summary>
    public MalformedInputException DescribeInvalidBytes()
    {
        using StreamReader text = Open(new DecoderReplacementFallback($"{Invalid}"));
        long line = 1;
        for (int next; (next = text.Read()) is not (-1 or Invalid);)
        {
            bool endsLine = next == '\n' || (next == '\r' && text.Peek() != '\n');
            line += endsLine ? 1 : 0;
        }

        return new MalformedInputException(_source, $"line {line} has bytes that are not {_encoding.WebName}. Save the file as "
            + $"UTF-8, or set {_setting} to its encoding. For Excel's plain CSV in Western languages, that is windows-1252.");
    }

    /// <summary>The ASCII letters of UTF-16 are valid UTF-8, with a zero beside each.</summary>
    private void RequireNoZeros()
    {
        using StreamReader text = Open(DecoderFallback.ReplacementFallback);
        Span<char> buffer = stackalloc char[256];
        ReadOnlySpan<char> start = buffer[..text.ReadBlock(buffer)];
        int first = start.IndexOfAny('\0', '\r', '\n');
        if (first >= 0 && start[first] == '\0')
        {
            throw new MalformedInputException(_source, "line 1 has zero bytes, like UTF-16 without a byte order mark. Save the "
                + $"file as UTF-8, or set {_setting} to its encoding, such as utf-16.");
        }
    }
}
