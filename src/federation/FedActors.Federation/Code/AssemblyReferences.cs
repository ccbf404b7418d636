using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Text.Json.Nodes;

namespace FedActors.Federation.Code;

/// <summary>Finds the assemblies beside an assembly that it references, directly or not, without loading any.</summary>
internal static class AssemblyReferences
{
    private static readonly string[] Platforms = ["linux", "unix", "osx", "win"];
    private static readonly string[] Product =
    [
        "Actors", "Analyses", "Cli", "Cluster", "Computations", "Configuration", "Core", "Daemon", "Data", "Export", "Federation",
        "Hocon", "Hosting", "Jobs", "Kernel", "Learning", "Network", "Node", "Prediction", "Reports", "Runs",
        "Security", "Seed", "Simulation", "Sites", "Storage", "Torch", "Torch.Jobs", "Torch.Weaver",
    ];

    // The trainer comes with the command line, which lacks the library's own assemblies.
    private static readonly string[] Library =
        ["FedActors.Hosting", "FedActors.Jobs", "FedActors.Prediction", "FedActors.Torch.Jobs"];

    public static IEnumerable<string> Of(string assembly) => Follow(assembly, name => !IsSupplied(name));

    /// <summary>Returns the library's assemblies that the code references. Its loop may touch one of their types.</summary>
    public static IEnumerable<string> FindLibrary(string assembly) =>
        Of(assembly).Prepend(assembly).SelectMany(own => Follow(own, Library.Contains)).Distinct();

    private static IEnumerable<string> Follow(string assembly, Func<string, bool> isWanted)
    {
        List<string> found = [assembly];
        for (int next = 0; next < found.Count; next++)
        {
            found.AddRange([.. NamesIn(found[next]).Where(name => isWanted(name) && name == Path.GetFileName(name))
                .Select(name => Path.Combine(Path.GetDirectoryName(assembly)!, $"{name}.dll")).Where(File.Exists).Except(found)]);
        }

        return found.Skip(1);
    }

    /// <summary>
    /// Returns the native and platform-specific files of an assembly's packages, with the deps.json that locates them. Returns
    /// nothing if there are none.
    /// </summary>
    public static string[] PlatformFiles(string assembly)
    {
        string manifest = Path.ChangeExtension(assembly, ".deps.json"), folder = Path.GetDirectoryName(assembly)!;
        try
        {
            IEnumerable<string> assets = File.Exists(manifest)
                ? Libraries(JsonNode.Parse(File.ReadAllText(manifest)), Path.GetFileName(assembly)).SelectMany(Assets) : [];
            return assets.Select(name => Path.Combine(folder, name)).Where(File.Exists).ToArray() is [_, ..] files
                ? [manifest, .. files] : [];
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new MalformedInputException(manifest, "the file is damaged. Build the project again.");
        }
    }

    private static List<JsonNode?> Libraries(JsonNode? manifest, string assembly)
    {
        JsonObject all = Section(manifest?["targets"], $"{manifest?["runtimeTarget"]?["name"]}");
        List<JsonNode?> found = [.. all.Select(each => each.Value).Where(each => Section(each, "runtime").ContainsKey(assembly))];
        for (int next = 0; next < found.Count; next++)
        {
            found.AddRange([.. Section(found[next], "dependencies").Where(each => !IsSupplied(each.Key))
                .Select(each => all[$"{each.Key}/{each.Value}"]).Except(found)]);
        }

        return found;
    }

    /// <summary>A build for one platform puts the native files beside the assembly.</summary>
    private static IEnumerable<string> Assets(JsonNode? library) => Section(library, "runtimeTargets").Select(each => each.Key)
        .Where(path => Platforms.Any(platform => path.StartsWith($"runtimes/{platform}", StringComparison.Ordinal)))
        .Concat(Section(library, "native").Select(each => Path.GetFileName(each.Key)));

    private static JsonObject Section(JsonNode? parent, string name) => parent?[name] as JsonObject ?? new JsonObject();

    /// <summary>These are not the user's code. The trainer prefers its own copies, whatever lies beside the assembly.</summary>
    private static bool IsSupplied(string name) =>
        name.Split('-')[0] is "TorchSharp" or "libtorch" || Product.Any(part => name == $"FedActors.{part}");

    private static string[] NamesIn(string assembly)
    {
        try
        {
            using var image = new PEReader(File.OpenRead(assembly));
            return image.HasMetadata && image.GetMetadataReader() is var metadata
                ? [.. metadata.AssemblyReferences.Select(each => metadata.GetString(metadata.GetAssemblyReference(each).Name))] : [];
        }
        catch (BadImageFormatException)
        {
            // The trainer reports a file that is not an assembly.
            return [];
        }
    }
}
