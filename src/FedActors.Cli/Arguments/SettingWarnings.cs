namespace FedActors.Cli.Arguments;

/// <summary>Warns on standard error of settings that have no effect where a command reads them.</summary>
internal static class SettingWarnings
{
    public static void Print(IEnumerable<IneffectiveSetting> settings) => ErrorLine.Warn(settings.Select(setting => $"{setting}"));

    /// <param name="place">Where several simulated runs are trained, and none is validated.</param>
    public static void OfValidation(FederationOptions options, string place) => ErrorLine.Warn(options is { Validation: not null, Study: null }
        ? [$"validation.folds has no effect in {place}. Simulate a single run to cross-validate it."] : []);

    /// <summary>Reads a run's file for that place, and warns.</summary>
    public static FederationOptions Read(SettingPlace place, ConfigSection root)
    {
        FederationOptions options = FederationReader.ReadAlone(root);
        Print(IneffectiveSettings.In(place, root, options));
        return options;
    }
}
