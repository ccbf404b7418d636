namespace FedActors.Runs.Jobs;

/// <summary>Chooses the model of a command or a run file that names a label and no model.</summary>
internal static class DefaultModel
{
    private const string MarkPath = "model.is-default";

    private static readonly string[] SiteCountPaths = ["data.centres", "run.members-min", "run.members-expected"];

    public static bool IsOpen(RunJob job) =>
        job is { PrefersAuto: true, Label: not null, Model: null, Horizon: null, Epsilon: null };

    /// <summary>Returns the job with <c>auto</c>, unless its sites or settings exclude that. It is then linear.</summary>
    /// <param name="settings">The run's stated settings, without those of the nodes.</param>
    /// <param name="sites">The number of sites that can take part.</param>
    public static RunJob Choose(RunJob job, FederationReader reader, IReadOnlyList<string> settings, int sites)
    {
        // Fewer sites could not mask their sums, and would each have to permit that.
        if (!IsOpen(job) || sites < SecAggSetting.CohortMin)
        {
            return job;
        }

        RunJob automatic = job with { Model = JobSettings.Auto };
        string[] all = ["data.source=declared", .. JobSettings.Choose(automatic, hasImages: false), .. settings];
        return Admits(reader, RemoteRun.Parse(all), SettingPlace.Start) ? automatic : job;
    }

    /// <summary>Returns the setting that gives a run file <c>auto</c>, unless the file names a model or excludes it.</summary>
    /// <param name="changes">The settings beyond the file.</param>
    /// <param name="sites">The number of sites that have their own tables; null to go by the file.</param>
    public static string[] ChooseForFile(
        FederationReader reader, string file, IReadOnlyList<string> changes, SettingPlace place, int? sites = null)
    {
        ConfigSection root = ConfigurationLoader.Load(file, changes);
        bool isOpen = !root.HasValue("model") && reader.FindKind(root) is null && RunDefaults.NamesLabel(root);

        // Simulated speeds and faults are stated for rounds.
        if (!isOpen || FederationReader.SimulatorSections.Any(root.HasValue))
        {
            return [];
        }

        string[] automatic = [$"model.kind={JobSettings.Auto}"];
        string[] source = sites is null || root.HasValue("data.source") ? [] : ["data.source=declared"];
        int stated = Math.Max(SiteCountPaths.Max(path => root.Int(path, 0)), root.Strings("run.sites").Count);
        bool hasSites = (sites ?? stated) >= SecAggSetting.CohortMin;
        ConfigSection tried = ConfigurationLoader.Load(file, [.. automatic, .. source, .. changes]);
        return hasSites && Admits(reader, tried, place) ? automatic : [];
    }

    /// <summary>Lets the run file of a job record that nobody has named its model.</summary>
    public static RunJob Mark(RunJob job) =>
        job with { Overrides = job.Overrides with { Settings = [$"{MarkPath}=true", .. job.Overrides.Settings] } };

    /// <summary>Returns the settings that replace the model of a marked file, if the changes name or need another one.</summary>
    /// <param name="messages">Learns of a model that the user has not named.</param>
    public static string[] ChooseAgain(FederationReader reader, string file, IReadOnlyList<string> changes, MessageSink messages)
    {
        const string Unmarked = $"{MarkPath}=false";
        ConfigSection Load(IReadOnlyList<string> settings) => ConfigurationLoader.Load(file, settings);
        bool Excludes(ConfigSection root) => ListIneffective(reader, root)?.Any(setting => setting.IsExcluded) != false;
        ConfigSection changed = Load(changes);
        if (!changed.Bool(MarkPath, false))
        {
            return [];
        }

        if (changed.String("model.kind", "") != JobSettings.Auto || RemoteRun.Parse(changes).HasValue("model.kind"))
        {
            return [Unmarked];
        }

        // A file that contradicts itself is refused, as by a seed node.
        string[] linear = [$"model.kind={JobSettings.NameLinear(changed.Bool("data.regression", false))}", Unmarked];
        if (!Excludes(changed) || Excludes(Load([])) || ListIneffective(reader, Load([.. linear, .. changes])) is not [])
        {
            return [];
        }

        messages.Note("the options exclude the folder's default model, auto, so this run trains the linear model.");
        return linear;
    }

    /// <summary>Returns null if the settings of the rehearsal are invalid.</summary>
    private static IneffectiveSetting[]? ListIneffective(FederationReader reader, ConfigSection root)
    {
        try
        {
            return IneffectiveSettings.In(SettingPlace.Simulate | SettingPlace.Seed, root, reader.Read(root));
        }
        catch (Exception error) when (error is HoconException or MalformedInputException)
        {
            return null;
        }
    }

    /// <summary>The reader knows what <c>auto</c> refuses or ignores, so no list here repeats that.</summary>
    private static bool Admits(FederationReader reader, ConfigSection root, SettingPlace place)
    {
        try
        {
            FederationOptions run = reader.ReadAlone(root);
            return run.Run.Sites.Count is 0 or >= SecAggSetting.CohortMin
                && (run.Run.Encryption is not null || !root.IsStated("aggregation.encryption"))
                && IneffectiveSettings.In(place, root, run) is [];
        }
        catch (Exception error) when (error is HoconException or MalformedInputException)
        {
            // If the settings suit no model, the linear one reports that.
            return false;
        }
    }
}
