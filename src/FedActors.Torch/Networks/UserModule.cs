using System.Reflection;
using System.Runtime.Loader;
using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>Loads a user's network from an assembly.</summary>
internal static class UserModule
{
    /// <summary>
    /// Creates the module. If the class has a constructor that takes the number of features and the number of outputs, that
    /// constructor is used; otherwise the parameterless constructor is used.
    /// </summary>
    /// <exception cref="ArgumentException">The class does not exist, is not a module, or cannot be constructed.</exception>
    public static nn.Module<Tensor, Tensor> Create(string path, string name, TrainerMessage.Start start)
    {
        Type[] modules = [.. Load(path).GetExportedTypes().Where(type => type is { IsAbstract: false, ContainsGenericParameters: false } && type.IsAssignableTo(typeof(nn.Module<Tensor, Tensor>)))];
        Type type = Array.Find(modules, type => type.FullName == name || type.Name == name) ?? throw new ArgumentException(
            $"{Path.GetFileName(path)} has no public class {name} that is a torch.nn.Module<Tensor, Tensor>; "
            + $"{(modules.Length == 0 ? "the assembly has no such classes" : "it has " + string.Join(", ", modules.Select(type => type.FullName)))}");
        try
        {
            int outputs = start.Classes > 0 ? start.Classes : start.Targets;
            object? made = type.GetConstructor([typeof(int), typeof(int)]) is { } sized ? sized.Invoke([start.Features, outputs])
                : type.GetConstructor([]) is { } plain ? plain.Invoke([])
                : throw new ArgumentException(
                    $"{type.FullName} needs a public constructor that takes either no arguments or (int features, int outputs)");
            return (nn.Module<Tensor, Tensor>)made is var module && module.parameters().Any() ? module
                : throw new ArgumentException($"{type.FullName} has no parameters to train: its constructor must end with "
                    + "RegisterComponents()");
        }
        catch (TargetInvocationException error)
        {
            throw new ArgumentException($"{type.FullName} cannot be created: {FirstLine.Of(error.InnerException!)}");
        }
    }

    private static Assembly Load(string path)
    {
        try
        {
            // Resolve dependencies from the assembly's directory. TorchSharp resolves to the copy that is already loaded.
            var resolver = new AssemblyDependencyResolver(path);
            AssemblyLoadContext.Default.Resolving += (context, wanted) => resolver.ResolveAssemblyToPath(wanted) is { } found ? context.LoadFromAssemblyPath(found) : null;
            return AssemblyLoadContext.Default.LoadFromAssemblyPath(path);
        }
        catch (Exception error) when (error is IOException or BadImageFormatException or InvalidOperationException)
        {
            throw new ArgumentException(
                $"{path} cannot be loaded as an assembly: {FirstLine.Of(error)}. Build your project and specify its .dll");
        }
    }
}
