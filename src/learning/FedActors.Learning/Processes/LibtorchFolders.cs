namespace FedActors.Learning.Processes;

/// <summary>The places where libtorch's native libraries are installed.</summary>
internal static class LibtorchFolders
{
    /// <summary>The environment variable that names an installation folder, in place of the usual ones.</summary>
    public const string Variable = "FEDACTORS_TRAINER_HOME";

    /// <summary>The portable runtime identifier of this process, such as linux-x64.</summary>
    public static string Platform { get; } = (OperatingSystem.IsWindows() ? "win" : OperatingSystem.IsMacOS() ? "osx"
        : RuntimeInformation.RuntimeIdentifier.Contains("musl", StringComparison.Ordinal) ? "linux-musl" : "linux")
        + $"-{RuntimeInformation.ProcessArchitecture}".ToLowerInvariant();

    /// <summary>The default installation folder, which survives updates of the tool and of users' programs.</summary>
    public static string Default => Named ?? Path.Combine(
        Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify),
        "fedactors", "trainer");

    /// <summary>The installation folders, in the order in which they are searched.</summary>
    public static IReadOnlyList<string> Homes =>
        Named is { } named ? [named] : [Path.Combine(AppContext.BaseDirectory, "trainer"), Default, AppContext.BaseDirectory];

    public static string? Named =>
        Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } named ? Path.GetFullPath(named) : null;

    public static string LibrariesIn(string home, string? platform = null) =>
        Path.Combine(home, "runtimes", platform ?? Platform, "native");

    public static bool IsInstalledIn(string home) => File.Exists(Path.Combine(LibrariesIn(home), FileName("torch_cpu")));

    /// <summary>Returns the folder of the libraries, or null if they are not installed.</summary>
    public static string? Find() => Homes.FirstOrDefault(IsInstalledIn) is { } home ? LibrariesIn(home) : null;

    /// <summary>
    /// Returns the libraries to load before TorchSharp's wrapper, in order. On macOS, torch_cpu looks for its dependencies only
    /// in Homebrew and in a folder of the machine that built it, unless they are already loaded.
    /// </summary>
    public static string[] LoadOrder(string platform) =>
        platform.StartsWith("osx", StringComparison.Ordinal) ? ["omp", "c10", "torch_cpu", "torch"] : ["torch_cpu", "torch"];

    public static string FileName(string library) =>
        OperatingSystem.IsWindows() ? $"{library}.dll" : OperatingSystem.IsMacOS() ? $"lib{library}.dylib" : $"lib{library}.so";
}
