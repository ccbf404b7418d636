using System.Text.RegularExpressions;

namespace FedActors.Federation.Code;

/// <summary>A file or folder that the packer leaves out although the run might seem to include it.</summary>
/// <param name="Name">Its path from the code's folder, with forward slashes.</param>
/// <param name="Reason">Completes "left out, because".</param>
internal sealed record Omission(string Name, string Reason);

/// <summary>
/// Resolves <c>model.files</c>. A file is taken as it is named. A folder gives its files, except those that could be data or
/// secrets. The code's own folder gives only source, because people keep everything there.
/// </summary>
/// <param name="folder">The code's folder.</param>
internal sealed partial class ExtraFiles(string folder)
{
    private const string IgnoredReason = ".gitignore names them";

    private static readonly string[] Sources = [".py", ".yaml", ".yml", ".toml"];
    private static readonly string[] Keys = [".key", ".pfx", ".p12", ".env", ".netrc", ".pgpass"];
    private static readonly string[] EnvironmentMarks = ["pyvenv.cfg", "conda-meta"];

    private static readonly string[] DataFormats =
    [
        ".csv", ".tsv", ".jsonl", ".ndjson", ".parquet", ".feather", ".arrow", ".xls", ".xlsx", ".xlsb", ".ods", ".db", ".sqlite",
        ".sqlite3", ".duckdb", ".sav", ".dta", ".rds", ".rdata", ".sas7bdat", ".xpt", ".dcm", ".nii", ".gz", ".zip", ".tar",
        ".tgz", ".7z", ".bz2", ".xz", ".zst",
    ];

    private readonly GitIgnore _ignored = new(folder);
    private readonly List<Omission> _omissions = [];

    /// <summary>What the calls so far have left out.</summary>
    public IReadOnlyList<Omission> Omissions => _omissions;

    public static bool IsKey(string name) => Keys.Contains(Path.GetExtension(name), StringComparer.OrdinalIgnoreCase);

    public static bool IsInside(string folder, string path) => Path.GetRelativePath(folder, path) is var inside
        && !Path.IsPathRooted(inside) && inside.Split(Path.DirectorySeparatorChar)[0] != "..";

    public static bool IsEnvironment(DirectoryInfo folder) => folder.Name is "site-packages" or "node_modules"
        || EnvironmentMarks.Any(mark => Path.Exists(Path.Combine(folder.FullName, mark)));

    /// <summary>Returns paths from the code's folder, with forward slashes.</summary>
    /// <exception cref="MalformedInputException">An entry names nothing that can be sent.</exception>
    public string[] Resolve(IEnumerable<string> entries) => [.. entries.SelectMany(ResolveEntry).Select(NameOf)];

    /// <summary>Returns those of the imported modules that .gitignore does not name.</summary>
    public string[] DropIgnored(IEnumerable<string> modules)
    {
        ILookup<bool, string> isIgnored = modules.ToLookup(name => _ignored.Excludes(Path.GetFullPath(name, folder)));
        _omissions.AddRange(isIgnored[true].Select(name => new Omission(name, IgnoredReason)));
        return [.. isIgnored[false]];
    }

    private static bool IsSkippedSilently(FileSystemInfo entry) =>
        entry.Name is ['.', ..] or "__pycache__" || (entry is DirectoryInfo inner && IsEnvironment(inner));

    private string NameOf(string path) => Path.GetRelativePath(folder, path).Replace('\\', '/');

    private string[] ResolveEntry(string entry)
    {
        string path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(entry, folder));
        MalformedInputException Error(string problem) => new("model.files", $"{entry} {problem}.");
        if (!IsInside(folder, path))
        {
            throw Error($"is outside the code's folder, {folder}. Move it there");
        }

        if (File.Exists(path))
        {
            return [path];
        }

        if (!Directory.Exists(path))
        {
            throw Error($"does not exist in the code's folder, {folder}");
        }

        var listed = new DirectoryInfo(path);
        int known = _omissions.Count;
        string[] found = IsEnvironment(listed) ? [] : [.. Walk(listed, NameOf(path) == ".").Take(CodeArchive.FilesMax + 1)];
        string why = _omissions.Count > known ? $"; for example, {_omissions[known].Name} is left out because of this rule: "
            + _omissions[known].Reason : "";
        return found is [] ? throw Error($"has no files that a folder gives{why}. Name them one by one") : found;
    }

    private IEnumerable<string> Walk(DirectoryInfo parent, bool needsSource)
    {
        foreach (FileSystemInfo entry in parent.EnumerateFileSystemInfos().OrderBy(each => each.Name, StringComparer.Ordinal))
        {
            if (IsSkippedSilently(entry) || (needsSource && entry is FileInfo && !Sources.Contains(entry.Extension)))
            {
                continue;
            }

            if (FindObjection(entry) is { } reason)
            {
                _omissions.Add(new Omission(NameOf(entry.FullName), reason));
                continue;
            }

            foreach (string file in entry is DirectoryInfo inner ? Walk(inner, needsSource) : [entry.FullName])
            {
                yield return file;
            }
        }
    }

    private string? FindObjection(FileSystemInfo entry)
    {
        if (_ignored.Names(entry.FullName))
        {
            return IgnoredReason;
        }

        if (entry.LinkTarget is not null)
        {
            return "they are links";
        }

        if (IsKey(entry.Name) || Secret().IsMatch(entry.Name))
        {
            return "their names suggest secrets";
        }

        bool isData = entry is FileInfo && DataFormats.Contains(entry.Extension, StringComparer.OrdinalIgnoreCase);
        return isData ? "they may hold data" : null;
    }

    // A tokeniser has the files special_tokens_map.json and added_tokens.json.
    [GeneratedRegex(
        @"(?<![a-z]|special_|added_)(secret|credential|password|token|(api)?key)s?(?![a-z])", RegexOptions.IgnoreCase)]
    private static partial Regex Secret();
}
