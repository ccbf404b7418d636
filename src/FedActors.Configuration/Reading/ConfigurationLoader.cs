namespace FedActors.Configuration.Reading;

internal static class ConfigurationLoader
{
    /// <summary>
    /// As <see cref="Load"/>, for a process of a real federation. Invented examples are for whoever asks for them: one that names no data would work on them and look well.
    /// </summary>
    /// <exception cref="HoconException">It says nothing of data, or cannot be read.</exception>
    public static ConfigSection LoadWithData(string path, IReadOnlyList<string> settings, string example, bool isForNode = false)
    {
        ConfigSection root = Load(path, settings);
        bool isImplied = isForNode ? root.HasValue("node.data-sets") : root.HasValue("analysis") || root.HasValue("analyses");
        return root.HasValue("data") || isImplied ? root : throw root.Error("data", $"found nothing; wanted is what the run works on, for example data {{ {example} }}, or a kit issued with --run FILE, the run's own file.");
    }

    /// <summary>Reads the file, lays the overrides over it and resolves substitutions, from the environment too.</summary>
    /// <param name="settings">Texts <c>path=value</c>, as given to <c>--set</c>.</param>
    /// <exception cref="HoconException">The file is missing or cannot be read as HOCON.</exception>
    public static ConfigSection Load(string path, IReadOnlyList<string> settings) => new(HoconDocument.ParseFile(path, new HoconParseOptions
    {
        Overrides = settings,
        Environment = Environment.GetEnvironmentVariable,
    }));

    /// <summary>
    /// As <see cref="Load"/>, for a reader of a few settings. It does not need the environment variables of the others, such as a database
    /// password. Pass each text that is read through <see cref="Resolved"/>.
    /// </summary>
    public static ConfigSection LoadPart(string path, IReadOnlyList<string> settings) => new(HoconDocument.ParseFile(
        path, new HoconParseOptions { Overrides = settings, Environment = Environment.GetEnvironmentVariable, KeepsUndefined = true }));

    /// <summary>A setting's text after <see cref="LoadPart"/>.</summary>
    /// <exception cref="HoconException">It depends on a variable that is not set.</exception>
    public static string Resolved(ConfigSection section, string name, string text) => text.IndexOf("${", StringComparison.Ordinal) is >= 0 and var at
        ? throw section.Error(name, $"found {text[at..]}, but no setting or environment variable has that name; set the variable.")
        : text;

    /// <summary>A path in a file is relative to that file; one given on the command line to the current folder.</summary>
    internal static string DirectoryOf(HoconOrigin origin) =>
        origin.Line > 0 && origin.File.Length > 0 ? Path.GetDirectoryName(origin.File) ?? "" : "";
}
