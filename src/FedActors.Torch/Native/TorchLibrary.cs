using System.Runtime.Loader;
using Microsoft.Win32.SafeHandles;

namespace FedActors.Torch.Native;

/// <summary>
/// Loads libtorch before TorchSharp searches for it. If TorchSharp's own search fails, it copies half a gigabyte of files and
/// then reports a missing package.
/// </summary>
internal static partial class TorchLibrary
{
    private const string Wrapper = "LibTorchSharp";

    private static readonly Lock Gate = new();
    private static nint _torch;

    /// <summary>Loads the native libraries, once.</summary>
    /// <exception cref="DllNotFoundException">They are not installed, or do not work on this system.</exception>
    public static void Load()
    {
        if (!LoadIfInstalled())
        {
            throw new DllNotFoundException(
                "libtorch is not installed. Run `fedactors install-trainer`, or add the package TorchSharp-cpu to a program.");
        }
    }

    /// <summary>
    /// Prefers the program's own libraries, as from TorchSharp-cpu, because a process can load only one libtorch.
    /// </summary>
    /// <param name="installed">The folder of the libraries; null to look for it.</param>
    public static bool LoadIfInstalled(string? installed = null)
    {
        lock (Gate)
        {
            if (_torch == 0 && (installed ?? FindInProgram() ?? LibtorchFolders.Find()) is { } folder)
            {
                _torch = Load(folder);
            }

            return _torch != 0;
        }
    }

    /// <summary>
    /// Makes this thread run TorchScript operation by operation, as PyTorch runs the original module. The optimiser would
    /// rewrite the graph after a few calls, so a result would depend on the tasks that the process has already run.
    /// </summary>
    public static unsafe void DisableScriptOptimiser()
    {
        string name = OperatingSystem.IsWindows()
            ? "?setGraphExecutorOptimize@jit@torch@@YAX_N@Z" : "_ZN5torch3jit24setGraphExecutorOptimizeEb";
        ((delegate* unmanaged<byte, void>)NativeLibrary.GetExport(_torch, name))(0);
    }

    /// <summary>TorchSharp loads a copy in these folders by its path, even if the process already has another one.</summary>
    private static string? FindInProgram()
    {
        string[] folders = [AppContext.BaseDirectory, LibtorchFolders.LibrariesIn(AppContext.BaseDirectory)];
        return Array.Find(folders, folder => File.Exists(Path.Combine(folder, LibtorchFolders.FileName("torch_cpu"))));
    }

    private static nint Load(string folder)
    {
        string PathOf(string name) => Path.Combine(folder, LibtorchFolders.FileName(name));
        try
        {
            Dictionary<string, nint> libraries = LibtorchFolders.LoadOrder(LibtorchFolders.Platform)
                .ToDictionary(name => name, name => NativeLibrary.Load(PathOf(name)));
            nint wrapper = NativeLibrary.TryLoad(PathOf(Wrapper), out nint loaded) ? loaded
                : OperatingSystem.IsLinux() ? LoadOnOlderLinux(PathOf(Wrapper)) : NativeLibrary.Load(PathOf(Wrapper));

            // TorchSharp asks for the wrapper and for CUDA's libraries by name.
            AssemblyLoadContext.Default.ResolvingUnmanagedDll += (_, name) => name == Wrapper ? wrapper
                : NativeLibrary.TryLoad(PathOf(Path.GetFileNameWithoutExtension(name)), out nint other) ? other : 0;
            return libraries["torch_cpu"];
        }
        catch (Exception error)
            when (error is DllNotFoundException or BadImageFormatException or IOException or UnauthorizedAccessException)
        {
            string advice = OperatingSystem.IsMacOS() ? " It needs macOS 15 or later."
                : OperatingSystem.IsWindows() ? " It needs the Microsoft Visual C++ Redistributable." : "";
            throw new DllNotFoundException($"libtorch in {folder} cannot be loaded on {RuntimeInformation.OSDescription}."
                + $"{advice} {error.Message.ReplaceLineEndings(" ")}");
        }
    }

    /// <summary>Loads a copy that works with an older libstdc++. It is in memory, because the folder may be read-only.</summary>
    private static nint LoadOnOlderLinux(string original)
    {
        const uint CloseOnExec = 1;
        byte[] library = File.ReadAllBytes(original);
        SymbolVersions.Forgive(library, ["GLIBCXX_3.4.30", "GLIBCXX_3.4.32"]);
        int descriptor = CreateMemoryFile(Wrapper, CloseOnExec);
        using SafeFileHandle file = descriptor >= 0 ? new(descriptor, ownsHandle: true)
            : throw new IOException($"memfd_create failed: {Marshal.GetLastPInvokeErrorMessage()}");
        RandomAccess.Write(file, library, 0);
        return NativeLibrary.Load($"/proc/self/fd/{descriptor}");
    }

    [LibraryImport("libc", EntryPoint = "memfd_create", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int CreateMemoryFile(string name, uint flags);
}
