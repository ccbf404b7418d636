namespace FedActors.Runs.Jobs;

/// <summary>Warns of each setting that has no effect where the run executes, or refuses the run.</summary>
internal static class SettingWarnings
{
    /// <param name="beginsRun">False if the settings are only read, or belong to a run that has begun.</param>
    /// <exception cref="HoconException">A run would begin without a setting that restricts or protects.</exception>
    public static void Report(IReadOnlyList<IneffectiveSetting> settings, MessageSink messages, bool beginsRun = true)
    {
        IneffectiveSetting.RequireProtections(beginsRun ? settings : []);
        messages.WarnAll(settings.Select(setting => $"{setting}"));
    }

    /// <param name="mode">The name of a mode that simulates several runs, and so does not cross-validate.</param>
    public static void ReportValidation(FederationOptions options, string mode, MessageSink messages)
    {
        if (options is TrainingOptions { Validation: not null })
        {
            messages.Warn($"validation.folds has no effect in {mode}. To cross-validate, simulate a single run.");
        }
    }

    /// <summary>Reads a run's settings, and warns of those that have no effect in the given place.</summary>
    /// <param name="installed">What the program has registered; null for nothing.</param>
    public static FederationOptions Read(
        FederationReader reader, SettingPlace place, ConfigSection root, MessageSink messages,
        StrategyCatalogue? installed = null)
    {
        bool needsNoStrategy = place is SettingPlace.Start or SettingPlace.AnyFile;
        FederationOptions options =
            needsNoStrategy ? reader.ReadForCluster(root, installed) : reader.ReadAlone(root, installed);
        Report(IneffectiveSettings.In(place, root, options), messages, beginsRun: place != SettingPlace.AnyFile);
        return options;
    }
}
