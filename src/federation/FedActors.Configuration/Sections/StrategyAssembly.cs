using System.Reflection;

namespace FedActors.Configuration.Sections;

/// <summary>
/// Loads user-defined strategies: the public classes with a <see cref="StrategyNameAttribute"/> in the configured assembly.
/// </summary>
internal static class StrategyAssembly
{
    /// <summary>
    /// Adds an assembly's strategies to the catalogue. Their code runs in this process with the process's full privileges.
    /// </summary>
    /// <exception cref="MalformedInputException">
    /// The assembly does not exist, has no strategy, or has an unusable one.
    /// </exception>
    public static StrategyCatalogue Load(LocalFile file, StrategyCatalogue catalogue)
    {
        (string path, Type[] types) = (file.Path, file.LoadPublicTypes());
        (Type Type, string Name)[] found = [.. types.Select(type => (Type: type, type.GetCustomAttribute<StrategyNameAttribute>()?.Name)).Where(each => each.Name is not null)!];
        if (found.Length == 0)
        {
            throw new MalformedInputException(path,
                "the assembly contains no strategy; expected a public class that derives from Strategy and has the attribute "
                + "[StrategyName(\"...\")].");
        }

        return found.Aggregate(catalogue, (others, each) => Add(others, each.Type, each.Name, path));
    }

    /// <summary>Adds one class of a user.</summary>
    /// <param name="path">The origin of the class in messages.</param>
    /// <param name="failed">Receives each exception of the user's code.</param>
    /// <exception cref="MalformedInputException">The class is unusable, or its name is taken.</exception>
    public static StrategyCatalogue Add(
        StrategyCatalogue catalogue, Type type, string name, string path, Action<Exception>? failed = null)
    {
        bool isStrategy = type.IsSubclassOf(typeof(Strategy)) && !type.IsAbstract;
        ConstructorInfo? constructor = type.GetConstructor([typeof(IStrategySettings)]) ?? type.GetConstructor([]);
        if (!isStrategy || constructor is null)
        {
            throw new MalformedInputException(path,
                $"{type.FullName} must derive from Strategy and have a public constructor that takes IStrategySettings.");
        }

        try
        {
            return catalogue.With(name, settings => Create(constructor, settings, path, failed));
        }
        catch (ArgumentException error)
        {
            throw new MalformedInputException(path, $"{type.FullName}: {error.Message}");
        }
    }

    private static Strategy Create(
        ConstructorInfo constructor, IStrategySettings settings, string path, Action<Exception>? failed)
    {
        try
        {
            object[] arguments = constructor.GetParameters() is [] ? [] : [settings];
            var strategy = (Strategy)constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, arguments, null);
            return new GuardedStrategy(strategy, failed);
        }
        catch (Exception error) when (error is not (HoconException or OutOfMemoryException) && !IsOfTask(error))
        {
            failed?.Invoke(error);
            throw new MalformedInputException(
                path, $"{constructor.DeclaringType!.FullName} cannot be created: {UserCodeError.Describe(error)}.");
        }

        // A site declines a task whose settings the strategy rejects.
        bool IsOfTask(Exception error) => error is ArgumentException && settings is TermsSettings;
    }
}
