using System.Text.Json.Nodes;
using FedActors.Hocon;
using FedActors.Hocon.Reading;
using FedActors.Hocon.Values;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Simulation.Scenarios;

/// <summary>Reads a scenario's named sites from HOCON or from a table, and matches them with the sites of the data.</summary>
internal static class FleetReader
{
    private static readonly char[] Delimiters = [',', ';', '\t', '|'];

    private static readonly SettingSection<FleetSite> Site = new SettingSection<FleetSite>()
        .Set("name", RequiredText, o => o.Name, "The site's name.", usual: "")
        .With(MachineSettings.Section, o => o.Machine)
        .Set("joins", MachineSettings.Time, o => o.Joins, "When the site first connects.")
        .Set("outages", MachineSettings.Periods(hasFactor: false), o => o.Outages,
            "Periods in which the site's node is down, for example [\"20s..30s\"]. \"20s..\" never ends.")
        .Then((section, o) => o.Outages is [var first, ..] && first.From < o.Joins
            ? throw section.Error("outages", $"{first} begins before the site joins; remove the outage, or change joins.")
            : o with { Origin = $"{section.OriginOf("name")}" });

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
            : ReadTable(Path.Combine(ConfigurationLoader.DirectoryOf(section.OriginOf("file")), fleet.File));
        return sites.GroupBy(site => site.Name, StringComparer.OrdinalIgnoreCase).SelectMany(same => same.Skip(1))
            .FirstOrDefault() is { } twice
            ? throw new MalformedInputException(twice.Origin, $"site {twice.Name} is listed twice; give each site one entry.")
            : sites;
    }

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
        FleetSite[] away = [.. names.Select(name => new FleetSite { Name = name, Outages = [new(TimeSpan.Zero, Until: null)] })];
        return cluster with { Fleet = cluster.Fleet with { Sites = [.. others, .. away] } };
    }

    private static List<FleetSite> ReadTable(string path)
    {
        List<(long Line, (string Name, string Text)[] Cells)> rows = [];
        Table.Open(path, new TableOptions { Delimiter = FindDelimiter(path) }, laidOut: (layout, found) =>
        {
            ValidateHeader(
                $"{path}:{Math.Max(1, layout.HeaderLine)}", layout.Names.Where((_, column) => !layout.Unnamed.Contains(column)));
            rows = [.. found.Take(SiteTracker.SitesMax + 1).Select(row => (row.Line, layout.Names.Zip(row.Texts()).ToArray()))];
        });
        return rows.Count > SiteTracker.SitesMax
            ? throw new MalformedInputException(
                path, $"a fleet has at most {SiteTracker.SitesMax} sites; draw more from the devices section.")
            : rows.ConvertAll(row => ReadRow($"{path}:{row.Line}", row.Cells));
    }

    /// <summary>Reads the delimiter from the header, because a row can have more separators of periods than of cells.</summary>
    private static char? FindDelimiter(string path)
    {
        if (!File.Exists(path) || TableFile.Open(path, new TableOptions()) is not { Kind: TableFileKind.Text } file)
        {
            return null;
        }

        return file.ReadWhole<char?>(() =>
        {
            using TextReader text = file.OpenText();
            while (text.ReadLine() is { } line)
            {
                if (line.Split(Delimiters) is [var first, _, ..] heads && heads.Any(head => SettingOf(head.Trim('"')) == "name"))
                {
                    return line[first.Length];
                }
            }

            return null;
        });
    }

    private static string SettingOf(string head) => head.Trim().ToLowerInvariant() is not "site" and var other ? other : "name";

    private static void ValidateHeader(string origin, IEnumerable<string> heads)
    {
        string[] known = [.. Site.Describe(new()).Select(setting => setting.Name)];
        HashSet<string> seen = [];
        foreach (string head in heads)
        {
            string name = SettingOf(head);
            if (!known.Contains(name))
            {
                throw new MalformedInputException(origin, $"column {head} is unknown. " + (Names.Nearest(name, known) is { } near
                    ? $"Did you mean {near}?" : $"Remove it, or use one of {string.Join(", ", known)}."));
            }

            if (!seen.Add(name))
            {
                throw new MalformedInputException(origin, $"two columns give a site's {name}; remove column {head}.");
            }
        }

        if (!seen.Contains("name"))
        {
            throw new MalformedInputException(origin, "no column names the sites; add a column called name.");
        }
    }

    /// <summary>Reads a row as if it were HOCON, so that both forms obey the same rules.</summary>
    private static FleetSite ReadRow(string origin, (string Name, string Text)[] cells)
    {
        var settings = new JsonObject();
        foreach ((string head, string text) in cells.Where(cell => cell.Text is not ("" or "-" or "NA" or "N/A" or "n/a")))
        {
            string name = SettingOf(head);
            settings[name] = name is "outages" or "slowdowns"
                ? Texts.Json(text.Split([';', '|'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
                : name == "name" ? text : PlainNumber(origin, name, text);
        }

        try
        {
            var row = new ConfigSection(HoconDocument.ParseText(settings.ToJsonString(), origin));
            FleetSite site = Site.Read(row, new());
            row.RejectUnknown();
            return !TotalWords.NamesTotal(site.Name) ? site with { Origin = origin }
                : throw new MalformedInputException(origin, $"\"{site.Name}\" looks like a row of totals; remove or rename it.");
        }
        catch (HoconException error)
        {
            throw new MalformedInputException(origin, $"column {error.Path}: {error.Problem}");
        }
    }

    /// <summary>Rewrites a number with a decimal comma or thousands separators, and keeps its unit.</summary>
    private static string PlainNumber(string origin, string column, string text)
    {
        int unit = text.AsSpan().LastIndexOfAnyInRange('0', '9') + 1;
        NumberSigns signs = default;
        return !NumberText.TryRead(text.AsSpan(0, unit), '.', out double number, ref signs) || signs.HasFlag(NumberSigns.Limit)
            ? text
            : (signs & (NumberSigns.PointIsOpen | NumberSigns.CommaIsOpen)) == 0 ? $"{number}{text[unit..]}"
            : throw new MalformedInputException(origin, $"column {column}: {text} has either three decimals or a thousands "
                + "separator. Remove the separator, or write another number of decimals.");
    }
}
