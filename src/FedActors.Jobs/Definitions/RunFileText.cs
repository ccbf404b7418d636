namespace FedActors.Jobs;

/// <summary>Writes a job as a run file, with the defaults that <c>fedactors init</c> would write.</summary>
internal static class RunFileText
{
    public static string Write(Job job, int sites)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(sites);
        bool hasOwnData = RunJobs.LoadsOwnData(job);
        RunJob translated = RunJobs.ChooseModel(RunJobs.Translate(job, hasOwnData), sites);
        string[] stated = RunJobs.ListSettings(translated, job.NeedsImages || hasOwnData, ".");
        var plan = new JobPlan(translated.File, stated, job.Code.ToCatalogue());

        // A file knows no names, so an analysis waits for a number of sites.
        string[] forSites = RunDefaults.HasFixedSites(TabularSettings.Reader, plan.Stated)
            ? [RunDefaults.BoundedWait, "data.source=declared", $"run.members-min={sites}"]
            : [.. RunDefaults.ChooseForSites(
                TabularSettings.Reader, plan.Stated, new string[sites], sites, quorumMin: 1, usesSiteData: true)];
        string[] settings = translated.File is null ? plan.Complete(forSites) : stated;
        TabularSettings.Reader.ReadForCluster(ConfigurationLoader.Load(translated.File, settings), plan.Installed);

        // The file may be saved anywhere, so its paths are absolute.
        string include = translated.File is { } file ? $"include required({HoconText.Quoted(file)})\n" : "";
        string[] assembly = translated.Network is { } network ? [SettingText.Format("model.assembly", network.File)] : [];
        IEnumerable<string> others =
            settings.Where(setting => assembly is [] || SettingText.ReadName(setting) != "model.assembly");
        return include + HoconText.Lines([.. others, .. assembly]);
    }
}
