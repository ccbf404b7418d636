using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Shared;

/// <summary>
/// A shell script starts its background jobs with SIGINT and SIGQUIT ignored, and every descendant inherits that. Restoring the
/// default actions lets a test interrupt the processes that it starts.
/// </summary>
internal static partial class InheritedSignals
{
    private const int Interrupt = 2, Quit = 3;
    private const nint Default = 0, Ignored = 1;

    [ModuleInitializer]
    internal static void Restore()
    {
        // This is larger than any platform's struct sigaction, whose first field is the handler.
        Span<nint> action = stackalloc nint[64];
        foreach (int signal in (int[])[Interrupt, Quit])
        {
            if (!OperatingSystem.IsWindows() && ReadAction(signal, replacement: 0, action) == 0 && action[0] == Ignored)
            {
                _ = SetHandler(signal, Default);
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "sigaction")]
    private static partial int ReadAction(int signal, nint replacement, Span<nint> action);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetHandler(int signal, nint handler);
}
