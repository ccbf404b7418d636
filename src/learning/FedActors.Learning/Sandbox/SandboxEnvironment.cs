namespace FedActors.Learning.Sandbox;

/// <summary>The environment variables of a confined trainer. The node's own can hold passwords, so few are passed on.</summary>
internal static class SandboxEnvironment
{
    private static readonly string[] Inherited =
    [
        "PATH", "LANG", "LC_ALL", "LC_CTYPE", "TZ", "CUDA_VISIBLE_DEVICES", "OMP_NUM_THREADS", "OPENBLAS_NUM_THREADS",
        "MKL_NUM_THREADS", "SystemRoot",
    ];

    private static readonly string[] Reserved =
        ["HOME", "TMPDIR", "TEMP", "USERPROFILE", "USER", "USERNAME", "LD_LIBRARY_PATH", "PYTHONPATH", "PYTHONUSERBASE"];

    /// <summary>The node's library folders. A relative one could load a run's library before the sandbox is in force.</summary>
    public static string[] Libraries =>
        [.. (Environment.GetEnvironmentVariable("LD_LIBRARY_PATH") ?? "").Split(':', ';').Where(path => path.StartsWith('/'))];

    /// <summary>Finds a program by its full path or on the PATH. Returns null if it does not exist.</summary>
    public static string? FindProgram(string name) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Select(folder => Path.Combine(folder, name)).Where(path => Path.IsPathRooted(path))
        .FirstOrDefault(path => File.Exists(path) || (OperatingSystem.IsWindows() && File.Exists($"{path}.exe")));

    /// <summary>Whether the trainer gets this variable from FedActors, so that a site cannot pass it on.</summary>
    public static bool IsReserved(string name) =>
        Reserved.Contains(name) || name.StartsWith("FEDACTORS_", StringComparison.Ordinal);

    /// <summary>What a wrapper needs to find its container engine.</summary>
    public static Dictionary<string, string> OfWrapper() =>
        Copy(["PATH", "HOME", "USER", "XDG_RUNTIME_DIR", "DOCKER_HOST", "SystemRoot"]);

    /// <summary>Returns a trainer's variables, and creates the views of the site's caches that they name.</summary>
    public static Dictionary<string, string> Prepare(
        SandboxOptions options, string scratch, IReadOnlyDictionary<string, string> own)
    {
        Dictionary<string, string> all = Copy(Inherited);
        if (options.Kind == SandboxKind.BuiltIn)
        {
            // Hugging Face's libraries would otherwise retry their downloads for a while before they read the cache.
            all["HF_HUB_OFFLINE"] = "1";
        }

        foreach (string name in options.Variables)
        {
            all[name] = options.ReadVariable(name) ?? "";
        }

        foreach (DownloadCache cache in OfferCaches(options, scratch))
        {
            all[cache.Variable] = cache.Folder;
        }

        all["HOME"] = all["TMPDIR"] = all["TEMP"] = all["USERPROFILE"] = scratch;
        all["USER"] = all["USERNAME"] = "fedactors";
        all["PYTHONDONTWRITEBYTECODE"] = "1";

        // Diagnostics need named pipes, and W^X needs a file above the limit on file sizes.
        all["DOTNET_EnableDiagnostics"] = all["DOTNET_EnableWriteXorExecute"] = "0";
        if (Libraries is [_, ..] libraries)
        {
            all["LD_LIBRARY_PATH"] = string.Join(':', libraries);
        }

        foreach ((string name, string value) in own)
        {
            all[name] = value;
        }

        return all;
    }

    /// <summary>Returns the caches as the code finds them. Without a sandbox, its other HOME must not hide them.</summary>
    private static IEnumerable<DownloadCache> OfferCaches(SandboxOptions options, string scratch)
    {
        if (options.Kind != SandboxKind.BuiltIn)
        {
            return options.Kind == SandboxKind.None ? options.FindCaches() : [];
        }

        ListedFiles readable = options.ResolveFiles();
        List<DownloadCache> views = [];
        foreach (DownloadCache cache in options.FindCaches().Where(cache => readable.Reaches(cache.Folder)))
        {
            views.Add(cache with { Folder = Path.Combine(scratch, "caches", cache.Variable) });
            new CacheView(readable).Create(cache.Folder, views[^1].Folder);
        }

        return views;
    }

    private static Dictionary<string, string> Copy(string[] names) =>
        names.Where(name => Environment.GetEnvironmentVariable(name) is not null)
            .ToDictionary(name => name, name => Environment.GetEnvironmentVariable(name)!);
}
