namespace FedActors.Hocon.Syntax;

/// <summary>Loads the files of one configuration and tracks the chain of includes.</summary>
internal sealed class SourceFiles(HoconParseOptions options)
{
    public const int FileBytesMax = 16 * 1024 * 1024;
    private const int IncludeDepthMax = 32;
    private const int IncludesMax = 1_000;

    // Lowest priority first: .conf overrides .json overrides .properties.
    private static readonly string[] Extensions = [".properties", ".json", ".conf"];

    private readonly List<string> _chain = [];
    private int _includes;

    public static string TooLarge(long length) =>
        $"found {length} bytes; a configuration file must not exceed {FileBytesMax} bytes. Move any data that is not a setting "
        + "to a separate file.";

    public ObjectNode LoadRoot(string path)
    {
        var origin = new HoconOrigin(path, 0, 0);
        if (path.Length == 0 || path.Contains('\0'))
            throw new HoconException(origin, "", "found an empty or invalid file name; specify the path of a .conf file.");
        return Load(path, Path.GetFullPath(path), KeyPath.Root, origin)
            ?? throw new HoconException(origin, "",
                "the file does not exist; check the path, which is relative to the current folder.");
    }

    /// <summary>Loads an included file. Returns null if an optional include does not exist.</summary>
    public ObjectNode? LoadInclude(string name, Source from, bool required, HoconOrigin origin, KeyPath place)
    {
        if (options.ReadFile is null)
        {
            throw new HoconException(
                origin, place.ToString(),
                "found an include, but settings that are sent as text cannot include files. Write the included settings into "
                + "the text, or submit the file with `fedactors start`, which resolves its includes.");
        }

        if (name.Length == 0 || name.Contains('\0'))
        {
            throw new HoconException(
                origin, place.ToString(), "found an include with an empty or invalid file name; specify a file.");
        }

        string[] names = Extensions.Contains(Path.GetExtension(name)) ? [name] : [.. Extensions.Select(e => name + e)];
        ObjectNode? merged = null;
        if (from.Directory is not null || Path.IsPathRooted(name))
        {
            foreach (var candidate in names)
            {
                var shown = Path.Combine(Path.GetDirectoryName(from.Name) ?? "", candidate);
                if (Load(shown, Path.GetFullPath(Path.Combine(from.Directory ?? "", candidate)), place, origin) is not { } found)
                    continue;
                if (merged is null)
                    merged = found;
                else
                    merged.MergeOver(found);
            }
        }

        if (merged is null && required)
        {
            var search = from.Directory is not null ? $"looked for {string.Join(", ", names)} in {from.Directory}"
                : Path.IsPathRooted(name) ? $"looked for {string.Join(", ", names)}"
                : "this configuration has no folder in which to look for a relative path";
            throw new HoconException(
                origin, place.ToString(),
                $"the required include \"{name}\" does not exist ({search}); add the file, or remove required(...) if it is "
                + "optional.");
        }

        return merged;
    }

    private ObjectNode? Load(string shown, string fullPath, KeyPath place, HoconOrigin includedAt)
    {
        if (_chain.Contains(fullPath))
        {
            var loop = string.Join(" -> ", _chain.SkipWhile(f => f != fullPath).Append(fullPath).Select(f => Path.GetFileName(f)));
            throw new HoconException(
                includedAt, place.ToString(), $"found an include cycle: {loop}; remove one of these includes.");
        }

        if (_chain.Count > IncludeDepthMax)
        {
            throw new HoconException(
                includedAt, place.ToString(), $"found includes nested more than {IncludeDepthMax} levels deep; reduce the "
                    + "nesting.");
        }

        if (ReadBytes(fullPath, shown) is not { } bytes)
            return null;
        if (++_includes > IncludesMax)
        {
            throw new HoconException(
                includedAt, place.ToString(), $"found more than {IncludesMax} included files; include fewer files.");
        }

        _chain.Add(fullPath);
        var source = new Source(shown, FileText.Decode(bytes, shown), Path.GetDirectoryName(fullPath), HasLines: true);
        var root = Path.GetExtension(fullPath) == ".properties"
            ? PropertiesText.Parse(source, place.Names.Count)
            : Parser.RequireObject(new Parser(source, this, place).ParseDocument(), place.ToString());
        _chain.RemoveAt(_chain.Count - 1);
        return root;
    }

