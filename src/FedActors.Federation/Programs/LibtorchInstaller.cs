using System.IO.Compression;

namespace FedActors.Federation.Programs;

/// <summary>Unpacks native libraries into an installation folder. A failure leaves an earlier installation as it was.</summary>
internal static class LibtorchInstaller
{
    private const string Record = "libtorch-packages.txt";

    /// <param name="source">The folder that holds the packages; null to fetch them.</param>
    public static void Install(LibtorchPackages packages, string? source, string home, Action<string> say)
    {
        string libraries = LibtorchFolders.LibrariesIn(home, packages.Platform), record = Path.Combine(libraries, Record);
        bool IsComplete() => File.Exists(record) && File.ReadAllLines(record) is [var installed, .. var files]
            && installed == $"{packages}" && files.All(file => File.Exists(Path.Combine(libraries, file)));
        if (IsComplete())
        {
            return;
        }

        using FileStream turn = WaitForTurn(Directory.CreateDirectory(home).FullName, say);
        if (IsComplete())
        {
            return;
        }

        IReadOnlyList<string> found = source is null ? packages.Fetch(say) : packages.FindIn(source);
        string staging = Directory.CreateDirectory(Path.Combine(home, $"unpacking-{Guid.NewGuid():N}")).FullName;
        try
        {
            say($"unpacking libtorch into {home} ...");
            Unpack(found, packages.Platform, staging);
            string[] names = [.. Directory.GetFiles(staging).Select(file => Path.GetFileName(file))];
            Directory.CreateDirectory(libraries);
            foreach (string old in File.Exists(record) ? File.ReadAllLines(record)[1..].Prepend(Record) : [])
            {
                File.Delete(Path.Combine(libraries, Path.GetFileName(old)));
            }

            // The main library comes last, because other processes take it as the sign of an installation.
            foreach (string name in names.OrderBy(name => name == LibtorchFolders.FileName("torch_cpu")))
            {
                File.Move(Path.Combine(staging, name), Path.Combine(libraries, name), overwrite: true);
            }

            File.WriteAllLines(record, [$"{packages}", .. names]);
        }
        finally
        {
            Array.ForEach(Directory.GetDirectories(home, "unpacking-*"), folder => Directory.Delete(folder, recursive: true));
        }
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
            using ZipArchive package = LibtorchPackages.Open(file);
            foreach (ZipArchiveEntry entry in package.Entries)
            {
                if (entry.FullName.Split('/') is ["runtimes" or "fragments", var of, "native", not ""] && of == platform)
                {
                    entry.ExtractToFile(Path.Combine(folder, Path.GetFileName(entry.Name)), overwrite: true);
                }
            }
        }

        foreach (string first in Directory.GetFiles(folder, "*.fragment1"))
        {
            Join(Path.ChangeExtension(first, null));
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
