namespace FedActors.Federation.Configuration;

internal static class ConfigurationLoader
{
    /// <summary>
    /// As <see cref="Load"/>, for a process of a real federation. Invented examples are for whoever asks for them: one that names no data would work on them and look well.
    /// </summary>
    /// <exception cref="HoconException">It says nothing of data, or cannot be read.</exception>
    public static ConfigSection LoadWithData(string path, IReadOnlyList<string> settings, string example, bool isForNode = false)
    {
        ConfigSection root = Load(path, settings);
        return root.HasValue("data") || (isForNode && root.HasValue("node.data-sets")) ? root : throw root.Error("data", $"found nothing; wanted is what the run works on, for example data {{ {example} }}, or a kit issued with --run FILE, the run's own file.");
    }

    /// <summary>Reads the file, lays the overrides over it and resolves substitutions, from the environment too.</summary>
    /// <param name="settings">Texts <c>path=value</c>, as given to <c>--set</c>.</param>
    /// <exception cref="HoconException">The file is missing or cannot be read as HOCON.</exception>
    public static ConfigSection Load(string path, IReadOnlyList<string> settings) => new(HoconDocument.ParseFile(path, new HoconParseOptions
    {
        Overrides = settings,
        Environment = Environment.GetEnvironmentVariable,
    }));

    /// <summary>A path in a file is relative to that file; one given on the command line to the current folder.</summary>
    internal static string DirectoryOf(HoconOrigin origin) =>
        origin.Line > 0 && origin.File.Length > 0 ? Path.GetDirectoryName(origin.File) ?? "" : "";
}
