namespace FedActors.Runs.Local;

/// <summary>A job for this process or the simulator. Its run file or its overrides say where the data of all sites are.</summary>
/// <param name="File">Null if the overrides are all of the job's settings.</param>
internal sealed record LocalJob(string? File, ScenarioOverrides Overrides)
{
    /// <exception cref="UnsupportedByRunnerException">The job has neither a run file nor sites.</exception>
    public static LocalJob From(RunJob job)
    {
        // This rejects the choices that contradict a run file.
        JobSettings.Choose(job, hasImages: false);
        if (job is { File: null, Overrides.Sites: [] })
        {
            throw new UnsupportedByRunnerException(
                "a run in this process or in the simulator needs a run file, which names the data of its sites.");
        }

        return new LocalJob(job.File, job.CollectOverrides());
    }

    /// <summary>Parses the run file. The number of threads is left out, because a resumed run may change it.</summary>
    /// <param name="more">Further settings, which override all others.</param>
    public ConfigSection LoadForProcess(params string[] more) =>
        ConfigurationLoader.Load(File, [.. Scenario.SettingsOf(Overrides with { Threads = null }), .. more]);

    public ConfigSection LoadForSimulator() => ConfigurationLoader.Load(File, Scenario.SettingsOf(Overrides));

    public string NameSite(ClientId site) => Overrides.Sites.ElementAtOrDefault(site.Value)?.Name ?? $"site {site.Value}";

    /// <summary>Says which sections of the run file a run in real time ignores.</summary>
    public void NoteSimulatorSettings(ConfigSection root, MessageSink messages)
    {
        string[] ignored = [.. FederationReader.SimulatorSections.Where(root.HasValue)];
        if (ignored is [])
        {
            return;
        }

        (string verb, string pronoun) = ignored.Length == 1 ? ("is", "it") : ("are", "them");
        messages.Note(
            $"simulator settings do not apply in real time: {string.Join(", ", ignored)} in {File ?? "the job"} {verb} ignored; "
            + $"only fedactors simulate uses {pronoun}.");
    }
}
