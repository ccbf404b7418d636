namespace FedActors.Cli.Arguments;

/// <summary>Prints a warning on standard error for each setting that has no effect in the current command.</summary>
internal static class SettingWarnings
{
    public static void Print(IEnumerable<IneffectiveSetting> settings) => ErrorLine.Warn(settings.Select(setting => $"{setting}"));

    /// <param name="place">
    /// The name of the simulation mode, as shown in the warning. The modes that call this method simulate several runs and do
    /// not support cross-validation.
    /// </param>
    public static void OfValidation(FederationOptions options, string place) => ErrorLine.Warn(options is { Validation: not null, Study: null }
        ? [$"validation.folds has no effect in {place}. To cross-validate, simulate a single run."] : []);

    /// <summary>Reads a run file and warns about settings that have no effect in the given command.</summary>
    public static FederationOptions Read(SettingPlace place, ConfigSection root)
    {
        bool needsNoStrategy = place is SettingPlace.Start or SettingPlace.AnyFile;
        FederationOptions options = needsNoStrategy ? FederationReader.ReadForCluster(root) : FederationReader.ReadAlone(root);
        Print(IneffectiveSettings.In(place, root, options));
        return options;
    }
}
