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
        var command = new DocumentedCommand("allow", "Let the frequent values of a long list, such as diagnoses, leave the site "
            + "in later runs. Without a column, show what is withheld, and what has already left without an allowance.",
            "fedactors site allow --kit kits/anna", "fedactors site allow diagnosis --kit kits/anna")
        {
            Columns, DataSet, Folder,
        };
        command.Add(SiteCommand.NodeChoice);
        return command.Does(parsed =>
        {
            SiteAllowance[] sites = [.. ListFiles(parsed).Select(file => new SiteAllowance(file, parsed.Settings, parsed.GetValue(DataSet)))];
            if (parsed.GetValue(Columns) is [_, ..] columns)
            {
                Allow(sites, columns, parsed);
                return;
            }

            Show(sites, parsed);
        });
    }

    private static IEnumerable<string> ListFiles(ParseResult parsed)
    {
        if (parsed.GetValue(Folder) is not { } root)
        {
            return [SiteCommand.FileOf(parsed)];
        }

        if (SiteCommand.NamesNode(parsed))
        {
            throw new UsageException("--folder selects all sites of a folder. Remove it, or remove --kit and --config.");
        }

        var federation = new LocalFederation(root);
        return File.Exists(federation.SeedFile) ? federation.Sites.Select(federation.NodeFileOf)
            : throw new UsageException($"--folder is {root}, which fedactors init has not created. For one site, use --kit.");
    }

    private static void Allow(SiteAllowance[] sites, string[] asked, ParseResult parsed)
    {
        string[] offered = [.. sites.SelectMany(site => site.Offered).DistinctBy(Wording.Key)];
        if (Array.Find(asked, name => !DataRequest.Names(offered, name)) is { } unknown)
        {
            throw new UsageException(sites.Any(site => site.Excludes(unknown))
                ? $"\"{unknown}\" is the site's person or an ignored column, so no run can read it. Change that setting first."
                : $"there is no column \"{unknown}\".{(Wording.FindClosest(unknown, offered) is { } near ? $" Did you mean \"{near}\"?" : "")} "
                    + $"The table has {Cells.List(offered)}.");
        }

        string[] columns = [.. offered.Where(name => DataRequest.Names(asked, name))];
        Array.ForEach(sites, site => site.Allow(columns));
        string where = sites is [var only] ? only.File : $"the node.conf of {Figures.Count(sites.Length, "site")}";
        JsonAnswer.Print(parsed, () => new JsonObject { ["allowed"] = JsonAnswer.List(columns, name => name) }, SafeText.Line(
            $"Allowed {Cells.List(columns)} in {where}. Runs that begin from now on can use the frequent values; no restart is needed."));
    }

    private static void Show(SiteAllowance[] sites, ParseResult parsed)
    {
        WithheldList[] lists = [.. sites.SelectMany(site => site.ListWithheld()).GroupBy(list => Wording.Key(list.Column))
            .Select(same => WithheldList.Join([.. same])).Where(list => list.Withheld is not [])];
        (string Column, string[] Values)[] published = [.. sites.SelectMany(site => site.ListPublished())
            .GroupBy(each => Wording.Key(each.Column), (_, same) => (same.First().Column, same.SelectMany(each => each.Values).Distinct().ToArray()))];
        string[] chosen = parsed.GetValue(DataSet) is { } name ? ["--data-set", name] : [];
        string Suggest(string column) => parsed.GetValue(Folder) is { } root
            ? CommandText.Of(["site", "allow", column, .. chosen, "--folder", root])
            : SiteCommand.LineFor(parsed, ["allow", column, .. chosen]);
        JsonAnswer.Print(parsed, () => WriteJson(lists, published),
        [
            .. WithheldListText.Describe(lists, sites[0].Label, column => [$"to allow it: {Suggest(column)}"]).DefaultIfEmpty("No list is withheld."),
            .. published.Take(1).Select(_ => "These values have already left without an allowance, and stay in use. To stop that, list the column in data.csv.ignored:"),
            .. published.Select(each => $"  {SafeText.Visible($"{each.Column}: {string.Join(", ", each.Values)}")}"),
        ]);
    }

    private static JsonObject WriteJson(WithheldList[] lists, (string Column, string[] Values)[] published) => new()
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
