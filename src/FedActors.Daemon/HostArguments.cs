namespace FedActors.Daemon;

internal sealed record HostArguments
{
    public string? File { get; private init; }

    /// <summary>Settings laid over it: <c>path=value</c>.</summary>
    public IReadOnlyList<string> Settings { get; private init; } = [];

    /// <summary>Whether the process ends when its standard input does, as it does when the program that started it dies.</summary>
    public bool EndsWithParent { get; private init; }

    public bool WantsHelp { get; private init; }

    /// <param name="shorthands">Options that stand for a setting, whose value needs no quotes of its own; several seeds make a list.</param>
    /// <exception cref="ArgumentException">Something on it is not known or lacks its value; the message says what is allowed.</exception>
    public static HostArguments Parse(IReadOnlyList<string> arguments, string fileInKit, IReadOnlyDictionary<string, string>? shorthands = null)
    {
        var parsed = new HostArguments();
        var settings = new List<string>();
        var given = new List<(string Path, string Value)>();
        for (int i = 0; i < arguments.Count; i++)
        {
            string word = arguments[i];
            string Value() => ++i < arguments.Count ? arguments[i] : throw new ArgumentException($"{word} wants a value. See --help.");
            switch (word)
            {
                case "--config": parsed = parsed with { File = Value() }; break;
                case "--kit": parsed = parsed with { File = Path.Combine(Value(), fileInKit) }; break;
                case "--set": settings.Add(Setting(Value())); break;
                case "--with-parent": parsed = parsed with { EndsWithParent = true }; break;
                case "--help" or "-h": parsed = parsed with { WantsHelp = true }; break;
                case var _ when shorthands?.TryGetValue(word, out string? path) == true: given.Add((path, Value())); break;
                default: throw new ArgumentException($"unknown argument '{word}'; known are {string.Join(", ", (shorthands?.Keys ?? []).Prepend("--config").Prepend("--kit").Append("--set"))}, --with-parent and --help.");
            }
        }

        // Several values of such an option make a list. JSON's texts are HOCON's too. What --set says comes last and wins.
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

    private static bool IsList(string path) => path.EndsWith("seeds", StringComparison.Ordinal) || path.EndsWith("upstream", StringComparison.Ordinal);

    private static string Setting(string text) => text.IndexOf('=') > 0
        ? text
        : throw new ArgumentException($"--set is '{text}'; path=value is wanted, for example run.rounds=20.");
}
