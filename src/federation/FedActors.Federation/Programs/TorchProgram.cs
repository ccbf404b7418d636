namespace FedActors.Federation.Programs;

/// <summary>
/// The trainer program that uses libtorch. Its managed code comes with the command line. Its native libraries are larger than
/// the rest of FedActors, so they are installed separately.
/// </summary>
internal static class TorchProgram
{
    private const string Name = "FedActors.Torch";

    /// <summary>Returns the command that starts the trainer. In a clone, it first installs libtorch if necessary.</summary>
    /// <exception cref="MalformedInputException">The trainer is not installed, or does not support this system.</exception>
    public static TrainerCommand CommandFor(FederationOptions options, params IReadOnlyList<string> arguments)
    {
        (string? program, string? home) = (Find(), FindLibraries());
        if (program is null || home is null)
        {
            throw new MalformedInputException($"model.kind = {SettingType.Kebab(options.Model.Kind)}",
                "the trainer for this model is not installed. Run `fedactors install-trainer` (docs/reference/deployment.md).");
        }

        return CommandOf(program, home, options.Device, options.Trainer.Threads, arguments);
    }

    /// <summary>Returns the trainer's assembly, or null if it is not installed.</summary>
    public static string? Find() => OwnPrograms.Find(Name, LibtorchFolders.Homes);

    /// <summary>Returns the installation folder, or null if there is none.</summary>
    /// <param name="installs">Whether a clone installs libtorch in its build output if necessary.</param>
    public static string? FindLibraries(bool installs = true)
    {
        if (LibtorchFolders.Homes.FirstOrDefault(LibtorchFolders.IsInstalledIn) is { } installed)
        {
            return installed;
        }

        var packages = new LibtorchPackages(LibtorchFolders.Platform, TrainingDevice.Cpu);
        string built = OwnPrograms.BuildOutputOf(Name);
        if (LibtorchFolders.Named is not null || !File.Exists(Path.Combine(built, $"{Name}.dll")))
        {
            return null;
        }

        if (installs)
        {
            LibtorchInstaller.InstallIfMissing(packages, built, line => Console.Error.WriteLine($"fedactors: {line}"));
        }

        return built;
    }

    /// <summary>Copies the managed code to an installation folder, for programs that host a node and have no copy.</summary>
    public static void CopyTo(string home)
    {
        string from = Path.GetDirectoryName(OwnPrograms.Find(Name))!;
        if (OwnPrograms.IsSelfContained || Path.GetRelativePath(from, home) == "." || home == OwnPrograms.BuildOutputOf(Name))
        {
            return;
        }

        // A packed tool has no list of the trainer's dependencies. Without one, .NET uses the assemblies in the folder.
        Directory.CreateDirectory(Path.Combine(home, "torchsharp"));
        File.Delete(Path.Combine(home, $"{Name}.deps.json"));
        foreach (string file in Directory.GetFiles(from, "*.dll").Concat(Directory.GetFiles(Path.Combine(from, "torchsharp")))
            .Concat(Directory.GetFiles(from, "THIRD-PARTY-NOTICES.txt")).Append(Path.Combine(from, $"{Name}.runtimeconfig.json")))
        {
            // Replace each file instead of overwriting it, because a running trainer may have it mapped.
            string target = Path.Combine(home, Path.GetRelativePath(from, file));
            File.Copy(file, $"{target}.new", overwrite: true);
            File.Move($"{target}.new", target, overwrite: true);
        }
    }

    /// <summary>Runs a small network with the libraries in a folder, and returns the trainer's description of itself.</summary>
    /// <param name="sandbox">Confines the trainer like code that a run brings; null for none.</param>
    /// <exception cref="MalformedInputException">The trainer fails.</exception>
    public static string Try(string home, TrainingDevice device, SandboxOptions? sandbox = null)
    {
        var start = new TrainerMessage.Start { Seed = 0, Centres = 1, Features = 64, Classes = 2 };
        string program = OwnPrograms.Find(Name)!;
        TrainerCommand command = CommandOf(program, home, device, threads: 1, ["cnn", "conv 2 3x3"]);
        if (sandbox is not null)
        {
            var needs = new Confinement(sandbox, Path.Combine(Path.GetDirectoryName(program)!, "torchsharp"))
            {
                MayUseGpu = device != TrainingDevice.Cpu, Readable = SandboxEnvironment.Libraries,
            };
            command = TrainerRuntimes.OfTorch(command, needs);
        }

        using var processes = new TrainerProcesses(command, start, 1, TimeProvider.System);
        processes.Answer(ExampleSet.Classification(new float[start.Features], start.Features, [0], 2), processes.TakeFirst());
        return processes.Ready.Software;
    }

    private static TrainerCommand CommandOf(
        string program, string home, TrainingDevice device, int threads, IReadOnlyList<string> arguments)
    {
        string[] words = [.. OwnPrograms.CommandOf(program), .. arguments];
        return new TrainerCommand
        {
            Program = words[0],
            Arguments = words[1..],
            Title = string.Join(' ', arguments),
            Environment = new Dictionary<string, string>
            {
                [LibtorchFolders.Variable] = home,
                ["FEDACTORS_DEVICE"] = SettingType.Kebab(device),
                ["OMP_NUM_THREADS"] = $"{threads}",

                // Reduce the size of GC generation 0. Each task allocates little memory, so with the default size the process
                // would grow for about a thousand tasks before the first collection. The value is hexadecimal.
                ["DOTNET_GCgen0size"] = "0x200000",
                ["DOTNET_gcConcurrent"] = "0",

                // Without these settings, malloc would return memory to the operating system after each training step and
                // request it again for the next.
                ["MALLOC_MMAP_MAX_"] = "0",
                ["MALLOC_TRIM_THRESHOLD_"] = "2000000000",
                ["MALLOC_TOP_PAD_"] = "4194304",

                // Huge pages reduce the address translations in large matrix products. Each aligned tensor leaves a small free
                // chunk; if malloc cached those, they would keep freed tensors from merging, and the heap would double.
                ["GLIBC_TUNABLES"] = Environment.GetEnvironmentVariable("GLIBC_TUNABLES")
                    ?? "glibc.malloc.hugetlb=1:glibc.malloc.tcache_count=0:glibc.malloc.mxfast=0",
            },
        };
    }
}
