namespace FedActors.Jobs;

/// <summary>What a job states, and the defaults that complete it.</summary>
/// <param name="file">The job's run file, or null.</param>
/// <param name="settings">The settings beyond the file, as <c>path=value</c>.</param>
internal sealed class JobPlan(string? file, string[] settings, StrategyCatalogue installed)
{
    public ConfigSection Stated { get; } = ConfigurationLoader.Load(file, settings);

    public StrategyCatalogue Installed => installed;

    public bool IsStudy => StudyRun.IsIn(Stated);

    /// <summary>Returns the settings beyond the file, with the defaults that the settings reader does not add.</summary>
    /// <param name="forSites">The defaults that depend on the sites and the place. The last value of a setting wins.</param>
    public string[] Complete(IEnumerable<string> forSites)
    {
        string[] general = [.. RunDefaults.KeepUnstated(Stated, ["name=job", .. forSites])];
        if (file is not null)
        {
            return [.. general, .. settings];
        }

        string[] training = RunDefaults.ChooseTraining(
            TabularSettings.Reader, setting => ConfigurationLoader.Load(file, [.. general, setting, .. settings]),
            isGenerated: false, installed);
        return [.. general, .. RunDefaults.KeepUnstated(Stated, training), .. settings];
    }
}
