using System.Reflection;
using System.Runtime.Loader;

namespace FedActors.Learning.Processes;

/// <summary>
/// Loads a user's network, strategy or analysis in a context of its own, so that it gets the package versions that it was
/// published with. Its code runs with the privileges of this process.
/// </summary>
internal sealed class UserAssembly : AssemblyLoadContext
{
    // Stored runs are read again and again, and a context is never unloaded.
    private static readonly Dictionary<string, Assembly> Loaded = [];

    private readonly AssemblyDependencyResolver _resolver;

    private UserAssembly(string path)
        : base(Path.GetFileName(path)) => _resolver = new AssemblyDependencyResolver(path);

    /// <param name="path">The assembly's full path.</param>
    /// <exception cref="MalformedInputException">The file does not exist or cannot be loaded.</exception>
    public static Type[] LoadPublicTypes(string path) => Inspect(path, assembly => assembly.GetExportedTypes());

    /// <summary>
    /// Returns the type with this full name, or null. It loads no other type, because those of a whole program may need
    /// assemblies that this process lacks.
    /// </summary>
    /// <inheritdoc cref="LoadPublicTypes"/>
    public static Type? FindType(string path, string name) => Inspect(path, assembly => assembly.GetType(name));

    private static T Inspect<T>(string path, Func<Assembly, T> inspect)
    {
        if (!File.Exists(path))
        {
            throw new MalformedInputException(path, "the file does not exist. Publish your project and specify its .dll.");
        }

        try
        {
            return inspect(LoadOnce(path));
        }
        catch (Exception error)
            when (error is IOException or BadImageFormatException or TypeLoadException or InvalidOperationException)
        {
            throw new MalformedInputException(
                path, $"the file cannot be loaded as an assembly: {UserCodeError.Describe(error)}. Specify your project's .dll.");
        }
    }

    protected override Assembly? Load(AssemblyName name)
    {
        if (IsShared(name) && FindInProcess(name) is { } shared)
        {
            return shared;
        }

        return _resolver.ResolveAssemblyToPath(name) is { } path ? LoadFromAssemblyPath(path) : null;
    }

    protected override nint LoadUnmanagedDll(string name) =>
        _resolver.ResolveUnmanagedDllToPath(name) is { } path ? LoadUnmanagedDllFromPath(path) : 0;

    private static Assembly LoadOnce(string path)
    {
        lock (Loaded)
        {
            if (!Loaded.TryGetValue(path, out Assembly? assembly))
            {
                // A hosting program may name one of its own assemblies, whose static state must not exist twice.
                assembly = Default.Assemblies.FirstOrDefault(own => !own.IsDynamic && own.Location == path)
                    ?? new UserAssembly(path).LoadFromAssemblyPath(path);
                Loaded.Add(path, assembly);
            }

            return assembly;
        }
    }

    /// <summary>Whether the assembly's types cross the boundary, so that both sides need the same copy.</summary>
    private static bool IsShared(AssemblyName name) =>
        name.Name is "TorchSharp" or "System.Text.Json" || name.Name!.StartsWith("FedActors.", StringComparison.Ordinal);

    private static Assembly? FindInProcess(AssemblyName name)
    {
        try
        {
            return Default.LoadFromAssemblyName(name);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }
}
