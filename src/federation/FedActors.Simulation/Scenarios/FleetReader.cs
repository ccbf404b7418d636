using FedActors.Hocon;
using FedActors.Hocon.Reading;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Simulation.Scenarios;

/// <summary>Reads a scenario's named sites and its trace, and matches the names with the sites of the data.</summary>
internal static class FleetReader
{
    public static SettingSection<FleetSite> Site { get; } = new SettingSection<FleetSite>()
        .Set("name", RequiredText, o => o.Name, "The site's name.", usual: "")
        .With(MachineSettings.Section, o => o.Machine)
        .Then((section, o) => o with { Origin = $"{section.OriginOf("name")}" });

    public static SettingSection<FleetOptions> Section { get; } = new SettingSection<FleetOptions>()
        .Set("file", TextOrNull, o => o.File,
            "A table with one row per site, instead of fleet.sites. Its columns are named like the settings of a site.")
        .List("sites", Site, new FleetSite(), o => o.Sites,
            "The sites, for example { name = north, speed = 200, upload = 1MB, joins = 10s }. If the data name their sites, "
            + "the names must match. Otherwise the sites take the data's parts in order.");

    public static IReadOnlyList<FleetSite> Read(ConfigSection root)
    {
        ConfigSection section = root.Section("fleet");
        FleetOptions fleet = Section.Read(section, new());
        IReadOnlyList<FleetSite> sites = fleet.File is null ? fleet.Sites
            : fleet.Sites.Count > 0 ? throw section.Error("file", "fleet.sites is also set; remove one of the two.")
            : FleetTable.Read(Path.Combine(ConfigurationLoader.DirectoryOf(section.OriginOf("file")), fleet.File));
        return sites.GroupBy(site => site.Name, StringComparer.OrdinalIgnoreCase).SelectMany(same => same.Skip(1))
            .FirstOrDefault() is { } twice
            ? throw new MalformedInputException(twice.Origin, $"site {twice.Name} is listed twice; give each site one entry.")
            : sites;
    }

    /// <summary>Returns the fleet with the devices that a rehearsal's nodes emulate. A fleet's own values prevail.</summary>
    /// <exception cref="MalformedInputException">A site has a memory, but the run's need cannot be measured.</exception>
    public static IReadOnlyList<FleetSite> Read(ConfigSection root, FederationOptions run)
    {
        List<FleetSite> sites = [.. Read(root)];
        foreach (RehearsedSite node in run.Rehearsed.Where(node => !node.Machine.IsEmpty))
        {
            int listed = sites.FindIndex(site => site.Name.Equals(node.Name, StringComparison.OrdinalIgnoreCase));
            if (listed < 0)
            {
                sites.Add(new FleetSite { Name = node.Name, Machine = node.Machine, Origin = $"node.emulate of {node.Name}" });
            }
            else
            {
                sites[listed] = sites[listed] with { Machine = sites[listed].Machine.CompleteFrom(node.Machine) };
            }
        }

        bool measuresMemory = run is { Model.IsOfTorchSharp: true, DrawsUpdates: false };
        return !measuresMemory && sites.Find(site => site.Machine.Memory is not null) is { } limited
            ? throw new MalformedInputException(limited.Origin, $"{limited.Name} has a limit on its memory, but only the need of "
                + "a TorchSharp network can be measured. Remove the setting memory.")
            : sites;
    }

    public static IReadOnlyList<AvailabilityChange> ReadTrace(
        ConfigSection section, DeviceOptions devices, int centres, string baseDirectory, KnownTraces known) =>
        (devices.Availability == AvailabilityKind.Trace, devices.TraceFile.Length > 0) switch
        {
            (true, true) => known.GetOrRead(Path.Combine(baseDirectory, devices.TraceFile), centres, FleetTable.ReadTrace),
            (true, false) => throw section.Error(
                "trace-file", "availability = trace needs the path of a CSV file with the header seconds,site,state."),
            (false, true) => throw section.Error("trace-file", $"found \"{devices.TraceFile}\", but the file is read only with "
                + "availability = trace; set availability = trace or remove trace-file."),
            _ => [],
        };

    /// <summary>Gives each named site, and each fault that names one, its number.</summary>
    /// <param name="names">The names of the sites in the data; null if the data only number them.</param>
    public static ClusterOptions Place(ClusterOptions cluster, int centres, IReadOnlyList<string>? names)
    {
        IReadOnlyList<FleetSite> sites = cluster.Fleet.Sites;
        List<string> known = [.. names ?? sites.Select(site => site.Name)];
        int NumberOf(string name, string origin) => known.FindIndex(site => site.Equals(name, StringComparison.OrdinalIgnoreCase)) switch
        {
            < 0 => throw new MalformedInputException(origin, $"there is no site named {name}. "
                + (Names.Nearest(name, known) is { } near ? $"Did you mean {near}?"
                    : known.Count == 0 ? "Name the sites in fleet.sites." : $"Use one of {string.Join(", ", known.Take(20))}.")),
            var number when number >= centres => throw new MalformedInputException(
                origin, $"the fleet has {sites.Count} sites, but the data have {centres}. Raise data.centres, or remove {name}."),
            var number => number,
        };
        Dictionary<int, FleetSite> placed = sites.ToDictionary(site => NumberOf(site.Name, site.Origin));
        return cluster with
        {
            Devices = cluster.Devices with { Sites = placed },
            Faults = [.. cluster.Faults.Select(
                fault => fault.Site is var (name, at) ? fault with { Target = NumberOf(name, at) } : fault)],
        };
    }

    /// <summary>Keeps the named sites offline for ever. They keep their numbers, by which faults may name the others.</summary>
    public static ClusterOptions KeepAway(ClusterOptions cluster, IReadOnlyList<string> names)
    {
        FleetSite[] others = [.. cluster.Fleet.Sites.Where(site => !names.Contains(site.Name, StringComparer.OrdinalIgnoreCase))];
        var down = new MachineProfile { Outages = [new(TimeSpan.Zero, Until: null)] };
        FleetSite[] away = [.. names.Select(name => new FleetSite { Name = name, Machine = down })];
        return cluster with { Fleet = cluster.Fleet with { Sites = [.. others, .. away] } };
    }
}
