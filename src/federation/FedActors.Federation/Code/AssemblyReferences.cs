using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace FedActors.Federation.Code;

/// <summary>Finds the assemblies beside an assembly that it references, directly or not, without loading any.</summary>
internal static class AssemblyReferences
{
    public static IEnumerable<string> Of(string assembly)
    {
        List<string> found = [assembly];
        for (int next = 0; next < found.Count; next++)
        {
            found.AddRange([.. NamesIn(found[next]).Where(name => !IsSupplied(name) && name == Path.GetFileName(name))
                .Select(name => Path.Combine(Path.GetDirectoryName(assembly)!, $"{name}.dll")).Where(File.Exists).Except(found)]);
        }

        return found.Skip(1);
    }

    /// <summary>The trainer uses its own copies of these, whatever lies beside the assembly.</summary>
    private static bool IsSupplied(string name) => name == "TorchSharp" || name.StartsWith("FedActors.", StringComparison.Ordinal);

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
