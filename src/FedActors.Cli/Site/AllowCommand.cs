using System.Text.Json.Nodes;

namespace FedActors.Cli.Site;

/// <summary><c>fedactors site allow</c>: shows a site's withheld lists, and lets the values of a column leave the site.</summary>
internal static class AllowCommand
{
    private static readonly Argument<string[]> Columns = new("COLUMN")
    {
        Description = "The columns whose values identify nobody. Without any, the command only shows the lists.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<string?> DataSet =
        Options.Text("--data-set", "NAME", "A data set in node.data-sets. Default: the node's data section.");

    private static readonly Option<string?> Folder =
        Options.Text("--folder", "DIR", "Instead of --kit: a folder from fedactors init, for all its sites.");

    public static Command Build()
    {
        var command = new DocumentedCommand("allow", "Let a column's frequent values, such as diagnoses or wards, leave the site "
            + "in later runs. Without a column, show what is withheld, and what has already left without an allowance.",
            "fedactors site allow --kit kits/anna", "fedactors site allow diagnosis --kit kits/anna")
        {
            Columns, DataSet, Folder,
        };
        command.Add(SiteCommand.NodeChoice);
        return command.Does(parsed =>
        {
            SiteAllowance[] sites = OpenSites(parsed);
            if (parsed.GetValue(Columns) is [_, ..] columns)
            {
                Allow(sites, columns, parsed);
                return;
            }

            Show(sites, parsed);
        });
    }

    private static SiteAllowance[] OpenSites(ParseResult parsed)
    {
        SiteAllowance Open(string file, string? label) => new(file, parsed.Settings, parsed.GetValue(DataSet), label);
        if (parsed.GetValue(Folder) is not { } root)
        {
            return [Open(SiteCommand.FileOf(parsed), label: null)];
        }

        if (SiteCommand.NamesNode(parsed))
        {
            throw new UsageException("--folder selects all sites of a folder. Remove it, or remove --kit and --config.");
        }

        var federation = new LocalFederation(root);
        if (!File.Exists(federation.RunFile) || federation.Sites is [])
        {
            throw new UsageException($"--folder is {root}, which has no sites from fedactors init. For one site, use --kit.");
        }

        ConfigSection run = ConfigurationLoader.LoadPart(federation.RunFile, []);
        string? label = run.HasValue("data.label") ? run.Section("data").RequiredString("label") : null;
        return [.. federation.Sites.Select(site => Open(federation.NodeFileOf(site), label))];
    }

    private static void Allow(SiteAllowance[] sites, string[] asked, ParseResult parsed)
    {
        string[] offered = [.. sites.SelectMany(site => site.Offered).DistinctBy(Wording.Key)];
        if (Array.Find(asked, name => !DataRequest.Names(offered, name)) is { } unknown)
        {
            throw Refuse(unknown, sites, offered);
        }

        string[] columns = [.. offered.Where(name => DataRequest.Names(asked, name))];
        Array.ForEach(sites, site => site.Allow(columns));
        ErrorLine.Warn([.. columns.Where(name => sites.Any(site => site.Measures(name))).Select(name =>
            $"\"{name}\" holds numbers or dates, which runs now read as categories. If it is a measurement, it needs no "
            + "allowance, so delete its line at the end of node.conf.")]);
        string place = sites is [var only] ? only.NodeFile : $"the node.conf of {Figures.Count(sites.Length, "site")}";
        string said = $"Allowed {Quote.List(columns)} in {place}. Runs that begin from now on can use the frequent values. "
            + "No restart is needed.";
        JsonAnswer.Print(
            parsed, () => new JsonObject { ["allowed"] = JsonAnswer.List(columns, name => name) }, SafeText.Line(said));
    }

    private static UsageException Refuse(string column, SiteAllowance[] sites, string[] offered)
    {
        if (sites.Any(site => site.Excludes(column)))
        {
            return new($"\"{column}\" is the site's person or an ignored column, so no run can read it. Change that first.");
        }

        string near = Wording.FindClosest(column, offered) is { } nearest ? $" Did you mean \"{nearest}\"?" : "";
        return new($"there is no column \"{column}\".{near} The table has {Quote.List(offered)}.");
    }

    private static void Show(SiteAllowance[] sites, ParseResult parsed)
    {
        WithheldList[] lists = WithheldList.Join(sites.SelectMany(site => site.Withheld));
        PublishedList[] published =
        [
            .. from list in sites.SelectMany(site => site.ListPublished())
               group list by Wording.Key(list.Column) into same
               let values = same.SelectMany(list => list.Values).Distinct().Order(StringComparer.Ordinal)
               select new PublishedList(same.First().Column, [.. values]),
        ];
        WithheldList[] waiting = WithheldList.Join(sites.SelectMany(site => site.Waiting));
        IEnumerable<string> withheld = WithheldListText
            .Describe(lists, sites[0].Label, column => [$"to allow it: {Suggest(column, parsed)}"])
            .Concat(OwnValueText.Describe(waiting));
        JsonAnswer.Print(parsed, () => WriteJson([.. lists, .. waiting], published),
            [.. withheld.DefaultIfEmpty("No list is withheld."), .. DescribePublished(published)]);
    }

    private static string Suggest(string column, ParseResult parsed)
    {
        string[] words = parsed.GetValue(DataSet) is { } name ? ["allow", column, "--data-set", name] : ["allow", column];
        return parsed.GetValue(Folder) is { } root
            ? CommandText.Of(["site", .. words, "--folder", root])
            : SiteCommand.LineFor(parsed, words);
    }

    private static IEnumerable<string> DescribePublished(PublishedList[] lists) => lists is [] ? [] :
    [
        "These values have already left, and stay in use. To end that, list the column in data.csv.ignored:",
        .. lists.Select(list => $"  {SafeText.Visible($"{list.Column}: {string.Join(", ", list.Values)}")}"),
    ];

    private static JsonObject WriteJson(WithheldList[] lists, PublishedList[] published) => new()
    {
        ["withheld"] = JsonAnswer.List(lists, list => new JsonObject
        {
            ["column"] = list.Column, ["values"] = JsonAnswer.List(list.Withheld, level => level.Value), ["share"] = list.Share,
        }),
        ["published"] = JsonAnswer.List(published, each => new JsonObject
        {
            ["column"] = each.Column, ["values"] = JsonAnswer.List(each.Values, value => value),
        }),
    };
}
