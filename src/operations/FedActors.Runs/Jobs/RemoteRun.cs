namespace FedActors.Runs.Jobs;

/// <summary>A run that options describe, on data that only the sites hold.</summary>
/// <param name="settings">The settings that the options state, as <c>path=value</c>.</param>
/// <param name="installed">What the program has registered; null for nothing.</param>
internal sealed class RemoteRun(FederationReader reader, IReadOnlyList<string> settings, StrategyCatalogue? installed = null)
{
    // While one of two sites is cut off, the other must not finish the model alone.
    private const int SitesMin = 2;

    private readonly ConfigSection _stated = Parse(settings);

    /// <summary>The kind of model or analysis.</summary>
    public string Kind => _stated.String("analysis.kind", _stated.String("model.kind", "run"));

    /// <summary>Whether the run cannot do without sending its code.</summary>
    public bool BringsCode => (_stated.HasValue("model.script") || _stated.HasValue("model.assembly"))
        && (!_stated.HasValue("model.from") || _stated.String("model.code", "same") == "same");

    public string? Project => _stated.HasValue("project") ? _stated.String("project", "") : null;

    public bool StatesSiteCount =>
        _stated.HasValue("run.members-min") || _stated.HasValue("run.members-expected") || _stated.HasValue("data.centres");

    public static ConfigSection Parse(IReadOnlyList<string> settings) => ConfigurationLoader.Parse("", "the options", settings);

    /// <summary>Returns the stated settings, preceded by the defaults for a federation of the given size.</summary>
    public string[] Complete(string name, int known)
    {
        string[] defaults =
            [$"name={HoconText.Quoted(name)}", "data.source=declared", RunDefaults.BoundedWait, .. ChooseSites(known)];
        string[] general = [.. RunDefaults.KeepUnstated(_stated, defaults)];
        string[] training = RunDefaults.ChooseTraining(
            reader, setting => Parse([.. general, setting, .. settings]), isGenerated: false, installed);
        return [.. general, .. RunDefaults.KeepUnstated(_stated, training), .. settings];
    }

    private string[] ChooseSites(int known)
    {
        if (RunDefaults.HasFixedSites(reader, _stated))
        {
            // Otherwise the project or the seed node lists the sites.
            return known < SitesMin && !_stated.HasValue("run.sites") ? [$"run.members-min={SitesMin}"] : [];
        }

        int wanted = _stated.Int("run.members-min", _stated.Int("run.members-expected", SitesMin));
        int sites = _stated.Int("data.centres", Math.Max(known, wanted));
        return [.. RunDefaults.ChoosePacing(reader, _stated, sites, Math.Min(SitesMin, wanted)), $"data.centres={sites}"];
    }
}
