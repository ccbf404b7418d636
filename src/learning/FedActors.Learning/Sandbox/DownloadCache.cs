namespace FedActors.Learning.Sandbox;

/// <summary>A folder of a site's downloads, which a library finds by an environment variable.</summary>
/// <param name="Folder">A real path.</param>
internal sealed record DownloadCache(string Variable, string Folder)
{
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

    private static string FindRealPath(string path) => SystemCalls.AreKnown ? SandboxOptions.Resolve(path) : path;
}
