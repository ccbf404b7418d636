using FedActors.Sites.Publishing;

namespace FedActors.Cli.Site;

/// <summary><c>fedactors catalogue</c>, and the commands with which a steward changes the site's part of it.</summary>
internal static class CatalogueCommands
{
    private static readonly Option<string?> DataSet =
        Options.Text("--data-set", "NAME", "A data set in node.data-sets. Default: the node's data section.");
    private static readonly Option<string?> By = Options.Text("--by", "NAME", "The name for the log. Default: the current user.");

    public static Command Build() => new DocumentedCommand(
        "catalogue", "Show the data sets and columns that sites have published.", "fedactors catalogue --kit kits/olga")
        .Asks((cluster, parsed) =>
        {
            DataCatalogue all = cluster.Ask(client => client.CatalogueAsync(null, CatalogueJson.Default.DataCatalogue));
            JsonAnswer.Print(parsed, () => JsonSerializer.SerializeToNode(all, CatalogueJson.Default.DataCatalogue)!.AsObject(),
                Lines(all));
        });

    public static Command BuildPublish()
    {
        Option<string> columns = Options.Required("--columns", "A,B", "The columns to publish, or \"all\".");
        Option<bool> preview = Options.Flag("--preview", "Show what would be published, and send nothing.");
        return new DocumentedCommand(
            "publish", "Describe a data set in the catalogue. This replaces its earlier description.",
            "fedactors site publish --columns age,sex,ward --preview --kit kits/anna")
        {
            columns, DataSet, preview, By,
        }.AtSite((site, parsed) =>
        {
            string name = parsed.GetValue(DataSet) ?? SiteRequest.DefaultDataSet, listed = parsed.GetValue(columns)!;
            NodeOptions node =
                TabularSettings.Reader.ReadNode(ConfigurationLoader.Load(SiteCommand.FileOf(parsed), parsed.Settings));
            PublishedDataSet entry = CataloguePublication.Of(
                name, node.WithDataSet(name) ?? throw new UsageException(
                    $"this site has no data set named {name}. Name one of node.data-sets with --data-set."),
                new PublishedValues(site.State), listed == "all" ? null : listed.Split(',', StringSplitOptions.TrimEntries));
            if (!parsed.GetValue(preview))
            {
                Send(site, parsed, entry, $"description of {Figures.Count(entry.Columns.Count, "column")} for the catalogue");
            }

            Print(parsed, entry, Lines(entry).Append(parsed.GetValue(preview) ? "Nothing was sent. To publish, omit --preview."
                : "Published to all researchers, auditors and operators. `fedactors site unpublish` withdraws it."));
        });
    }

    public static Command BuildUnpublish() => new DocumentedCommand(
        "unpublish", "Withdraw a data set from the catalogue.", "fedactors site unpublish --kit kits/anna")
    {
        DataSet, By,
    }.AtSite((site, parsed) =>
    {
        var entry = new PublishedDataSet(parsed.GetValue(DataSet) ?? SiteRequest.DefaultDataSet, []);
        Send(site, parsed, entry, "request to withdraw the data set from the catalogue");
        Print(parsed, entry, [SafeText.Line($"The data set {entry.Name} is withdrawn from the catalogue.")]);
    });

    private static void Send(SiteRecords site, ParseResult parsed, PublishedDataSet entry, string summary)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(entry, CatalogueJson.Default.PublishedDataSet);
        if (body.Length > PublishedDataSet.BytesMax)
        {
            throw new UsageException(PublishedDataSet.TooLarge);
        }

        using ClusterConnection cluster =
            ClusterConnection.Open(SiteCommand.FileOf(parsed), [], parsed.Settings, Terminal.Errors);
        PublicationLog.Write(site.State, new(DateTimeOffset.UtcNow, SiteLogEvent.Release, PublicationLog.Kind, summary)
        {
            DataSet = entry.Name, By = parsed.GetValue(By) ?? Environment.UserName, Values = JsonElement.Parse(body),
        });
        cluster.AskAny(client => client.CatalogueAsync(body, CatalogueJson.Default.PublishedDataSet));
    }

    private static void Print(ParseResult parsed, PublishedDataSet entry, IEnumerable<string> lines) => JsonAnswer.Print(
        parsed, () => JsonSerializer.SerializeToNode(entry, CatalogueJson.Default.PublishedDataSet)!.AsObject(), lines);

    private static IEnumerable<string> Lines(DataCatalogue all) =>
    [
        .. all.Sites.SelectMany(site => site.DataSets.SelectMany(Lines).DefaultIfEmpty("  nothing published").Prepend(
            SafeText.Line(site.Name) + site.IsOnline switch { true => " (online)", false => " (offline)", null => "" })),
        "",
        all.Disagreements is not [] ? "Where sites disagree (a level that is not listed may be rare):"
            : all.Sites.Any(site => site.DataSets is not []) ? "The published columns agree."
            : "A site's steward publishes with `fedactors site publish`.",
        .. all.Disagreements.Select(each => "  " + SafeText.Line($"{each.DataSet}, {each.Column}: {each.Kind}: {each.Detail}")),
    ];

    private static IEnumerable<string> Lines(PublishedDataSet set)
    {
        int width = Math.Min(30, set.Columns.Select(column => TextWidth.Measure(column.Name)).DefaultIfEmpty().Max());
        return set.Columns.Select(column => $"    {TextWidth.AlignLeft(SafeText.Line(column.Name), width)}  " + SafeText.Line(
                (column.Type ?? "type withheld") + (column.Unit is { } unit ? $" in {unit}" : "")
                + (column.Levels is [_, ..] levels ? $": {string.Join(", ", levels)}" : "")))
            .Prepend($"  data set {SafeText.Line(set.Name)}: "
                + (set.People is { } size ? $"{size.Min} to {size.Max} people" : "size withheld")
                + (set.Published is { } time ? $", published {time:u}" : ""));
    }
}
