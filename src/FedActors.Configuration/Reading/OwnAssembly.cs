using System.Runtime.Loader;

namespace FedActors.Configuration.Reading;

/// <summary>Loads a user's assembly. Its code runs in this process with the process's full privileges.</summary>
internal static class OwnAssembly
{
    /// <exception cref="MalformedInputException">The file does not exist or cannot be loaded.</exception>
    public static Type[] PublicTypes(string path)
    {
        if (!File.Exists(path))
        {
            throw new MalformedInputException(path, "the file does not exist. Build your project and specify its .dll.");
        }

        try
        {
            return AssemblyLoadContext.Default.LoadFromAssemblyPath(path).GetExportedTypes();
        }
        catch (Exception error) when (error is IOException or BadImageFormatException or TypeLoadException)
        {
            throw new MalformedInputException(
                path, $"the file cannot be loaded as an assembly: {error.Message} Build your project and specify its .dll.");
        }
    }
}
