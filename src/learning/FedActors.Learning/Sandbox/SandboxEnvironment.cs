namespace FedActors.Learning.Sandbox;

/// <summary>The environment variables of a confined trainer. The node's own can hold passwords, so few are passed on.</summary>
internal static class SandboxEnvironment
{
    private static readonly string[] Inherited =
    [
        "PATH", "LANG", "LC_ALL", "LC_CTYPE", "TZ", "CUDA_VISIBLE_DEVICES", "OMP_NUM_THREADS", "OPENBLAS_NUM_THREADS",
        "MKL_NUM_THREADS", "SystemRoot",
    ];

    /// <summary>The node's library folders. A relative one could load a run's library before the sandbox is in force.</summary>
    public static string[] Libraries =>
        [.. (Environment.GetEnvironmentVariable("LD_LIBRARY_PATH") ?? "").Split(':', ';').Where(path => path.StartsWith('/'))];

    /// <summary>Finds a program by its full path or on the PATH. Returns null if it does not exist.</summary>
    public static string? FindProgram(string name) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Select(folder => Path.Combine(folder, name)).Where(path => Path.IsPathRooted(path))
        .FirstOrDefault(path => File.Exists(path) || (OperatingSystem.IsWindows() && File.Exists($"{path}.exe")));

    /// <summary>What a wrapper needs to find its container engine.</summary>
    public static Dictionary<string, string> OfWrapper() =>
        Copy(["PATH", "HOME", "USER", "XDG_RUNTIME_DIR", "DOCKER_HOST", "SystemRoot"]);

    public static Dictionary<string, string> Of(string scratch, IReadOnlyDictionary<string, string> own)
    {
        Dictionary<string, string> all = Copy(Inherited);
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

    private static Dictionary<string, string> Copy(string[] names) =>
        names.Where(name => Environment.GetEnvironmentVariable(name) is not null)
            .ToDictionary(name => name, name => Environment.GetEnvironmentVariable(name)!);
}
