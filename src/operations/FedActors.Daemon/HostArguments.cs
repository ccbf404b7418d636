namespace FedActors.Daemon;

internal sealed record HostArguments
{
    public string? File { get; private init; }

    /// <summary>Overrides for the configuration file, as <c>path=value</c>.</summary>
    public IReadOnlyList<string> Settings { get; private init; } = [];

    /// <summary>
    /// Whether the process exits when its parent process does. The parent's exit is detected when standard input closes.
    /// </summary>
    public bool EndsWithParent { get; private init; }

    public bool WantsHelp { get; private init; }

    private bool IsOfKit { get; init; }

    /// <param name="shorthands">
    /// Maps shorthand options to settings. Shorthand values need no HOCON quoting, and repeated seed node addresses form a
    /// list.
    /// </param>
    /// <exception cref="ArgumentException">An argument is unknown or is missing its value.</exception>
    public static HostArguments Parse(IReadOnlyList<string> arguments, string fileInKit, IReadOnlyDictionary<string, string>? shorthands = null)
    {
        var parsed = new HostArguments();
        var settings = new List<string>();
        var given = new List<(string Path, string Value)>();
        for (int i = 0; i < arguments.Count; i++)
        {
            string word = arguments[i];
            string Value() => ++i < arguments.Count ? arguments[i] : throw new ArgumentException(
                $"{word} needs a value. See --help.");
            switch (word)
            {
                case "--config": parsed = parsed with { File = Value(), IsOfKit = false }; break;
                case "--kit": parsed = parsed with { File = Path.Combine(Value(), fileInKit), IsOfKit = true }; break;
                case "--set": settings.Add(Setting(Value())); break;
                case "--with-parent": parsed = parsed with { EndsWithParent = true }; break;
                case "--help" or "-h": parsed = parsed with { WantsHelp = true }; break;
                case var _ when shorthands?.TryGetValue(word, out string? path) == true: given.Add((path, Value())); break;
                default: throw new ArgumentException($"unknown argument '{Passwords.Hide(word)}'; allowed: "
                    + $"{string.Join(", ", (shorthands?.Keys ?? []).Prepend("--config").Prepend("--kit").Append("--set"))}, "
                    + "--with-parent and --help.");
            }
        }

        // Repeated values form a list, written as JSON, which is valid HOCON. The values of --set come last, so they take
        // precedence.
        return parsed with
        {
            Settings =
            [
                .. given.GroupBy(each => each.Path, each => $"\"{JsonEncodedText.Encode(each.Value)}\"")
                    .Select(values => $"{values.Key}={(IsList(values.Key) ? $"[{string.Join(", ", values)}]" : values.Last())}"),
                .. settings,
            ],
        };
    }

    /// <summary>Returns the configuration file.</summary>
    /// <param name="program">The name for the message.</param>
    /// <param name="howToCreate">What to say if there is no kit.</param>
    /// <exception cref="ArgumentException">No file is named, or the kit does not exist.</exception>
    public string RequireFile(string program, string howToCreate)
    {
        if (File is null)
        {
            throw new ArgumentException($"{program} requires --config FILE or --kit DIR. {howToCreate}");
        }

        return !IsOfKit || Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(File))) ? File
            : throw new ArgumentException($"{File}: the file does not exist, and neither does its kit. {howToCreate}");
    }

    private static bool IsList(string path) => path.EndsWith("seeds", StringComparison.Ordinal) || path.EndsWith("upstream", StringComparison.Ordinal);

    private static string Setting(string text) => text.IndexOf('=') > 0
        ? text
        : throw new ArgumentException(
            $"--set is '{Passwords.Hide(text)}'; expected path=value, for example run.rounds=20.");
}
