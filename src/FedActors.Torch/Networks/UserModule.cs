using System.Reflection;
using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>Loads a user's network from an assembly.</summary>
internal static class UserModule
{
    /// <summary>Returns the module class with the given name, or the assembly's only one if the name is null.</summary>
    /// <exception cref="ArgumentException">There is no such class.</exception>
    public static Type Find(string path, string? name)
    {
        Type[] modules = [.. LoadPublicTypes(Path.GetFullPath(path)).Where(type =>
            type is { IsAbstract: false, ContainsGenericParameters: false }
            && type.IsAssignableTo(typeof(nn.Module<Tensor, Tensor>)))];
        string names = string.Join(", ", modules.Select(type => type.FullName).Order(StringComparer.Ordinal));
        return Array.FindAll(modules, type => name is null || type.FullName == name || type.Name == name) switch
        {
            [var only] => only,
            [] => throw new ArgumentException(
                $"{Path.GetFileName(path)} has no public class {(name is null ? "" : $"{name} ")}that is a "
                + $"torch.nn.Module<Tensor, Tensor>{(modules.Length == 0 ? "" : $"; it has {names}")}"),
            _ => Array.Find(modules, type => type.FullName == name) ?? throw new ArgumentException(
                $"{Path.GetFileName(path)} has several networks: {names}. Name one in model.class, or with init --class"),
        };
    }

    /// <summary>Creates the module with the constructor that takes the most information.</summary>
    /// <exception cref="ArgumentException">The class cannot be constructed.</exception>
    public static nn.Module<Tensor, Tensor> Create(Type type, int features, NetworkContext context)
    {
        if (features == 0 && !type.IsAssignableTo(typeof(ICustomData)))
        {
            throw new ArgumentException(
                $"data.source = none needs a network that implements {nameof(ICustomData)}. Implement it, or set data.source");
        }

        try
        {
            object made = type.GetConstructor([typeof(NetworkContext)])?.Invoke([context])
                ?? type.GetConstructor([typeof(int), typeof(int)])?.Invoke([features, context.Outputs])
                ?? type.GetConstructor([])?.Invoke([])
                ?? throw new ArgumentException($"{type.FullName} needs a public constructor that takes a NetworkContext, "
                    + "(int features, int outputs), or no arguments");
            return (nn.Module<Tensor, Tensor>)made is var module && module.parameters().Any() ? module
                : throw new ArgumentException($"{type.FullName} has no parameters to train: its constructor must end with "
                    + "RegisterComponents()");
        }
        catch (TargetInvocationException error)
        {
            throw new ArgumentException($"{type.FullName} cannot be created: {TorchError.Describe(error.InnerException!)}");
        }
    }

    private static Type[] LoadPublicTypes(string path)
    {
        try
        {
            Type[] types = UserAssembly.LoadPublicTypes(path);

            // This process serves only that network, which looks for its own files there.
            AppContext.SetData("APP_CONTEXT_BASE_DIRECTORY", $"{Path.GetDirectoryName(path)}{Path.DirectorySeparatorChar}");
            return types;
        }
        catch (MalformedInputException error)
        {
            throw new ArgumentException(error.Message.TrimEnd('.'));
        }
    }
}
