using System.Text.Json.Nodes;
using FedActors.Hocon;
using FedActors.Hocon.Reading;
using FedActors.Hocon.Values;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Simulation.Tabular;

/// <summary>Reads the tables that describe a fleet. This part reads <c>fleet.file</c>, which has one row for each site.</summary>
internal static partial class FleetTable
{
    private static readonly char[] Delimiters = [',', ';', '\t', '|'];

    public static List<FleetSite> Read(string path)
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
        string[] known = [.. FleetReader.Site.Describe(new()).Select(setting => setting.Name)];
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
            FleetSite site = FleetReader.Site.Read(row, new());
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
