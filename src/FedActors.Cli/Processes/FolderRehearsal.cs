using FedActors.Computations.InProcess;
using FedActors.Hocon.Values;

namespace FedActors.Cli.Processes;

/// <summary>Reads the sites of a folder from <c>init</c>, so that <c>simulate</c> can stand in for their nodes.</summary>
internal sealed class FolderRehearsal(LocalFederation federation)
{
    // The settings of a node that the simulation applies, or that only connect its process.
    private static readonly string[] Applied =
        ["data", "model", "trainer", "seed", "node.data-sets", "node.centre", "node.kit", "node.seeds", "node.state"];

    public static bool IsFolder(string path) => File.Exists(new LocalFederation(path).SeedFile);

    /// <summary>Adds the sites that take part in the folder's run, and says which of their settings are not applied.</summary>
    /// <param name="isLive">Whether real nodes will run, which apply all of their settings.</param>
    public ScenarioOverrides AddSites(ScenarioOverrides overrides, bool isLive = false)
    {
        if (overrides.Settings.Any(setting => setting.Split('=')[0].Trim() == "data.centres"))
        {
            throw new UsageException($"the kits in {federation.Kits} determine the number of sites; remove --set data.centres.");
        }

        FederationOptions run = FederationReader.Read(ConfigurationLoader.Load(federation.RunFile, overrides.Settings));
        if (overrides.DataDirectory is not null && run.Data.Source == DataSource.Declared)
        {
            throw new UsageException("--data has no effect, because each site's node.conf names its data; remove it.");
        }

        (string Name, ConfigSection Root)[] nodes =
            [.. ListSites(run).Select(name => (name, ConfigurationLoader.Load(federation.NodeFileOf(name), [])))];
        RehearsedSite[] sites = [.. nodes.Select(node => ReadSite(node.Name, node.Root, run))];
        ErrorLine.Warn(
            from node in nodes
            let settings = ListUnapplied(node.Root.Value, "").Order(StringComparer.Ordinal).ToArray()
            where settings.Length > 0 && !isLive
            group (node.Name, Settings: settings) by string.Join(' ', settings) into alike
            select new Finding.SettingsNotSimulated([.. alike.Select(site => site.Name)], alike.First().Settings).Describe());
        return overrides with { Folder = federation.Root, Sites = sites, ReadSites = RehearsalLoader.Load };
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
        return run is { Study: not null, Run.Sites: [_, ..] named } ? named : [.. numbered.Intersect(kits).Union(kits)];
    }

    private RehearsedSite ReadSite(string name, ConfigSection root, FederationOptions run)
    {
        string? set = run.Data.Request.Set;
        NodeOptions? node = NodeReader.Read(root).WithDataSet(set);
        bool hasOwnData = node?.Federation.Data is { IsTable: true } or { Source: DataSource.Pictures };
        if (node is null || (run.Data.Source == DataSource.Declared && !hasOwnData))
        {
            throw new UsageException($"{federation.NodeFileOf(name)} names no table or image folder for this run. Add one to "
                + (set is null ? "its data section." : $"node.data-sets.{set}."));
        }

        // A study with fixed sites can count its threshold over all of them, which takes the checks of a real node.
        return new RehearsedSite(name, node.Federation, node.Rules)
        {
            StudyCellMin = run.Run.SelectsAll ? node.Rules.CellMin : 1,
        };
    }

    private IEnumerable<string> ListUnapplied(HoconObject section, string prefix) => section.Fields.SelectMany(entry =>
        entry.Value.Value switch
        {
            _ when Applied.Contains(prefix + entry.Key) => [],
            HoconObject inner => ListUnapplied(inner, $"{prefix}{entry.Key}."),
            _ when Path.GetFullPath(entry.Value.KeyOrigin.File) == Path.GetFullPath(federation.RunFile) => [],
            _ => [prefix + entry.Key],
        });
}
