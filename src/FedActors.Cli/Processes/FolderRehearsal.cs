using FedActors.Hocon.Values;

namespace FedActors.Cli.Processes;

/// <summary>Reads the sites of a folder from <c>init</c>, for <c>run</c> and <c>simulate</c>.</summary>
internal sealed class FolderRehearsal(LocalFederation federation, RehearsalKind kind)
{
    // The settings of a node that every rehearsal applies, or that only connect its process.
    private static readonly string[] Applied =
    [
        "data", "model", "trainer", "seed", "node.data-sets", "node.centre", "node.kit", "node.seeds", "node.state",
        "node.policy.cell-min", "node.policy.cell-min-scope", "node.policy.permissions",
    ];

    // Sites that read their own data also review the run, which applies their policy apart from these settings.
    private static readonly string[] BeyondReview =
    [
        "node.policy.approval", "node.policy.require-project", "node.policy.rounds-per-day", "node.policy.models",
    ];

    /// <summary>Returns the run file that a command's argument names, and adds the sites if it names a folder.</summary>
    public static (string Path, ScenarioOverrides Overrides) Open(
        string argument, ScenarioOverrides overrides, RehearsalKind kind = RehearsalKind.Simulated)
    {
        var federation = new LocalFederation(argument);
        return File.Exists(federation.SeedFile)
            ? (ConfigurationFile.Require(federation.RunFile), new FolderRehearsal(federation, kind).AddSites(overrides))
            : (ConfigurationFile.Require(argument), overrides);
    }

    /// <summary>Adds the sites that take part in the folder's run, and says what a rehearsal of it cannot show.</summary>
    private ScenarioOverrides AddSites(ScenarioOverrides overrides)
    {
        if (overrides.Settings.Any(setting => setting.Split('=')[0].Trim() == "data.centres"))
        {
            throw new UsageException($"the kits in {federation.Kits} determine the number of sites; remove --set data.centres.");
        }

        string[] model =
            DefaultModel.ChooseAgain(TabularSettings.Reader, federation.RunFile, Scenario.SettingsOf(overrides), Terminal.Errors);
        overrides = overrides with { Implied = [.. overrides.Implied, .. model] };
        FederationOptions run = ReadRun(overrides);
        if (overrides.DataDirectory is not null && run.Data.Source == DataSource.Declared)
        {
            throw new UsageException("--data has no effect, because each site's node.conf names its data; remove it.");
        }

        (string Name, ConfigSection Root)[] nodes =
            [.. ListSites(run).Select(name => (name, ConfigurationLoader.Load(federation.NodeFileOf(name), [])))];
        RehearsedSite[] sites = [.. nodes.Select(node => ReadSite(node.Name, node.Root, run))];
        if (kind != RehearsalKind.Live)
        {
            Terminal.Errors.Note(SiteKits.Limits);
        }

        ErrorLine.Warn(
            from node in nodes
            let settings = ListUnapplied(node.Root.Value, "").Where(setting => !IsReviewed(setting, run))
                .Order(StringComparer.Ordinal).ToArray()
            where settings.Length > 0 && kind != RehearsalKind.Live
            group (node.Name, Settings: settings) by string.Join(' ', settings) into alike
            select new Finding.SettingsNotSimulated([.. alike.Select(site => site.Name)], alike.First().Settings).Describe());
        return overrides with { Folder = federation.Root, Sites = sites, Rehearse = TrainingRehearsal.CreateTask };
    }

    private FederationOptions ReadRun(ScenarioOverrides overrides)
    {
        try
        {
            return TabularSettings.Reader.Read(ConfigurationLoader.Load(federation.RunFile, Scenario.SettingsOf(overrides)));
        }
        catch (HoconException error)
        {
            throw Scenario.ListErrors(error, federation.RunFile, overrides);
        }
    }

    /// <summary>A study pays for itself when it is reviewed, but training pays for each task.</summary>
    private static bool IsReviewed(string setting, FederationOptions run)
    {
        bool IsIn(string section) => setting.StartsWith($"{section}.", StringComparison.Ordinal);
        bool isOfReview = IsIn("node.policy") || (IsIn("node.example-privacy") && run is StudyOptions);
        return run.Data.Source == DataSource.Declared && isOfReview && !BeyondReview.Contains(setting);
    }

    /// <summary>Returns the sites in the order in which <c>init</c> has numbered them, and then those added since.</summary>
    private IReadOnlyList<string> ListSites(FederationOptions run)
    {
        IReadOnlyList<string> kits = federation.Sites;
        if (kits is [] || run.Run.Sites.Except(kits).Any())
        {
            throw new UsageException($"{federation.Kits} has no kit for {run.Run.Sites.Except(kits).FirstOrDefault("any site")}. "
                + "Only sites whose kits and data are on this machine can be simulated; create them with `fedactors init`.");
        }

        IReadOnlyList<string> numbered = ConfigurationLoader.LoadPart(federation.SeedFile, []).Strings("seed-node.sites");
        return run.RequiredSites is [_, ..] named ? named : [.. numbered.Intersect(kits).Union(kits)];
    }

    private RehearsedSite ReadSite(string name, ConfigSection root, FederationOptions run)
    {
        string? set = run.Data.Request.Set;
        NodeOptions kit = TabularSettings.Reader.ReadNode(root);
        NodeOptions? node = kit.WithDataSet(set);
        bool hasOwnData = node?.Federation.Data is { IsTable: true } or { Source: DataSource.Pictures };
        if (node is null || (run.Data.Source == DataSource.Declared && !hasOwnData))
        {
            throw new UsageException($"{federation.NodeFileOf(name)} names no table or image folder for this run. Add one to "
                + (set is null ? "its data section." : $"node.data-sets.{set}."));
        }

        return new RehearsedSite(name, node.Federation, node.Rules) { Kit = kit, Machine = kit.Emulate };
    }

    private IEnumerable<string> ListUnapplied(HoconObject section, string prefix) => section.Fields.SelectMany(entry =>
        entry.Value.Value switch
        {
            _ when Applied.Contains(prefix + entry.Key) => [],
            _ when kind == RehearsalKind.Simulated && prefix + entry.Key == "node.emulate" => [],
            HoconObject inner => ListUnapplied(inner, $"{prefix}{entry.Key}."),
            _ when Path.GetFullPath(entry.Value.KeyOrigin.File) == Path.GetFullPath(federation.RunFile) => [],
            _ => [prefix + entry.Key],
        });
}

internal enum RehearsalKind
{
    /// <summary>In real time, without the sites' devices.</summary>
    InProcess,
    Simulated,

    /// <summary>On real nodes, which apply all of their settings.</summary>
    Live,
}
