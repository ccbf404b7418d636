using System.Reflection;
using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>Loads and creates a user's network or training loop.</summary>
internal static class UserModule
{
    /// <summary>
    /// Returns the class with the given name. Without a name, it is the only training loop, or the only module.
    /// </summary>
    /// <exception cref="ArgumentException">There is no such class.</exception>
    public static Type Find(string path, string? name)
    {
        path = Path.GetFullPath(path);
        if (name is not null && Load(path, () => UserAssembly.FindType(path, name)) is { } named && IsTrainable(named))
        {
            return named;
        }

        Type[] all = [.. Load(path, () => UserAssembly.LoadPublicTypes(path)).Where(IsTrainable)];
        Type[] found = Array.FindAll(all, type => name is null || type.Name == name);
        if (name is null && Array.FindAll(found, IsLoop) is [_, ..] loops)
        {
            found = loops;
        }

        string names = string.Join(", ", all.Select(type => type.FullName).Order(StringComparer.Ordinal));
        return found switch
        {
            [var only] => only,
            [] => throw new ArgumentException(
                $"{Path.GetFileName(path)} has no public class {(name is null ? "" : $"{name} ")}that is a "
                + $"torch.nn.Module<Tensor, Tensor>{(all.Length == 0 ? "" : $"; it has {names}")}"),
            _ => throw new ArgumentException(
                $"{Path.GetFileName(path)} has several networks: {names}. Name one in model.class, or with init --class"),
        };
    }

    public static bool IsTrainable(Type type) => type is { IsAbstract: false, ContainsGenericParameters: false }
        && (type.IsAssignableTo(typeof(nn.Module<Tensor, Tensor>)) || IsLoop(type));

    /// <summary>Returns null if the class is a module.</summary>
    /// <exception cref="ArgumentException">The class cannot be constructed.</exception>
    public static TorchTrainer? CreateLoop(Type type)
    {
        if (!IsLoop(type))
        {
            return null;
        }

        return (TorchTrainer?)Construct(type, [], []) ?? throw new ArgumentException(
            $"{type.FullName} needs a public constructor without arguments, because each site creates its own instance");
    }

    /// <summary>Creates the module with the constructor that takes the most information.</summary>
    /// <exception cref="ArgumentException">The class cannot be constructed.</exception>
    public static nn.Module Create(Type type, int features, NetworkContext context)
    {
        object made = Construct(type, [typeof(NetworkContext)], [context])
            ?? Construct(type, [typeof(int), typeof(int)], [features, context.Outputs])
            ?? Construct(type, [], [])
            ?? Construct(type, [typeof(int)], [features])
            ?? throw new ArgumentException($"{type.FullName} needs a public constructor that takes a NetworkContext, "
                + "(int features, int outputs), (int features), or no arguments");
        var module = (nn.Module)made;
        return module.parameters().Any() ? module : throw new ArgumentException(
            $"{type.FullName} has no parameters to train: its constructor must end with RegisterComponents()");
    }

    private static bool IsLoop(Type type) => type.IsAssignableTo(typeof(TorchTrainer));

    /// <summary>Returns null if the class has no such constructor.</summary>
    private static object? Construct(Type type, Type[] parameters, object[] arguments)
    {
        try
        {
            return type.GetConstructor(parameters)?.Invoke(arguments);
        }
        catch (TargetInvocationException error)
        {
            Exception cause = error.InnerException!;
            throw new ArgumentException($"{type.FullName} cannot be created: {TorchError.Describe(cause)}", cause);
        }
    }

    private static T Load<T>(string path, Func<T> load)
    {
        try
        {
            T loaded = load();

            // This process serves only that network, which looks for its own files there.
            AppContext.SetData("APP_CONTEXT_BASE_DIRECTORY", $"{Path.GetDirectoryName(path)}{Path.DirectorySeparatorChar}");
            return loaded;
        }
        catch (MalformedInputException error)
        {
            throw new ArgumentException(error.Message.TrimEnd('.'));
        }
    }
}
