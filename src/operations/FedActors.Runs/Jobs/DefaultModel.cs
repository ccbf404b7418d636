namespace FedActors.Runs.Jobs;

/// <summary>Chooses the model of a command that names a label and no model.</summary>
internal static class DefaultModel
{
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
        return Admits(reader, RemoteRun.Parse(all)) ? automatic : job;
    }

    /// <summary>The reader knows what <c>auto</c> refuses or ignores, so no list here repeats that.</summary>
    private static bool Admits(FederationReader reader, ConfigSection root)
    {
        try
        {
            FederationOptions run = reader.ReadAlone(root);
            return run.Run.Sites.Count is 0 or >= SecAggSetting.CohortMin
                && (run.Run.Encryption is not null || !root.IsStated("aggregation.encryption"))
                && IneffectiveSettings.In(SettingPlace.Start, root, run) is [];
        }
        catch (Exception error) when (error is HoconException or MalformedInputException)
        {
            // If the settings suit no model, the linear one reports that.
            return false;
        }
    }
}
