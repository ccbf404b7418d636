namespace FedActors.Configuration.Reading;

/// <summary>Parses the configurations that a user of this machine has written, which may use its files and environment.</summary>
internal static class ConfigurationLoader
{
    private static readonly HoconParseOptions Local =
        new() { Environment = Environment.GetEnvironmentVariable, ReadFile = DiskFiles.Read };

    /// <summary>
    /// Like <see cref="Load"/>, but requires a <c>data</c> section. Otherwise a process of a real federation would train on the
    /// default synthetic data and appear healthy.
    /// </summary>
    /// <exception cref="HoconException">The file does not specify any data, or cannot be read.</exception>
    public static ConfigSection LoadWithData(
        string path, IReadOnlyList<string> settings, string example, bool isForNode = false)
    {
        ConfigSection root = Load(path, settings);
        return isForNode && root.HasValue("node.data-sets") ? root : RequireData(root, example);
    }

    /// <inheritdoc cref="LoadWithData"/>
    public static ConfigSection RequireData(ConfigSection root, string example) => root.HasValue("data") ? root
        : throw root.Error("data",
            $"found nothing; expected the run's data, for example data {{ {example} }}. Alternatively, issue the kit with --run "
            + "FILE, where FILE is the run file.");

    /// <summary>Reads the file, applies the overrides and resolves substitutions, including environment variables.</summary>
    /// <param name="settings">Overrides of the form <c>path=value</c>, as given to <c>--set</c>.</param>
    /// <exception cref="HoconException">The file is missing or is not valid HOCON.</exception>
    /// <param name="path">Null if the overrides are the whole configuration.</param>
    public static ConfigSection Load(string? path, IReadOnlyList<string> settings) => path is null
        ? Parse("", "the job", settings)
        : new(HoconDocument.ParseFile(path, Local with { Overrides = settings })) { IsLocal = true };

    /// <summary>Like <see cref="Load"/>, but returns null if there is no such file.</summary>
    public static ConfigSection? LoadIfPresent(string path) => File.Exists(path) ? Load(path, []) : null;

    /// <summary>Like <see cref="Load"/>, for text that a command has composed. Paths are relative to the current folder.</summary>
    public static ConfigSection Parse(string text, string source, IReadOnlyList<string> settings) =>
        new(HoconDocument.ParseText(text, source, Local with { Overrides = settings })) { IsLocal = true };

    /// <summary>
    /// Like <see cref="Load"/>, for callers that read only a few settings. Environment variables used by other settings, such
    /// as a database password, need not be set. Pass each text value through <see cref="Resolved"/>.
    /// </summary>
    public static ConfigSection LoadPart(string path, IReadOnlyList<string> settings) =>
        new(HoconDocument.ParseFile(path, Local with { Overrides = settings, KeepsUndefined = true })) { IsLocal = true };

    /// <summary>Checks that a value read after <see cref="LoadPart"/> has no unresolved substitution.</summary>
    /// <exception cref="HoconException">The value depends on an environment variable that is not set.</exception>
    public static string Resolved(ConfigSection section, string name, string text) => text.IndexOf("${", StringComparison.Ordinal) is >= 0 and var at
        ? throw section.Error(name, $"found {text[at..]}, but no setting or environment variable has that name; set the "
            + "environment variable.")
        : text;

    /// <summary>
    /// Returns the base directory for relative paths: the file's directory, or the current directory for a value from the
    /// command line.
    /// </summary>
    internal static string DirectoryOf(HoconOrigin origin) =>
        origin.Line > 0 && origin.File.Length > 0 ? Path.GetDirectoryName(origin.File) ?? "" : "";
}
