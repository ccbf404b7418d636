namespace FedActors.Learning.Sandbox;

/// <summary>A folder of a site's downloads, which a library finds by an environment variable.</summary>
/// <param name="Folder">A real path.</param>
internal sealed record DownloadCache(string Variable, string Folder)
{
    // The node measures the scratch folder five times a second, and the view with it.
    private const int EntriesMax = 10_000;

    private static readonly string[] TokenFiles = ["token", "stored_tokens"];

    /// <summary>The files in which Hugging Face's libraries keep a login.</summary>
    public IEnumerable<string> Tokens => TokenFiles.Select(name => Path.Combine(Folder, name));

    /// <summary>Returns the existing caches of well-known libraries, and the folders that the site's variables name.</summary>
    public static DownloadCache[] FindAll(IReadOnlyList<string> variables, Func<string, string?> read)
    {
        string home = read("HOME") ?? "", caches = read("XDG_CACHE_HOME") ?? Path.Combine(home, ".cache");
        (string Variable, string? Usual)[] candidates =
        [
            ("HF_HOME", Path.Combine(caches, "huggingface")), ("HF_HUB_CACHE", null), ("HF_DATASETS_CACHE", null),
            ("TORCH_HOME", Path.Combine(caches, "torch")), ("KERAS_HOME", Path.Combine(home, ".keras")),
            ("SCIKIT_LEARN_DATA", Path.Combine(home, "scikit_learn_data")),
            .. variables.Select(name => (name, (string?)null)),
        ];
        return
        [
            .. candidates.DistinctBy(each => each.Variable)
                .Select(each => (each.Variable, Folder: read(each.Variable) ?? each.Usual))
                .Where(each => Path.IsPathRooted(each.Folder) && Directory.Exists(each.Folder))
                .Select(each => new DownloadCache(each.Variable, FindRealPath(each.Folder!))),
        ];
    }

    /// <summary>
    /// Rebuilds the cache's folders in <paramref name="view"/>, with links to their files. The code can then add lock files and
    /// derived files beside the data, while Landlock still decides about the links' targets.
    /// </summary>
    public void CreateView(string view, ListedFiles readable)
    {
        // The site's own lock files could not be opened for writing.
        bool IsShown(string path) => !path.EndsWith(".lock", StringComparison.Ordinal) && readable.Reaches(path);

        var all = new EnumerationOptions { AttributesToSkip = FileAttributes.None };
        var folders = new Queue<(string Original, string Copy)>([(Folder, view)]);
        int room = EntriesMax;
        Directory.CreateDirectory(Path.GetDirectoryName(view)!);
        while (folders.TryDequeue(out (string Original, string Copy) folder))
        {
            FileSystemInfo[] entries = [.. new DirectoryInfo(folder.Original).EnumerateFileSystemInfos("*", all)
                .Where(entry => IsShown(entry.FullName)).Take(room + 1)];
            if (entries.Length > room)
            {
                // Libraries lock near the top of a cache, so the deepest and largest folders are the ones to stay read-only.
                Directory.CreateSymbolicLink(folder.Copy, folder.Original);
                continue;
            }

            room -= entries.Length;
            Directory.CreateDirectory(folder.Copy);
            foreach (FileSystemInfo entry in entries.OrderBy(entry => entry.Name, StringComparer.Ordinal))
            {
                string copy = Path.Combine(folder.Copy, entry.Name);
                if (entry is DirectoryInfo { LinkTarget: null })
                {
                    folders.Enqueue((entry.FullName, copy));
                }
                else
                {
                    File.CreateSymbolicLink(copy, entry.FullName);
                }
            }
        }
    }

    private static string FindRealPath(string path) => SystemCalls.AreKnown ? SandboxOptions.Resolve(path) : path;
}
