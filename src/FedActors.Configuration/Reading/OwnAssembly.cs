using System.Runtime.Loader;

namespace FedActors.Configuration.Reading;

/// <summary>Loads a user's assembly. Its code runs in this process with all its rights.</summary>
internal static class OwnAssembly
{
    /// <exception cref="MalformedInputException">There is no such file, or it cannot be loaded.</exception>
    public static Type[] PublicTypes(string path)
    {
        if (!File.Exists(path))
        {
            throw new MalformedInputException(path, "there is no such file. Build your project and name its .dll.");
        }

        try
        {
            return AssemblyLoadContext.Default.LoadFromAssemblyPath(path).GetExportedTypes();
        }
        catch (Exception error) when (error is IOException or BadImageFormatException or TypeLoadException)
        {
            throw new MalformedInputException(
                path, $"it is no assembly that can be loaded: {error.Message} Build your project and name its .dll.");
        }
    }
}
