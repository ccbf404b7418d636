namespace FedActors.Learning.Sandbox;

internal enum SandboxKind { BuiltIn, Wrapper, None }

/// <summary>How a site confines trainer processes.</summary>
internal sealed record SandboxOptions
{
    public SandboxKind Kind { get; init; }

    public IReadOnlyList<string> Wrapper { get; init; } = [];

    public IReadOnlyList<string> Files { get; init; } = [];

    /// <summary>The names of the node's environment variables that the code gets.</summary>
    public IReadOnlyList<string> Variables { get; init; } = [];

    public bool InstalledCode { get; init; }

    public int ProcessesMax { get; init; } = 256;

    public long DiskBytesMax { get; init; } = 4L << 30;

    /// <summary>The node's kit, state and configuration, which stay unreadable below any folder. This is not a setting.</summary>
    public IReadOnlyList<string> Secrets { get; init; } = [];

    /// <summary>The node's data, which only <see cref="Files"/> can make readable. This is not a setting.</summary>
    public IEnumerable<string> DataSets { get; init; } = [];

    /// <summary>The data that stay unreadable below a listed folder, unless they are listed too. This is not a setting.</summary>
    public IEnumerable<string> NamedDataSets { get; init; } = [];

    /// <summary>The Landlock version to use. Tests lower it to cover older kernels. This is not a setting.</summary>
    public int LandlockVersion { get => Math.Min(field, LandlockRules.KernelVersion); init; } = int.MaxValue;

    /// <summary>Reads a variable of the node's environment. Tests replace it. This is not a setting.</summary>
    public Func<string, string?> ReadVariable { get; init; } = Environment.GetEnvironmentVariable;

    public int ThreadsMax => 1024 + (16 * ProcessesMax);

    public string Summary => Kind switch
    {
        SandboxKind.BuiltIn => "the built-in sandbox",
        SandboxKind.Wrapper => $"the site's wrapper command ({Wrapper[0]})",
        _ => "no sandbox",
    };

    /// <summary>Returns why code cannot be confined as configured, without a final full stop, or null if it can.</summary>
    public string? Flaw()
    {
        if (Variables.FirstOrDefault(name => ReadVariable(name) is null) is { } unset)
        {
            return $"trainer.sandbox.variables lists {unset}, which the node's environment lacks. Set it there, or remove it";
        }

        if (Kind == SandboxKind.Wrapper && SandboxEnvironment.FindProgram(Wrapper[0]) is null)
        {
            return $"trainer.sandbox.wrapper names {Wrapper[0]}, which was not found. Install it, or give its full path";
        }

        return Kind == SandboxKind.BuiltIn ? FindFlawOfBuiltIn() : null;
    }

    /// <summary>Returns the node's caches, whether or not the code may read them.</summary>
    public DownloadCache[] FindCaches() => DownloadCache.FindAll(Variables, ReadVariable);

    /// <summary>Returns the real paths that no readable folder includes.</summary>
    public string[] Hidden()
    {
        IEnumerable<string> tokens =
            FindCaches().SelectMany(cache => cache.Tokens).Append(ReadVariable("HF_TOKEN_PATH")).Where(Path.IsPathRooted)!;
        string[] paths = [.. Secrets, .. tokens, ScratchFolder.DiskRoot, "/dev", ScratchFolder.MemoryRoot, "/proc"];
        return Array.ConvertAll(paths, Resolve);
    }

    public ListedFiles ResolveFiles()
    {
        string[] listed = [.. Files.Select(Resolve)];
        return new(listed, [.. Hidden(), .. NamedDataSets.Select(Resolve).Except(listed)], [.. Files.SelectMany(ListLinks)]);
    }

    /// <summary>Resolves the links of a path whose last parts may be created later.</summary>
    public static string Resolve(string path) => Linux.RealPath(path)
        ?? Path.Join(Resolve(Path.GetDirectoryName(Path.GetFullPath(path))!), Path.GetFileName(path));

    /// <summary>Returns why this machine cannot run the built-in sandbox, without a final full stop, or null if it can.</summary>
    public string? MissingFeature()
    {
        if (!SystemCalls.AreKnown)
        {
            return "it needs Linux on x64 or Arm64";
        }

        if (LandlockVersion < 1)
        {
            return "it needs Landlock. Use a kernel that has it, with landlock in the boot parameter lsm";
        }

        if (!SeccompFilter.IsSupported)
        {
            return "it needs seccomp with user notifications, which are forbidden or already in use";
        }

        const string Yama = "/proc/sys/kernel/yama/ptrace_scope";
        int highestScope = Environment.IsPrivilegedProcess ? 2 : 1;
        if (File.Exists(Yama) && int.Parse(File.ReadAllText(Yama), CultureInfo.InvariantCulture) > highestScope)
        {
            return "the node may not inspect its own child processes. Set kernel.yama.ptrace_scope to 1";
        }

        return null;
    }

    private static IEnumerable<string> ListLinks(string path)
    {
        for (var part = new DirectoryInfo(path); part.Parent is { } parent; part = parent)
        {
            if (part.LinkTarget is not null)
            {
                yield return Path.Join(Resolve(parent.FullName), part.Name);
            }
        }
    }

    private string? FindFlawOfBuiltIn()
    {
        if (MissingFeature() is { } missing)
        {
            return $"the sandbox is unavailable: {missing}. Otherwise choose trainer.sandbox.kind = wrapper or none "
                + "(docs/reference/site-code.md#the-sandbox)";
        }

        if (Files.FirstOrDefault(file => Linux.RealPath(file) is null) is { } absent)
        {
            return $"trainer.sandbox.files lists {absent}, which does not exist. Correct or remove it";
        }

        string[] hidden = Hidden();
        return Files.FirstOrDefault(file => hidden.Contains(Linux.RealPath(file))) is { } secret
            ? $"trainer.sandbox.files lists {secret}, which holds the files of the node or of other runs. List only the data"
            : null;
    }
}
