using System.Reflection;

namespace FedActors.Configuration.Sections;

/// <summary>Strategies of somebody's own: public classes with a <see cref="StrategyNameAttribute"/> in an assembly beside the configuration.</summary>
internal static class StrategyAssembly
{
    /// <summary>Adds those of an assembly. Its code runs in this process with all its rights.</summary>
    /// <exception cref="MalformedInputException">There is no such assembly, it has no strategy, or one that cannot be used.</exception>
    public static StrategyCatalogue Load(string path, StrategyCatalogue catalogue)
    {
        Type[] types = OwnAssembly.PublicTypes(path);
        (Type Type, string Name)[] found = [.. types.Select(type => (Type: type, type.GetCustomAttribute<StrategyNameAttribute>()?.Name)).Where(each => each.Name is not null)!];
        if (found.Length == 0)
        {
            throw new MalformedInputException(path, "it has no strategy: a public class that derives from Strategy and has the attribute [StrategyName(\"...\")].");
        }

        foreach ((Type type, string name) in found)
        {
            ConstructorInfo? constructor = type.IsSubclassOf(typeof(Strategy)) && !type.IsAbstract ? type.GetConstructor([typeof(IStrategySettings)]) : null;
            if (constructor is null)
            {
                throw new MalformedInputException(path, $"{type.FullName} must derive from Strategy and have a public constructor that takes IStrategySettings.");
            }

            try
            {
                catalogue = catalogue.With(name, settings => (Strategy)constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, [settings], null));
            }
            catch (ArgumentException error)
            {
                throw new MalformedInputException(path, $"{type.FullName}: {error.Message}");
            }
        }

        return catalogue;
    }
}
