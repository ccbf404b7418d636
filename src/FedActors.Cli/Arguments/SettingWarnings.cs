namespace FedActors.Cli.Arguments;

/// <summary>Warns on standard error of settings that have no effect where a command reads them.</summary>
internal static class SettingWarnings
{
    public static void Print(IEnumerable<IneffectiveSetting> settings) => ErrorLine.Warn(settings.Select(setting => $"{setting}"));

    /// <summary>Reads a run's file for that place, and warns.</summary>
    public static FederationOptions Read(SettingPlace place, ConfigSection root)
    {
        FederationOptions options = FederationReader.ReadAlone(root);
        Print(IneffectiveSettings.In(place, root, options));
        return options;
    }
}
