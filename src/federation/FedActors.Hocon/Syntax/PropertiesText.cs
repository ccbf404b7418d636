namespace FedActors.Hocon.Syntax;

/// <summary>Parses a Java <c>.properties</c> file. Every value is a string, and dots in keys create objects.</summary>
internal static class PropertiesText
{
    public static ObjectNode Parse(Source source, int depth)
    {
        var root = new ObjectNode(new HoconOrigin(source.Name, 1, 1));
        var lines = source.Text.TrimStart('\uFEFF').Split('\n');
        var settings = new List<(string[] Path, ScalarNode Value)>();
        for (var i = 0; i < lines.Length; i++)
        {
            var origin = new HoconOrigin(source.Name, i + 1, 1);
            var line = lines[i].Trim();
            if (line.Length == 0 || line[0] is '#' or '!')
                continue;
            var whole = new StringBuilder();
            while (EndsOpen(line) && i + 1 < lines.Length)
            {
                whole.Append(line, 0, line.Length - 1);
                line = lines[++i].Trim();
            }

            var (key, value) = Split(whole.Append(line).ToString(), origin);
            var path = key.Split('.');
            if (depth + path.Length > Parser.NestingMax)
            {
                throw new HoconException(
                    origin, "", $"found settings nested more than {Parser.NestingMax} levels deep; reduce the nesting.");
            }

            settings.Add((path, new ScalarNode(new HoconScalar(HoconKind.String, value, origin))));
        }

        // An object takes precedence over a string of the same name, so apply shorter paths first and let longer paths
        // overwrite them.
        foreach (var (path, value) in settings.OrderBy(s => s.Path.Length))
            root.Put(path, value, value.Origin);
        return root;
    }

    /// <summary>Whether a line continues on the next one, because it ends in an odd number of backslashes.</summary>
    private static bool EndsOpen(string line) => (line.Length - line.TrimEnd('\\').Length) % 2 == 1;

    private static (string Key, string Value) Split(string line, HoconOrigin origin)
    {
        var end = 0;
        while (end < line.Length && line[end] is not ('=' or ':' or ' ' or '\t'))
            end += line[end] == '\\' ? 2 : 1;
        end = Math.Min(end, line.Length);
        var value = end;
        while (value < line.Length && line[value] is ' ' or '\t')
            value++;
        if (value < line.Length && line[value] is '=' or ':')
            value++;
        var written = line[value..].TrimStart();
        // Java's parser would silently drop the backslashes in a path such as C:\data.
        if (written is [var drive, ':', '\\', not '\\', ..] && char.IsAsciiLetter(drive))
            throw new HoconException(origin, "", "found a path whose backslashes are read as escape sequences. Write it as "
                + $"{written.Replace('\\', '/')}.");
        return (Unescape(line[..end], origin), Unescape(written, origin));
    }

    private static string Unescape(string text, HoconOrigin origin)
    {
        var plain = new StringBuilder(text.Length);
        for (var i = 0; i < text.Length; i++)
        {
            if (text[i] != '\\' || ++i == text.Length)
            {
                if (i < text.Length)
                    plain.Append(text[i]);
                continue;
            }

            if (text[i] == 'u')
            {
                var digits = text.AsSpan(i + 1, Math.Min(4, text.Length - i - 1));
                if (digits.Length < 4
                    || !ushort.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var code))
                    throw new HoconException(origin, "", "found \\u without four hexadecimal digits; write an escape such as "
                        + "\\u00e9.");
                plain.Append((char)code);
                i += 4;
                continue;
            }

            plain.Append(text[i] switch { 'n' => '\n', 't' => '\t', 'r' => '\r', 'f' => '\f', var c => c });
        }

        return plain.ToString();
    }
}
