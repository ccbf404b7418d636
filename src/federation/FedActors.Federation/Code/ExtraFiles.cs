using System.Text.RegularExpressions;

namespace FedActors.Federation.Code;

/// <summary>
/// Resolves <c>model.files</c>. A file is taken as it is named. A folder gives only its Python source and its YAML and TOML
/// files, because any other kind could be data. It gives nothing whose name suggests secrets.
/// </summary>
internal static partial class ExtraFiles
{
    private static readonly string[] Sources = [".py", ".yaml", ".yml", ".toml"];
    private static readonly string[] Keys = [".key", ".pfx", ".p12", ".env", ".netrc", ".pgpass"];
    private static readonly string[] EnvironmentMarks = ["pyvenv.cfg", "conda-meta"];

    /// <summary>Returns paths from the code's folder, with forward slashes.</summary>
    /// <exception cref="MalformedInputException">An entry names nothing that can be sent.</exception>
    public static IEnumerable<string> In(string folder, IEnumerable<string> entries) =>
        entries.SelectMany(entry => Resolve(folder, entry)).Select(file => Path.GetRelativePath(folder, file).Replace('\\', '/'));

    public static bool IsKey(string name) => Keys.Contains(Path.GetExtension(name), StringComparer.OrdinalIgnoreCase);

    public static bool IsInside(string folder, string path) => Path.GetRelativePath(folder, path) is var inside
        && !Path.IsPathRooted(inside) && inside.Split(Path.DirectorySeparatorChar)[0] != "..";

    public static bool IsEnvironment(DirectoryInfo folder) => folder.Name is "site-packages" or "node_modules"
        || EnvironmentMarks.Any(mark => Path.Exists(Path.Combine(folder.FullName, mark)));

    private static string[] Resolve(string folder, string entry)
    {
        string path = Path.GetFullPath(entry, folder);
        MalformedInputException Error(string problem) => new("model.files", $"{entry} {problem}.");
        return !IsInside(folder, path) ? throw Error($"is outside the code's folder, {folder}. Move it there")
            : File.Exists(path) ? [path]
            : !Directory.Exists(path) ? throw Error($"does not exist in the code's folder, {folder}")
            : SourcesIn(new DirectoryInfo(path)).Take(CodeArchive.FilesMax + 1).ToArray() is [_, ..] found ? found
            : throw Error($"has no {string.Join(", ", Sources)} files outside environments. Name other files one by one");
    }

    private static IEnumerable<string> SourcesIn(DirectoryInfo folder) => IsEnvironment(folder) ? []
        : folder.EnumerateFileSystemInfos().Where(each => each.LinkTarget is null && !Private().IsMatch(each.Name)).SelectMany(
            each => each is DirectoryInfo inner ? SourcesIn(inner) : Sources.Contains(each.Extension) ? [each.FullName] : []);

    [GeneratedRegex(@"^\.|(?<![a-z])(secret|credential|password|token|(api)?key)s?(?![a-z])", RegexOptions.IgnoreCase)]
    private static partial Regex Private();
}
