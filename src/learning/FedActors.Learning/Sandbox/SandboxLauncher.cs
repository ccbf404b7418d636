using System.Collections;
using Microsoft.Win32.SafeHandles;

namespace FedActors.Learning.Sandbox;

/// <summary>
/// Enters the sandbox that the node has prepared, and replaces this process with the trainer. The Python package has the same
/// steps in _confine.py, so that a trainer needs no other runtime than its own.
/// </summary>
internal static unsafe class SandboxLauncher
{
    public const string Flag = "--confine";

    /// <summary>The variable that tells a trainer the descriptor of the node's shared memory.</summary>
    public const string SharedVariable = "FEDACTORS_SHARED_FILE";

    /// <summary>Never returns. The restrictions apply to the calling thread, and execve ends all other threads.</summary>
    /// <exception cref="IOException">A step fails.</exception>
    public static void Run(string address, string directory, string[] command)
    {
        const int MarkCloseOnExec = 4, NoNewPrivileges = 38, CapabilityVersion = 0x20080522, SetFilter = 1;
        const int NewListener = 8, KeepSpeculation = 4, WaitKillable = 32;
        nint[] arguments = Terminated(command), variables = Terminated(
            Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Select(each => $"{each.Key}={each.Value}"));
        Linux.Require("setsid");
        using SafeFileHandle node = UnixSocket.Create();
        Linux.Check(UnixSocket.Connect(node, address), address);
        (byte[] filter, int[] files) = UnixSocket.Receive(node);
        Linux.Require("close_range", 3, int.MaxValue, MarkCloseOnExec);
        Linux.Require("dup3", files[1],
            int.Parse(Environment.GetEnvironmentVariable(SharedVariable)!, CultureInfo.InvariantCulture));
        Linux.Require("prctl", NoNewPrivileges, 1);
        int* capabilities = stackalloc int[] { CapabilityVersion, 0, 0, 0, 0, 0, 0, 0 };
        Linux.Require("capset", (long)capabilities, (long)(capabilities + 2));
        Linux.Require("landlock_restrict_self", files[0]);
        Directory.SetCurrentDirectory(directory);
        fixed (void* instructions = filter, argumentList = arguments, variableList = variables)
        {
            // WaitKillable needs Linux 5.19.
            long* program = stackalloc long[] { filter.Length / 8, (long)instructions };
            long listener = Linux.Call("seccomp", SetFilter, NewListener | KeepSpeculation | WaitKillable, (long)program);
            listener = listener >= 0 ? listener
                : Linux.Require("seccomp", SetFilter, NewListener | KeepSpeculation, (long)program);
            UnixSocket.Send(node, [0], (int)listener);
            Linux.Require("execve", arguments[0], (long)argumentList, (long)variableList);
        }
    }

    private static nint[] Terminated(IEnumerable<string> texts) => [.. texts.Select(Marshal.StringToCoTaskMemUTF8), 0];
}
