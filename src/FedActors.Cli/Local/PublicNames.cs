using FedActors.Analyses.PrivateMethods;
using FedActors.Data.Images;

namespace FedActors.Cli.Local;

/// <summary>
/// The names that a private run needs from the sites' data: those that an exact run would agree on, so none is rarer than
/// <c>node.policy.cell-min</c>. No size, range or mean is among them.
/// </summary>
/// <param name="Settings">The declarations, as <c>path=value</c>.</param>
/// <param name="Lines">The same for the user to confirm.</param>
internal sealed record PublicNames(IReadOnlyList<string> Settings, IReadOnlyList<string> Lines)
{
    public static PublicNames None { get; } = new([], []);

    /// <summary>By site, the settings for what a private run does not detect in a file. They stay at the site.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Formats { get; init; } =
        new Dictionary<string, IReadOnlyList<string>>();

    /// <param name="settings">The run's settings. The columns that they declare are left out.</param>
    public static PublicNames Find(IReadOnlyList<InitSite> sites, string[] settings, string[] nodeSettings)
    {
        ConfigSection stated = RemoteRun.Parse(settings);
        string[] declared = [.. ((string[])["bounds", "levels"])
            .SelectMany(name => stated.Section(PrivateJob.Section).Section(name).Value.Fields.Keys)];
        NodeOptions[] nodes = [.. sites.Select(site => InitPlan.ReadNode(site, nodeSettings))];
        try
        {
            return sites[0].HasImages
                ? FindInImages(sites, nodes, stated, declared)
                : FindInTables(sites, nodes, settings, declared);
        }
        catch (DataRequestException error) when (error.Problem == DataProblem.TooManyClasses)
        {
            throw new UsageException($"{error.Message} To set it, add --regression.");
        }
        catch (AgreementException error)
        {
            throw new MalformedInputException("the sites' data", error.Message);
        }
    }

    private static PublicNames FindInTables(
        IReadOnlyList<InitSite> sites, NodeOptions[] nodes, string[] settings, string[] declared)
    {
        // Exact trees use the same columns as any private model.
        string[] exact = [.. settings.Where(each => each.StartsWith("data.", StringComparison.Ordinal)
            || each.StartsWith("analys", StringComparison.Ordinal))];
        bool isModel = !StudySettings.AreIn(RemoteRun.Parse(exact));
        FederationOptions run = FederationReader.ReadAlone(RemoteRun.Parse(isModel ? [.. exact, "model.kind=trees"] : exact));
        AnalysisNeeds needs = StudyNeeds.Of(run.Study!, run.Methods);
        needs = needs with { Categorical =
            [.. needs.Categorical.Union(run.Study!.Analyses.SelectMany(PrivateCatalogue.Outcomes))] };

        List<(string Site, SiteTable Table)> described = [];
        Dictionary<string, IReadOnlyList<string>> formats = [];
        Dictionary<string, string> skipped = [];
        foreach ((InitSite site, NodeOptions node) in sites.Zip(nodes))
        {
            DataOptions data = node.Federation.Data.WithFactors(StudyNeeds.Factors(run.Study, needs));
            using SiteRows rows = SiteRows.OpenForStudy(data, run.Data.RequestForSites, needs.Columns, needs.UsesFeatures);
            InitTables.RequireKindOfLabel(run.Data.RequestForSites, rows.Table, data);
            var table = StudyTable.Read(rows, run.Study, needs);
            described.Add((site.Name, StudyDescription.Of(table, node.Rules.CellMin)));
            formats[site.Name] = [.. DescribeFormat(rows.Table)];
            table.Skipped.ToList().ForEach(column => skipped.TryAdd(column.Name, column.Reason));
        }

        ILookup<string?, StudyColumn> columns = StudyMerge.Run(run.Study, needs, described).Columns
            .Where(column => !column.IsAuxiliary && !DataRequest.Names(declared, column.Name)).ToLookup(FindObstacle);
        ErrorLine.Warn(
            skipped.Select(each => (Name: each.Key, Reason: (string?)each.Value))
                .Concat(columns.Where(same => same.Key is not null)
                .SelectMany(same => same, (same, column) => (column.Name, Reason: same.Key)))
                .Select(column => $"column \"{column.Name}\" is skipped: {column.Reason}."));
        return Declare([.. columns[null]]) with { Formats = formats };
    }

    private static PublicNames FindInImages(
        IReadOnlyList<InitSite> sites, NodeOptions[] nodes, ConfigSection stated, string[] declared)
    {
        ImageOptions options = nodes[0].Federation.Data.Pictures;
        IReadOnlyList<int> size =
            options.Size is [] ? InitImages.ChooseSize(sites, options, keepsSingleSize: false) : options.Size;
        options = options with { Size = size };
        SiteTable Describe(InitSite site) => SiteTable.Of(
            LabelledImages.Look(site.File!, options), LabelledImages.CountByClass(site.File!, options), nodes[0].Rules.CellMin);

        SiteTable[] tables = [.. sites.Select(Describe)];
        string[] classes =
            [.. tables.SelectMany(table => table.Classes ?? []).DistinctBy(CategoryKey.Of).Order(StringComparer.Ordinal)];
        PublicNames names =
            DataRequest.Names(declared, LabelledImages.Label) ? None : Declare([new(LabelledImages.Label, classes)]);
        return stated.HasValue("data.declared.picture") ? names : new PublicNames(
            [.. names.Settings, $"data.declared.picture=[{(options.Grey ? 1 : 3)}, {size[0]}, {size[1]}]"],
            [.. names.Lines, $"the usual size of the images: {size[0]} x {size[1]}"]);
    }

    private static PublicNames Declare(StudyColumn[] columns)
    {
        static string List(IEnumerable<string> names) => $"[{string.Join(", ", names.Select(HoconText.Quoted))}]";
        StudyColumn[] categories = Array.FindAll(columns, column => column.Levels is not null);
        string[] numbers = [.. columns.Except(categories).Select(column => column.Name)];
        var names = new PublicNames(
            [.. categories.Select(
                column => $"{PrivateJob.Section}.levels={{ {HoconText.Quoted(column.Name)} = {List(column.Levels!)} }}")],
            [.. categories.Select(column => $"{column.Name}: {string.Join(", ", column.Levels!)}")]);
        return numbers is [] ? names : new PublicNames(
            [.. names.Settings, $"{PrivateJob.Section}.numbers={List(numbers)}"],
            [.. names.Lines, $"columns of numbers: {string.Join(", ", numbers)}"]);
    }

    private static string? FindObstacle(StudyColumn column) => column switch
    {
        { IsDate: true } => "a private run cannot read dates",
        { Levels.Count: < 2 or > PersonPrivacy.CountMax } => $"a private run needs 2 to {PersonPrivacy.CountMax} common levels",
        _ => null,
    };

    private static IEnumerable<string> DescribeFormat(Table table)
    {
        if (table.Profile.LegacyEncoding is { } encoding)
        {
            yield return $"data.csv.encoding={HoconText.Quoted(encoding)}";
        }

        if (table.Options.Decimal is null && table.Readings.Any(column => column.OpenDecimal == ','))
        {
            yield return "data.csv.decimal=\",\"";
        }
    }
}
