using System.Collections;
using System.Diagnostics;

namespace FedActors.Cli.Processes;

/// <summary>
/// Finds and starts the seed node and node executables, which are in this program's directory or in sibling build directories.
/// </summary>
internal static partial class HostProgram
{
    private const string WithParent = "--with-parent";

    // As ThreadPoolMinThreads in FedActors.Node.csproj, so that one site's hashing does not delay another's heartbeats.
    private const int ReadyThreadsPerNode = 8;

    /// <summary>
    /// Replaces this process with a seed node or node, keeping the process id. On Windows, starts the program as a child
    /// process instead.
    /// </summary>
    /// <returns>The exit code of the child process on Windows.</returns>
    public static int Become(string name, params IEnumerable<string> arguments)
    {
        string[] words = [.. CommandOf(name), .. arguments];
        if (!OperatingSystem.IsWindows())
        {
            string[] environment = [.. Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Select(variable => $"{variable.Key}={variable.Value}")];
            int failed = Execute(words[0], [.. words, null], [.. environment, null]);
            throw new IOException($"{words[0]} could not be started (error {Marshal.GetLastPInvokeError()}, {failed}).");
        }

        // The child ends when its input closes. If the caller has asked for that, it keeps the caller's input.
        bool needsPipe = !words.Contains(WithParent);
        var start = new ProcessStartInfo(words[0], needsPipe ? [.. words[1..], WithParent] : words[1..]);
        start.RedirectStandardInput = needsPipe;
        using Process child = Process.Start(start)!;
        child.WaitForExit();
        return child.ExitCode;
    }

    /// <summary>
    /// Returns the start settings for a child process. The child exits when its standard input closes, and therefore when this
    /// process exits.
    /// </summary>
    public static ProcessStartInfo Start(string name, params IEnumerable<string> arguments) =>
        Redirect([.. CommandOf(name), .. arguments, WithParent]);

    /// <summary>Like <see cref="Start"/>, for one process that hosts the nodes of several kits.</summary>
    /// <param name="control">The arguments that come first.</param>
    public static ProcessStartInfo StartNodes(IEnumerable<string> control, IReadOnlyList<string> kits)
    {
        ProcessStartInfo start = Redirect([.. CommandOf("FedActors.Node"), .. control, SiteLine.Argument, .. kits]);

        // The runtime reads this number once, and in hexadecimal.
        start.Environment["DOTNET_ThreadPool_ForceMinWorkerThreads"] = $"{ReadyThreadsPerNode * kits.Count:x}";
        return start;
    }

    private static ProcessStartInfo Redirect(string[] words) => new(words[0], words[1..])
    {
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
        RedirectStandardError = true,
    };

    [LibraryImport("libc", EntryPoint = "execve", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string program, string?[] arguments, string?[] environment);

    private static string[] CommandOf(string name) => OwnPrograms.CommandOf(OwnPrograms.Find(name) ?? throw new UsageException(
        $"{name}.dll was not found next to this program or in the build output. Reinstall the tool, or use ./fedactors in a "
        + "clone of the repository."));
}
