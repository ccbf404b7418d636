namespace FedActors.Federation.Programs;

/// <summary>Unpacks native libraries into an installation folder. A failure leaves an earlier installation as it was.</summary>
internal static class LibtorchInstaller
{
    private const string Record = "libtorch-packages.txt";

    /// <summary>Installs the libraries unless an installation is recorded. It does not read the installed files.</summary>
    public static void InstallIfMissing(LibtorchPackages packages, string home, Action<string> say)
    {
        if (IsRecorded(packages, home))
        {
            return;
        }

        using FileStream turn = WaitForTurn(Directory.CreateDirectory(home).FullName, say);
        if (!IsRecorded(packages, home))
        {
            InstallFrom(packages.Fetch(say), packages, home, say);
        }
    }

    /// <summary>Makes the installation equal to the packages, which also repairs a damaged one.</summary>
    /// <param name="source">The folder that holds the packages; null to fetch them.</param>
    public static void Install(LibtorchPackages packages, string? source, string home, Action<string> say)
    {
        using FileStream turn = WaitForTurn(Directory.CreateDirectory(home).FullName, say);
        try
        {
            InstallFrom(source is null ? packages.Fetch(say) : packages.FindIn(source), packages, home, say);
        }
        catch (LibtorchUnavailableException error) when (IsRecorded(packages, home))
        {
            // An offline site repeats the command after an upgrade, when it may no longer have the packages.
            say($"warning: the installed libraries are kept without being checked. {error.Message}");
        }
    }

    /// <summary>Returns the device whose libraries are installed, also by an earlier release; the CPU if none are.</summary>
    public static TrainingDevice FindInstalledDevice(string home, string platform) =>
        RecordIn(LibtorchFolders.LibrariesIn(home, platform)) is [var installed, ..]
            && installed.StartsWith("libtorch-cuda-", StringComparison.Ordinal) ? TrainingDevice.Cuda : TrainingDevice.Cpu;

    private static bool IsRecorded(LibtorchPackages packages, string home) =>
        LibtorchFolders.LibrariesIn(home, packages.Platform) is var libraries
        && RecordIn(libraries) is [var installed, .. var files] && installed == $"{packages}"
        && files.All(file => File.Exists(Path.Combine(libraries, file)));

    /// <summary>Returns the packages' names, followed by the installed files.</summary>
    private static string[] RecordIn(string libraries) =>
        Path.Combine(libraries, Record) is var record && File.Exists(record) ? File.ReadAllLines(record) : [];

    private static void InstallFrom(IReadOnlyList<string> files, LibtorchPackages packages, string home, Action<string> say)
    {
        string libraries = LibtorchFolders.LibrariesIn(home, packages.Platform);
        string staging = Directory.CreateDirectory(Path.Combine(home, $"unpacking-{Guid.NewGuid():N}")).FullName;
        try
        {
            say($"unpacking libtorch into {home} ...");
            Unpack(files, packages.Platform, staging);
            string[] names = [.. Directory.GetFiles(staging).Select(file => Path.GetFileName(file))];

            // A sound installation is left alone, because trainers may be using it.
            if (IsRecorded(packages, home)
                && names.All(name => AreEqual(Path.Combine(staging, name), Path.Combine(libraries, name))))
            {
                return;
            }

            Directory.CreateDirectory(libraries);
            foreach (string old in RecordIn(libraries).Skip(1).Where(name => name.Length > 0).Prepend(Record))
            {
                File.Delete(Path.Combine(libraries, Path.GetFileName(old)));
            }

            // The main library comes last, because other processes take it as the sign of an installation.
            foreach (string name in names.OrderBy(name => name == LibtorchFolders.FileName("torch_cpu")))
            {
                File.Move(Path.Combine(staging, name), Path.Combine(libraries, name), overwrite: true);
            }

            File.WriteAllLines(Path.Combine(libraries, Record), [$"{packages}", .. names]);
        }
        finally
        {
            Array.ForEach(Directory.GetDirectories(home, "unpacking-*"), folder => Directory.Delete(folder, recursive: true));
        }
    }

    private static bool AreEqual(string unpacked, string installed)
    {
        static byte[] DigestOf(string path)
        {
            using FileStream file = File.OpenRead(path);
            return SHA256.HashData(file);
        }

        return File.Exists(installed) && DigestOf(unpacked).SequenceEqual(DigestOf(installed));
    }

    private static FileStream WaitForTurn(string home, Action<string> say)
    {
        string path = Path.Combine(home, "install.lock");
        for (int second = 0; ; second++)
        {
            try
            {
                return new FileStream(path, FileMode.OpenOrCreate, FileAccess.Read, FileShare.None);
            }
            catch (IOException) when (File.Exists(path))
            {
                if (second % 30 == 0)
                {
                    say($"waiting for another process that installs libtorch in {home} ...");
                }

                Thread.Sleep(TimeSpan.FromSeconds(1));
            }
        }
    }

    /// <summary>A library that is too large for one package continues in NAME.fragment1 and so on, and has a NAME.sha.</summary>
    private static void Unpack(IReadOnlyList<string> files, string platform, string folder)
    {
        foreach (string file in files)
        {
            PackageArchive.Extract(file, entry =>
                entry.Split('/') is ["runtimes" or "fragments", var of, "native", not "" and var name] && of == platform
                    ? File.Create(Path.Combine(folder, Path.GetFileName(name))) : null);
        }

        foreach (string first in Directory.GetFiles(folder, "*.fragment1"))
        {
            Join(Path.ChangeExtension(first, null));
        }

        // NVRTC opens this library by its versioned name, which the Linux package lacks (pytorch/pytorch, issue 58101).
        string builtins = Path.Combine(folder, "libnvrtc-builtins.so"), versioned = $"{builtins}.{LibtorchPackages.Cuda}";
        if (File.Exists(builtins) && !File.Exists(versioned))
        {
            File.Copy(builtins, versioned);
        }
    }

    private static void Join(string library)
    {
        using FileStream whole = File.Open(library, FileMode.Open);
        whole.Position = whole.Length;
        for (int number = 1; $"{library}.fragment{number}" is var path && File.Exists(path); number++)
        {
            using var part = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.None, 0, FileOptions.DeleteOnClose);
            part.CopyTo(whole);
        }

        whole.Position = 0;
        string expected = File.ReadAllText($"{library}.sha").Trim();
        if (!Convert.ToHexString(SHA256.HashData(whole)).Equals(expected, StringComparison.OrdinalIgnoreCase))
        {
            throw new MalformedInputException(Path.GetFileName(library), "its parts do not match its SHA-256 digest. Fetch the "
                + "packages again.");
        }
    }
}
