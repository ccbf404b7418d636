using System.ComponentModel;
using System.Diagnostics;
using System.Reflection;
using System.Xml;
using System.Xml.Linq;

namespace FedActors.Federation.Programs;

/// <summary>The official NuGet packages that hold libtorch and TorchSharp's native wrapper for one platform and device.</summary>
internal sealed class LibtorchPackages
{
    /// <summary>The pinned version of TorchSharp is built for this version of CUDA.</summary>
    public const string Cuda = "12.8";

    private static readonly string[] CpuPlatforms = ["linux-x64", "win-x64", "win-arm64", "osx-arm64"];

    /// <exception cref="LibtorchUnavailableException">There is no such package.</exception>
    public LibtorchPackages(string platform, TrainingDevice device)
    {
        string[] platforms =
            device switch { TrainingDevice.Cuda => CpuPlatforms[..2], TrainingDevice.Mps => CpuPlatforms[^1..], _ => CpuPlatforms };
        Platform = platforms.Contains(platform) ? platform : throw new LibtorchUnavailableException(
            $"there are official packages for the device {SettingType.Kebab(device)} on {string.Join(", ", platforms)}, but not "
            + $"on {platform}. Use model.kind = python, with PyTorch for this system (docs/guides/python.md).");
        Library = new($"libtorch-{(device == TrainingDevice.Cuda ? $"cuda-{Cuda}" : "cpu")}-{platform}", Pinned("libtorch-cpu"));
    }

    public string Platform { get; }

    public Package Library { get; }

    public Package Wrapper { get; } = new("TorchSharp", Pinned("TorchSharp"));

    public override string ToString() => $"{Library.Id} {Library.Version} and {Wrapper.Id} {Wrapper.Version}";

    /// <summary>Returns the package files. A folder can be flat, or laid out like NuGet's cache.</summary>
    /// <exception cref="MalformedInputException">A package is missing or damaged.</exception>
    public IReadOnlyList<string> FindIn(params string[] folders)
    {
        return [Find(Wrapper), .. WithParts(Library).Distinct()];

        string Find(Package package) => folders
            .SelectMany(folder => new[] { folder, Path.Combine(folder, package.Id.ToLowerInvariant(), package.Version) })
            .Where(Directory.Exists).SelectMany(Directory.GetFiles)
            .FirstOrDefault(file => Path.GetFileName(file).Equals(package.File, StringComparison.OrdinalIgnoreCase))
            ?? throw new MalformedInputException(folders[0], $"{package.File} is missing. To fill the folder, run `fedactors "
                + $"install-trainer --download DIR --platform {Platform}` with the same --device on a connected machine.");

        // CUDA's libraries are spread over many packages, because NuGet limits the size of each.
        IEnumerable<string> WithParts(Package package) =>
            DependenciesOf(Find(package)).SelectMany(id => WithParts(package with { Id = id })).Prepend(Find(package));
    }

    /// <summary>Fetches the packages from the sources that NuGet is configured with, and returns their files.</summary>
    /// <exception cref="LibtorchUnavailableException">They cannot be fetched.</exception>
    public IReadOnlyList<string> Fetch(Action<string> say)
    {
        string folder = Directory.CreateTempSubdirectory("fedactors-trainer-").FullName;
        try
        {
            File.WriteAllText(Path.Combine(folder, "Trainer.csproj"), $"""
                <Project Sdk="Microsoft.NET.Sdk">
                  <PropertyGroup><TargetFramework>net10.0</TargetFramework><NuGetAudit>false</NuGetAudit></PropertyGroup>
                  <ItemGroup>
                    <PackageReference Include="{Library.Id}" Version="[{Library.Version}]" />
                    <PackageDownload Include="{Wrapper.Id}" Version="[{Wrapper.Version}]" />
                  </ItemGroup>
                </Project>
                """);
            say($"fetching {this} ...");
            Restore(folder, say);
            JsonElement assets = JsonElement.Parse(File.ReadAllText(Path.Combine(folder, "obj", "project.assets.json")));
            return FindIn([.. assets.GetProperty("packageFolders").EnumerateObject().Select(cache => cache.Name)]);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static void Restore(string folder, Action<string> say)
    {
        const string Fix = "Without the .NET SDK or a connection, use `fedactors install-trainer --packages DIR`.";

        // Other users can write to the temporary folder's parent, so read no build files or package sources from there.
        string[] arguments =
        [
            "restore", folder, "-v", "quiet", "-nodeReuse:false", "-noAutoResponse", "-p:ImportDirectoryBuildProps=false",
            "-p:ImportDirectoryBuildTargets=false", "-p:ImportDirectoryPackagesProps=false",
        ];
        var start = new ProcessStartInfo(OwnPrograms.Dotnet, arguments)
        {
            RedirectStandardOutput = true, RedirectStandardError = true,
            Environment = { ["RestoreRootConfigDirectory"] = Environment.CurrentDirectory },
        };
        try
        {
            using Process process = Process.Start(start)!;
            Task<string> output = process.StandardOutput.ReadToEndAsync(), errors = process.StandardError.ReadToEndAsync();
            for (int seconds = 30; !process.WaitForExit(TimeSpan.FromSeconds(30)); seconds += 30)
            {
                say($"still fetching, after {seconds} s ...");
            }

            if (process.ExitCode != 0)
            {
                // The cause, such as a feed's 401, is often on a later line. MSBuild repeats the origin and code on each line.
                string reason = string.Join(' ', $"{output.Result}\n{errors.Result}".Split('\n')
                    .Select(line => line.Split(" : ", 2)[^1].Trim()).Where(line => line.Length > 0).Distinct()).TrimEnd('.');
                throw new LibtorchUnavailableException($"the packages could not be fetched: {reason}. {Fix}");
            }
        }
        catch (Win32Exception)
        {
            throw new LibtorchUnavailableException($"the packages could not be fetched, because dotnet was not found. {Fix}");
        }
    }

    private static string[] DependenciesOf(string file)
    {
        var manifest = new MemoryStream();
        PackageArchive.Extract(
            file, entry => !entry.Contains('/') && entry.EndsWith(".nuspec", StringComparison.Ordinal) ? manifest = new() : null);
        try
        {
            return [.. XDocument.Load(new MemoryStream(manifest.ToArray())).Descendants()
                .Where(element => element.Name.LocalName == "dependency").Select(element => element.Attribute("id")!.Value)
                .Where(id => id.StartsWith("libtorch-", StringComparison.Ordinal)).Distinct()];
        }
        catch (XmlException)
        {
            throw PackageArchive.Damaged(file, "it has no readable .nuspec file");
        }
    }

    private static string Pinned(string id) =>
        typeof(Package).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(entry => entry.Key == id).Value!;

    internal sealed record Package(string Id, string Version)
    {
        public string File => $"{Id}.{Version}.nupkg";
    }
}

/// <summary>libtorch does not exist for this system, or its packages cannot be fetched.</summary>
internal sealed class LibtorchUnavailableException(string message) : MalformedInputException("libtorch", message);
