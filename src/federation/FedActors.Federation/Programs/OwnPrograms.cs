namespace FedActors.Federation.Programs;

/// <summary>Finds FedActors' other executables, which are in this program's directory or in sibling build directories.</summary>
internal static class OwnPrograms
{
    public static bool IsSelfContained => Path.GetRelativePath(AppContext.BaseDirectory, Runtime) == ".";

    /// <summary>The dotnet that runs this process or, for a self-contained program, the one on the PATH.</summary>
    public static string Dotnet =>
        IsSelfContained ? "dotnet" : Path.GetFullPath(Path.Combine(Runtime, "..", "..", "..", $"dotnet{Extension}"));

    private static string Runtime => RuntimeEnvironment.GetRuntimeDirectory();

    private static string? Extension => OperatingSystem.IsWindows() ? ".exe" : null;

    /// <summary>Returns the output directory that a project has if this program runs from the build output of a clone.</summary>
    public static string BuildOutputOf(string name) =>
        Path.GetFullPath(
            Path.Combine(AppContext.BaseDirectory, "..", "..", name, new DirectoryInfo(AppContext.BaseDirectory).Name));

    /// <summary>Returns a program's assembly, or null if it is not in the usual places or in the other folders.</summary>
    /// <remarks>A project reference may copy an assembly without its runtimeconfig.json, and such a copy cannot be run.</remarks>
    public static string? Find(string name, params IEnumerable<string> others) =>
        ((string[])[AppContext.BaseDirectory, BuildOutputOf(name), .. others])
            .Select(folder => Path.Combine(folder, $"{name}.dll"))
            .FirstOrDefault(place => File.Exists(place) && File.Exists(Path.ChangeExtension(place, "runtimeconfig.json")));

    /// <summary>Returns the executable that runs an assembly on this process's runtime, and its first arguments.</summary>
    public static string[] CommandOf(string assembly) =>
        IsSelfContained && Path.ChangeExtension(assembly, Extension) is var host && File.Exists(host)
            ? [host] : [Dotnet, assembly];
}