    private byte[]? ReadBytes(string fullPath, string shown)
    {
        try
        {
            return Bounded(options.ReadFile!(fullPath), shown);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new HoconException(
                new HoconOrigin(shown, 0, 0), "", $"the file cannot be read: {e.Message} Check its permissions.");
        }
    }

    private static byte[]? Bounded(byte[]? bytes, string shown) => bytes is { Length: > FileBytesMax }
        ? throw new HoconException(new HoconOrigin(shown, 0, 0), "", TooLarge(bytes.Length))
        : bytes;
}

/// <param name="Directory">The base directory of the source's includes; null if it has none.</param>
/// <param name="HasLines">False if line numbers would be meaningless, as in a command-line override.</param>
internal sealed record Source(string Name, string Text, string? Directory, bool HasLines)
{
    /// <summary>
    /// The text, with each lone carriage return replaced by a line feed. Otherwise a comment would swallow the following lines.
    /// </summary>
    public string Text { get; } = EndLines(Text);

    private static string EndLines(string text)
    {
        if (LoneReturn(text, 0) < 0)
            return text;
        return string.Create(text.Length, text, static (characters, from) =>
        {
            from.CopyTo(characters);
            for (var at = LoneReturn(from, 0); at >= 0; at = LoneReturn(from, at + 1))
                characters[at] = '\n';
        });
    }

    private static int LoneReturn(string text, int from)
    {
        var at = text.IndexOf('\r', from);
        while (at >= 0 && at + 1 < text.Length && text[at + 1] == '\n')
            at = text.IndexOf('\r', at + 2);
        return at;
    }
}

/// <summary>Decodes a file as UTF-8, or as its byte order mark says.</summary>
internal static class FileText
{
    // Check for UTF-32 first, because its little-endian byte-order mark starts with the UTF-16 little-endian mark.
    private static readonly Encoding[] Marked =
    [
        new UTF32Encoding(bigEndian: false, byteOrderMark: true, throwOnInvalidCharacters: true),
        new UTF32Encoding(bigEndian: true, byteOrderMark: true, throwOnInvalidCharacters: true),
        new UnicodeEncoding(bigEndian: false, byteOrderMark: true, throwOnInvalidBytes: true),
        new UnicodeEncoding(bigEndian: true, byteOrderMark: true, throwOnInvalidBytes: true),
    ];

    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    public static string Decode(byte[] bytes, string shown)
    {
        if (bytes is [0, not 0, ..] or [not 0, 0, ..])
        {
            throw new HoconException(new HoconOrigin(shown, 1, 1), "",
                "found zero bytes, like UTF-16 without a byte order mark; save the file as UTF-8.");
        }

        var encoding = Marked.FirstOrDefault(e => bytes.AsSpan().StartsWith(e.Preamble)) ?? StrictUtf8;
        try
        {
            return encoding.GetString(bytes);
        }
        catch (DecoderFallbackException e) when (encoding == StrictUtf8)
        {
            throw NotUtf8(bytes, Math.Clamp(e.Index, 0, bytes.Length - 1), shown);
        }
        catch (DecoderFallbackException e)
        {
            throw new HoconException(
                new HoconOrigin(shown, 0, 0), "",
                    $"found bytes at offset {e.Index} that are not valid {encoding.WebName}, the encoding indicated by the "
                    + "file's byte-order mark; save the file as UTF-8.");
        }
    }

    private static HoconException NotUtf8(byte[] bytes, int index, string shown)
    {
        var before = bytes.AsSpan(0, index);
        var line = before.Count((byte)'\n') + 1;
        var lineStart = before.LastIndexOf((byte)'\n') + 1;
        var column = Encoding.UTF8.GetCharCount(before[lineStart..]) + 1;
        var windows = CodePagesEncodingProvider.Instance.GetEncoding(1252)!.GetString(bytes, index, 1);
        return new HoconException(
            new HoconOrigin(shown, line, column), "",
            $"found the byte {bytes[index]:X2}, which is not UTF-8 (in Windows-1252 it is '{windows}'); save the file as UTF-8.");
    }
}
