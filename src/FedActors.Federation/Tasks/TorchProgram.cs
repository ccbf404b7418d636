using System.ComponentModel;
using System.Diagnostics;

namespace FedActors.Federation.Tasks;

/// <summary>
/// The trainer program that uses libtorch. Its packages are larger than the rest of FedActors, so they are downloaded and the
/// program is built only when a run first needs it.
/// </summary>
internal static class TorchProgram
{
    private const string Project = "FedActors.Torch", Launcher = "fedactors", Command = "build-trainer";

    /// <summary>The launcher's exit code if packages could not be downloaded.</summary>
    private const int Offline = 3;

    /// <summary>Builds the program if necessary, and returns the command that starts it.</summary>
    /// <exception cref="MalformedInputException">The program does not support this system, or cannot be built.</exception>
    public static TrainerCommand CommandFor(FederationOptions options, params IReadOnlyList<string> arguments)
    {
        string what = $"model.kind = {SettingType.Kebab(options.Model.Kind)}";
        string system = RuntimeInformation.RuntimeIdentifier;
        if (!OperatingSystem.IsLinux() || RuntimeInformation.ProcessArchitecture != Architecture.X64 || system.Contains("musl", StringComparison.Ordinal))
        {
            throw new MalformedInputException(what, "this model is trained by libtorch, which is available for Linux on x64 "
                + $"with glibc; this system is {system}. Use model.kind = python, with PyTorch for this system "
                + "(docs/TRAINERS.md).");
        }

        string program = Build(what);
        return new TrainerCommand
        {
            Program = Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet" ? Environment.ProcessPath! : "dotnet",
            Arguments = [program, .. arguments],
            Environment = new Dictionary<string, string>
            {
                // Reduce the size of GC generation 0. Each task allocates little memory, so with the default size the process
                // would grow for about a thousand tasks before the first collection. The value is hexadecimal.
                ["DOTNET_GCgen0size"] = "0x200000",
                ["DOTNET_gcConcurrent"] = "0",

                // Without these settings, malloc would return memory to the operating system after each training step and
                // request it again for the next.
                ["MALLOC_MMAP_MAX_"] = "0",
                ["MALLOC_TRIM_THRESHOLD_"] = "2000000000",
                ["MALLOC_TOP_PAD_"] = "67108864",
                ["OMP_NUM_THREADS"] = "1",
            },
        };
    }

    private static string Build(string what)
    {
        // Use the user's data directory, because it survives updates of the command-line tool and of programs that use this
        // package.
        string own = Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify), "fedactors", "trainer");
        if (new[] { Path.Combine(AppContext.BaseDirectory, "trainer"), own }.Select(folder => Path.Combine(folder, $"{Project}.dll")).FirstOrDefault(File.Exists) is { } there)
        {
            return there;
        }

        string root = RootAbove(AppContext.BaseDirectory) ?? throw new MalformedInputException(
            what, "the trainer for this model is not installed and must be built from the FedActors sources. In the source "
                + $"directory, run \"./{Launcher} {Command}\" and copy artifacts/bin/{Project}/release to {own}; or use "
                + "model.kind = python (docs/INSTALLING.md).");
        var start = new ProcessStartInfo(Path.Combine(root, Launcher), [Command]) { RedirectStandardOutput = true, RedirectStandardInput = true, UseShellExecute = false };
        try
        {
            // The build writes its progress messages directly to this process's standard error.
            using Process process = Process.Start(start)!;
            process.StandardInput.Close();
            process.StandardOutput.ReadToEnd();
            process.WaitForExit();
            return process.ExitCode switch
            {
                0 => Path.Combine(root, "artifacts", "bin", Project, "release", $"{Project}.dll"),
                Offline => throw new MalformedInputException(
                    what, "the trainer's packages are not on this machine and could not be fetched. Connect this machine to "
                        + $"the internet and run \"{Launcher} {Command}\", or use another model."),
                _ => throw new MalformedInputException(what, "the trainer for this model could not be built; see the build "
                    + $"output above. Run \"{Launcher} {Command}\" to try again."),
            };
        }
        catch (Win32Exception error)
        {
            throw new MalformedInputException(what, $"the trainer for this model cannot be built: {start.FileName} could not be "
                + $"started ({error.Message}).");
        }
    }

    private static string? RootAbove(string start)
    {
        for (DirectoryInfo? directory = new(start); directory is not null; directory = directory.Parent)
        {
            if (File.Exists(Path.Combine(directory.FullName, "src", Project, $"{Project}.csproj")))
            {
                return directory.FullName;
            }
        }

        return null;
    }
}
