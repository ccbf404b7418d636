namespace FedActors.Jobs;

/// <summary>Gives a local or simulated site the settings that its node would have in a kit from <c>fedactors init</c>.</summary>
internal static class SiteNodes
{
    private const string Device = "node.emulate";

    // No connection is made, but a node's settings need an address.
    private static readonly string[] Usual =
    [
        "node.seeds=[\"https://localhost:1\"]", "node.policy.cell-min-scope=all-sites",
        "node.policy.permissions=[expressions,own-sums,new-categories]",
    ];

    // What the others change needs a real node.
    private static readonly string[] AppliedPrefixes =
        ["data.", "trainer.batch-max", "node.policy.cell-min", "node.policy.cohort-min", "node.policy.permissions"];

    /// <summary>The settings under which a node reads a program's rows, relative to a <c>data</c> section.</summary>
    public static IReadOnlyList<string> ProgramSource { get; } =
        ["source=sql", "sql.driver=host", "sql.query=\"(the program's rows)\""];

    /// <summary>Returns the names of the settings that describe the site's device.</summary>
    public static IEnumerable<string> ListDeviceSettings(Site site) =>
        site.Settings.Select(SettingText.ReadName).Where(name => name.StartsWith(Device, StringComparison.Ordinal));

    public static IEnumerable<string> Validate(Site site) =>
        from name in site.Settings.Select(SettingText.ReadName).Except(ListDeviceSettings(site))
        where !AppliedPrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal))
        where !(site.Content is SiteContent.Loaded && name.StartsWith("trainer.settings", StringComparison.Ordinal))
        select $"{site.Name}: {name} has no effect outside a cluster. A site here takes data.*, trainer.batch-max, and "
            + "cell-min, cell-min-scope, cohort-min and permissions of node.policy. For LoadData, it also takes "
            + $"trainer.settings, and in a simulation {Device}.";

    /// <exception cref="HoconException">A setting of the site is invalid.</exception>
    public static NodeOptions Read(Site site, Job job, UserFailure failure, Action<string> warn)
    {
        string[] source = site.Content switch
        {
            SiteContent.Files { AreImages: true } images =>
                ["source=pictures", SettingText.Format("pictures.directory", images.Path)],
            SiteContent.Files file => ["source=csv", SettingText.Format("csv.file", file.Path)],
            SiteContent.Table => [.. ProgramSource],
            _ => ["source=none", "centres=1"],
        };
        
        // The job's trainer section describes this machine, which all sites share.
        IEnumerable<string> trainer = job.Settings.Where(setting => setting.StartsWith("trainer.", StringComparison.Ordinal));
        string[] settings = [.. Usual, .. source.Select(setting => $"data.{setting}"), .. trainer, .. site.Settings];
        NodeOptions node = TabularSettings.Reader.ReadNode(ConfigurationLoader.Load(path: null, settings));
        if (site.Content is not SiteContent.Table { Rows: var rows })
        {
            return node;
        }

        DataOptions data = node.Federation.Data;
        void Report(Exception error) =>
            failure.Report(error is UnusableRowException ? new InvalidJobException([$"{site.Name}: {error.Message}"]) : error);
        rows = rows with
        {
            Name = site.Name, StaysInMemory = true, Failed = Report, Warned = warn, Cancellation = failure.Reading.Token,
        };
        return node with { Federation = node.Federation with { Data = data with { Sql = data.Sql with { Rows = rows } } } };
    }
}
