using System.Reflection;

namespace FedActors.Configuration.Tabular;

/// <summary>
/// The setting <c>analysis-assembly</c>, which installs a user's analysis methods in the process that reads the file. It is never
/// written into a run's effective configuration, so it reaches neither the store nor another process.
/// </summary>
internal static class AnalysisAssembly
{
    public const string Name = "analysis-assembly";

    public static SettingEntry Entry { get; } = new(
        Name,
        "A .dll that contains your own analysis methods (docs/guides/analyses.md). The methods are loaded only by the process "
        + "that reads this file, so set analysis-assembly in the configuration file of every seed node and node that takes part. "
        + "The code runs with the privileges of the process.",
        SettingType.TextOrNull.Words, "null", []);

    public static FederationOptions Read(ConfigSection root, FederationOptions options)
    {
        if (!root.HasValue(Name))
        {
            return options;
        }

        var file = LocalFile.Of(root, Name, "this setting refers to executable code, which a seed node loads only from its own "
            + "configuration. Remove it from the run, and set it in the file of every seed node and node.");
        try
        {
            return options with { Methods = Load(file, options.Methods) };
        }
        catch (MalformedInputException error)
        {
            throw root.Error(Name, error.Message);
        }
    }

    private static MethodCatalogue Load(LocalFile file, MethodCatalogue catalogue)
    {
        string path = file.Path;
        Type[] found = [.. file.LoadPublicTypes()
            .Where(type => !type.IsAbstract && type.IsAssignableTo(typeof(IAnalysisMethod)))];
        return found.Length > 0 ? found.Aggregate(catalogue, (installed, type) => Install(path, type, installed))
            : throw new MalformedInputException(
                path, "the assembly contains no analysis method; expected a public class that implements IAnalysisMethod.");
    }

    private static MethodCatalogue Install(string path, Type type, MethodCatalogue catalogue)
    {
        ConstructorInfo constructor = type.GetConstructor([])
            ?? throw new MalformedInputException(path, $"{type.FullName} must have a public parameterless constructor.");
        try
        {
            return catalogue.With((IAnalysisMethod)constructor.Invoke([]));
        }
        catch (Exception error) when (error is ArgumentException or TargetInvocationException)
        {
            throw new MalformedInputException(
                path, $"{type.FullName}: {UserCodeError.AdviseOnPackage(error) ?? error.GetBaseException().Message}");
        }
    }
}
