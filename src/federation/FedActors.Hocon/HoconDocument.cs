namespace FedActors.Hocon;

/// <summary>
/// Parses HOCON, the configuration language of lightbend/config, into a resolved tree in which every value records its source
/// location.
/// </summary>
/// <remarks>
/// <para>Supported: all of JSON; <c>#</c> and <c>//</c> comments; omitted root braces; <c>=</c>, <c>:</c> or nothing before
/// <c>{</c>; newlines as commas, and one trailing comma; duplicate keys (objects merge, other values override, null resets);
/// unquoted and triple-quoted strings; concatenation of strings, lists and objects; path keys with quoted parts; <c>${x}</c>
/// and <c>${?x}</c>, resolved last, with self-references and fallback to the environment; <c>+=</c>; <c>include "x"</c>,
/// <c>file("x")</c> and <c>required(...)</c>, relative to the including file, with substitutions tried first relative to the
/// include's path; and <c>.conf</c>, <c>.json</c> and <c>.properties</c> files in UTF-8, or in UTF-16 or UTF-32 with a
/// byte-order mark. A lone carriage return ends a line. <c>.json</c> files are parsed as leniently as <c>.conf</c>
/// files.</para> <para>Not supported, and reported as errors: <c>url()</c> and <c>classpath()</c> includes; <c>include</c> and
/// <c>+=</c> inside a list; and periods (weeks, months, years).</para> <para>Limits, which turn hostile input into a
/// <see cref="HoconException"/>: 16 MiB per file; 128 levels of nesting; 1,000 includes, 32 deep; substitutions 400 deep (a
/// concatenation counts as a level); 4 million resolution steps; 4 million values in the result (every 64 characters of a
/// string count as one); and 16 million characters per concatenated string.</para>
/// </remarks>
internal static class HoconDocument
{
    /// <summary>Reads and resolves one file, whose root must be an object.</summary>
    public static HoconObject ParseFile(string path, HoconParseOptions? options = null)
    {
        options = (options ?? new HoconParseOptions()) with { ReadFile = options?.ReadFile ?? DiskFiles.Read };
        return Resolve(new SourceFiles(options).LoadRoot(path), options);
    }

    /// <summary>
    /// Parses and resolves text whose root must be an object. <paramref name="sourceName"/> identifies the text in source
    /// locations.
    /// </summary>
    public static HoconObject ParseText(string text, string sourceName = "(text)", HoconParseOptions? options = null)
    {
        options ??= new HoconParseOptions();
        return Resolve(Parser.RequireObject(ParseSyntax(text, sourceName, options), ""), options);
    }

    /// <summary>Parses and resolves text whose root may also be a list, as JSON allows.</summary>
    public static HoconValue ParseValue(string text, string sourceName = "(text)", HoconParseOptions? options = null)
    {
        options ??= new HoconParseOptions();
        return ParseSyntax(text, sourceName, options) switch
        {
            ObjectNode root => Resolve(root, options),
            var list => new Resolver(new ObjectNode(list.Origin), options.Environment).ResolveValue(list),
        };
    }

    /// <summary>
    /// Builds the override <c>path=value</c> from the text of a single value. Valid HOCON such as <c>10</c> or <c>[1, 2]</c> is
    /// used unchanged. Other text, such as text with a comma, is quoted.
    /// </summary>
    public static string Assignment(string path, string text)
    {
        var isOneValue = false;
        try
        {
            isOneValue = ParseSyntax($"[{text}]", path, new HoconParseOptions()) is ArrayNode { Items: [var value] }
                && (value is not ScalarNode scalar || scalar.Value.Text == text.Trim() || text.StartsWith('"'));
        }
        catch (HoconException)
        {
            // The text is not valid HOCON, so treat it as a string.
        }

        return isOneValue ? $"{path}={text}" : $"{path}={new HoconScalar(HoconKind.String, text, default).ToJson()}";
    }

    /// <summary>
    /// Quotes the value of an override if it is a Windows path as a shell passes it. An override that is valid HOCON is returned
    /// unchanged.
    /// </summary>
    internal static string QuoteWindowsPath(string assignment)
    {
        if (assignment.Split('=', 2) is not [var path, var written])
        {
            return assignment;
        }

        string value = written.Trim() is ['"', .. var inner, '"'] ? inner : written.Trim();
        bool hasDrive = value is [var letter, ':', '\\' or '/', ..] && char.IsAsciiLetter(letter);
        if (!(hasDrive || value.Contains('\\')) || value.Contains('"') || value is ['[' or '{', ..] || value.Contains("${"))
        {
            return assignment;
        }

        try
        {
            ParseSyntax(assignment, path, new HoconParseOptions());
            return assignment;
        }
        catch (HoconException)
        {
            return $"{path}={new HoconScalar(HoconKind.String, value, default).ToJson()}";
        }
    }

    internal static Node ParseSyntax(string text, string sourceName, HoconParseOptions options)
    {
        if (text.Length > SourceFiles.FileBytesMax)
            throw new HoconException(new HoconOrigin(sourceName, 0, 0), "", SourceFiles.TooLarge(text.Length));
        var source = new Source(sourceName, text, options.BaseDirectory, HasLines: true);
        return new Parser(source, new SourceFiles(options), KeyPath.Root).ParseDocument();
    }

    internal static ObjectNode ParseOverride(string assignment, HoconParseOptions options)
    {
        var source = new Source(
            $"--set {Passwords.HideInAssignment(assignment)}", QuoteWindowsPath(assignment), options.BaseDirectory,
            HasLines: false);
        return Parser.RequireObject(new Parser(source, new SourceFiles(options), KeyPath.Root).ParseDocument(), "");
    }

    private static HoconObject Resolve(ObjectNode root, HoconParseOptions options)
    {
        foreach (var assignment in options.Overrides)
            root.MergeOver(ParseOverride(assignment, options));
        return new Resolver(root, options.Environment, options.KeepsUndefined).ResolveRoot();
    }
}
