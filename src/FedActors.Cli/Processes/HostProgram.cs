using System.Collections;
using System.Diagnostics;

namespace FedActors.Cli.Processes;

/// <summary>
/// Finds and starts the seed node and node executables, which are in this program's directory or in sibling build directories.
/// </summary>
internal static partial class HostProgram
{
    private static string Dotnet => Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..", OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet"));

    /// <summary>
    /// Replaces this process with a seed node or node, keeping the process id. On Windows, starts the program as a child
    /// process instead.
    /// </summary>
    /// <returns>The exit code of the child process on Windows.</returns>
    public static int Become(string name, params IEnumerable<string> arguments)
    {
        string[] words = [Find(name), .. arguments];
        if (!OperatingSystem.IsWindows())
        {
            string[] environment = [.. Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Select(variable => $"{variable.Key}={variable.Value}")];
            int failed = Execute(Dotnet, [Dotnet, .. words, null], [.. environment, null]);
            throw new IOException($"{Dotnet} could not be started (error {Marshal.GetLastPInvokeError()}, {failed}).");
        }

        using Process child = Process.Start(Dotnet, words);
        child.WaitForExit();
        return child.ExitCode;
    }

    /// <summary>
    /// Returns the start settings for a child process. The child exits when its standard input closes, and therefore when this
    /// process exits.
    /// </summary>
    public static ProcessStartInfo Start(string name, params IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(Dotnet)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.ArgumentList.Add(Find(name));
        foreach (string argument in arguments)
        {
            start.ArgumentList.Add(argument);
        }

        start.ArgumentList.Add("--with-parent");
        return start;
    }

    [LibraryImport("libc", EntryPoint = "execve", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string program, string?[] arguments, string?[] environment);

    private static string Find(string name)
    {
        string[] places = [Path.Combine(AppContext.BaseDirectory, $"{name}.dll"), Path.Combine(AppContext.BaseDirectory, "..", "..", name, "release", $"{name}.dll")];

        // Require a runtimeconfig.json, because a project reference may copy only the assembly to this directory, and such a
        // copy cannot be run.
        return places.FirstOrDefault(place => File.Exists(place) && File.Exists(Path.ChangeExtension(place, "runtimeconfig.json"))) is { } found
            ? Path.GetFullPath(found)
            : throw new UsageException($"{name}.dll was not found next to this program or in the build output. Reinstall the "
                + "tool, or use ./fedactors in a clone of the repository.");
    }
}
