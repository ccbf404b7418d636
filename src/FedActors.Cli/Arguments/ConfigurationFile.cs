namespace FedActors.Cli.Arguments;

internal static class ConfigurationFile
{
    private const string OwnDirectory = "hocon/", ScenarioDirectory = "hocon/scenarios";

    /// <exception cref="UsageException">
    /// The file does not exist. The message suggests the most similar file name in the same directory.
    /// </exception>
    public static string Require(string path)
    {
        if (File.Exists(path))
        {
            // Warn about an empty file, which a failed write can leave behind. Skip links: a shell pipe appears as a link of
            // length 0, but may contain settings.
            if (new FileInfo(path) is { Length: 0, LinkTarget: null })
            {
                Console.Error.WriteLine($"fedactors: warning: {path} is empty; using the default for every setting.");
            }

            return path;
        }

        // Bundled files can be named by their documented paths from any working directory.
        if (path.StartsWith(OwnDirectory, StringComparison.Ordinal) && Locate(path, File.Exists) is { } own)
        {
            return own;
        }

        if (Directory.Exists(path))
        {
            throw new UsageException($"{path} is a directory; expected a HOCON file{List(path)}.");
        }

        string directory = Path.GetDirectoryName(path) is { Length: > 0 } given ? given : ".";
        if (!Directory.Exists(directory))
        {
            throw new UsageException($"{path} does not exist: there is no directory {directory}{Scenarios(path)}");
        }

        string? nearest = FindNearest(path, directory);
        throw new UsageException($"{path} does not exist{(nearest is not null ? Suggest(Path.GetDirectoryName(path) ?? "", nearest) : List(directory) + Scenarios(path))}");
    }

    private static string? Locate(string relative, Predicate<string> isThere)
    {
        foreach (string start in (string[])[AppContext.BaseDirectory, Environment.CurrentDirectory])
        {
            for (DirectoryInfo? directory = new(start); directory is not null; directory = directory.Parent)
            {
                string candidate = Path.Combine(directory.FullName, relative);
                if (isThere(candidate))
                {
                    // Prefer the relative path if the file is below the current directory.
                    string typed = Path.GetRelativePath(Environment.CurrentDirectory, candidate);
                    return typed.StartsWith("..", StringComparison.Ordinal) ? candidate : typed;
                }
            }
        }

        return null;
    }

    private static string Suggest(string directory, string name) => $". Did you mean {Path.Combine(directory, name)}?";

    /// <summary>Returns a hint that names the most similar bundled scenario, or lists all of them if none is similar.</summary>
    private static string Scenarios(string path)
    {
        if (Locate(ScenarioDirectory, Directory.Exists) is not { } scenarios)
        {
            return ".";
        }

        return FindNearest(path, scenarios) is { } nearest
            ? Suggest(scenarios, nearest)
            : $". Scenarios in {scenarios}: {string.Join(", ", FilesIn(scenarios))}.";
    }

    /// <summary>Compares the names without their extension, which would make all short names alike.</summary>
    private static string? FindNearest(string path, string directory)
    {
        IEnumerable<string> names = FilesIn(directory).Select(file => Path.GetFileNameWithoutExtension(file));
        return Names.Nearest(Path.GetFileNameWithoutExtension(path), names) is { } name ? $"{name}.conf" : null;
    }

    private static IEnumerable<string> FilesIn(string directory) =>
        Directory.EnumerateFiles(directory, "*.conf").Select(file => Path.GetFileName(file)).Order(StringComparer.Ordinal);

    private static string List(string directory) =>
        FilesIn(directory).Take(12).ToArray() is { Length: > 0 } names ? $"; available files: {string.Join(", ", names)}" : "";
}
