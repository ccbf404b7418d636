using FedActors.Analyses.Privacy;
using FedActors.Data.Images;

namespace FedActors.Cli.Local;

/// <summary>
/// Finds the <see cref="PublicNames"/> on which an exact run would agree, so none is rarer than <c>node.policy.cell-min</c>. It
/// also says what that run would notice, because a private one cannot.
/// </summary>
/// <param name="settings">The run's settings. The columns that they declare are left out.</param>
internal sealed class NameFinder(IReadOnlyList<InitSite> sites, string[] settings, string[] nodeSettings, bool hasDistinctClasses)
{
    private readonly ConfigSection _stated = RemoteRun.Parse(settings);
    private readonly Dictionary<string, string> _skipped = [];
    private readonly Dictionary<string, string[]> _formats = [];
    private ColumnTable? _columns;
    private InitTable[] _read = [];
    private NodeOptions[] _nodes = [.. sites.Select(site => InitPlan.ReadNode(site, nodeSettings))];

    public PublicNames Find()
    {
        try
        {
            return sites[0].HasImages ? FindInImages() : FindInTables();
        }
        catch (DataRequestException error) when (error.Problem == DataProblem.TooManyClasses)
        {
            throw new UsageException($"{error.Message} To set it, add --regression.");
        }
        catch (AgreementException error)
        {
            InitQuestions.RequireNoneIn(error);
            throw new MalformedInputException(
                "the sites' data", error.WithheldColumn is null ? error.Message : InitDisclosure.Advise(error, _read));
        }
    }

    private static string? FindObstacle(StudyColumn? column) => column switch
    {
        null => "the sites do not all have it, or too few people share any of its values",
        { IsDate: true } => "a private run cannot read dates",
        { Levels.Count: < 2 or > PersonPrivacy.CountMax } => $"a private run needs 2 to {PersonPrivacy.CountMax} common levels",
        _ => null,
    };

    private static IEnumerable<string> DescribeFormat(Table table)
    {
        if (table.Options.Decimal is null && table.Readings.Any(column => column.OpenDecimal == ','))
        {
            yield return "data.csv.decimal=\",\"";
        }
    }

    /// <summary>A private run counts unlisted levels as missing, so it needs no catch-all level.</summary>
    private static StudyColumn DropOtherLevel(StudyColumn column) =>
        column.OtherLevel is { } other ? column with { Levels = [.. column.Levels!.Where(level => level != other)] } : column;

    private NodeOptions ReadNode(InitSite site) => InitPlan.ReadBy(InitPlan.ReadNode(site, nodeSettings), _columns);

    private bool IsDeclared(string column) => ((string[])["bounds", "levels"])
        .Any(name => DataRequest.Names(_stated.Section(PrivateJob.Section).Section(name).Value.Fields.Keys, column));

    private PublicNames FindInTables()
    {
        StudyOptions run = ReadExactRun();
        AnalysisNeeds needs = StudyNeeds.Of(run.Plan, run.Methods);
        string[] outcomes = [.. run.Plan.Analyses.SelectMany(PrivateCatalogue.Outcomes)];
        needs = needs with { Categorical = [.. needs.Categorical.Union(outcomes)] };
        _columns = new InitColumns(run, sites, ReadNode).Kinds;
        var evidence = new InitEvidence(run, sites, ReadNode, nodeSettings);
        InitSite[] informed = evidence.Inform();
        _nodes = [.. informed.Select(ReadNode)];
        evidence.Ask(new InitColumns(run, informed, ReadNode).Ask()).RequireNone();
        _read = [.. informed.Zip(_nodes, (site, node) => Describe(site, node, run, needs))];
        (string Site, SiteTable Table)[] tables = [.. sites.Zip(_read, (site, table) => (site.Name, table.Description))];
        if (run.Plan.TrainsModel && !run.Data.IsRegression && !IsDeclared(needs.Outcome!))
        {
            RequireCommonClasses(node =>
            {
                using SiteRows rows = SiteRows.Open(node.Federation.Data, run.Data.RequestForSites);
                return SiteTable.Of(rows, node.Rules.CellMin);
            });
        }

        Study agreed = StudyMerge.Run(run.Plan, needs, tables);
        foreach (string name in tables.SelectMany(each => each.Table.Columns).Select(column => column.Name))
        {
            if (FindObstacle(agreed.Find(name)) is { } reason)
            {
                _skipped.TryAdd(name, reason);
            }
        }

        WithheldList[] lists = [.. InitDisclosure.JoinLists(_read).Where(list => !IsDeclared(list.Column))];
        ErrorLine.Warn(_skipped.Where(each => !IsDeclared(each.Key) && !lists.Any(list => list.Column == each.Key))
            .Select(each => $"column \"{each.Key}\" is skipped: {each.Value}."));
        ErrorLine.Warn(WithheldPredictor.Warn(_read.SelectMany(table => table.Predictors)));
        WithheldListText.Describe(lists, needs.Outcome, column => [InitDisclosure.AllowWithInit(column)]).ToList()
            .ForEach(line => Console.Out.WriteLine(Screen.Printable(line)));
        ErrorLine.Warn((agreed.Findings ?? []).Select(finding => finding.Describe()));
        StudyColumn[] used = [.. agreed.Columns.Select(DropOtherLevel)
            .Where(column => !column.IsAuxiliary && !IsDeclared(column.Name) && FindObstacle(column) is null)];
        return PublicNames.OfColumns(used) with { Formats = _formats };
    }

    /// <summary>Exact trees use the same columns as any private model.</summary>
    private StudyOptions ReadExactRun()
    {
        string[] sections = ["data.", StudySettings.One, StudySettings.Several];
        string[] exact = Array.FindAll(settings, each => sections.Any(name => each.StartsWith(name, StringComparison.Ordinal)));
        ConfigSection root = RemoteRun.Parse(StudySettings.AreIn(_stated) ? exact : [.. exact, "model.kind=trees"]);
        return StudyRun.ReadAlone(root);
    }

    private InitTable Describe(InitSite site, NodeOptions node, StudyOptions run, AnalysisNeeds needs)
    {
        DataOptions data = StudyNeeds.Prepare(node.Federation.Data, run.Plan, needs);
        using SiteRows rows = SiteRows.OpenForStudy(data, run.Data.RequestForSites, needs.Columns, needs.UsesFeatures);
        InitTables.RequireKindOfLabel(run.Data.RequestForSites, rows.Table, data);
        foreach (ColumnProfile person in rows.Table.Profile.Columns
            .Where(each => each.RepeatsPersons && rows.Table.Options.Group is null && !IsDeclared(each.Name)))
        {
            ErrorLine.Warn([$"{site.File}: several rows have the same \"{person.Name}\", but the guarantee covers only a person "
                + $"with one row. If it identifies people, add --set 'data.csv.group={HoconText.Quoted(person.Name)}'."]);
        }

        var table = StudyTable.Read(rows, run.Plan, needs);
        _formats[site.Name] = [.. DescribeFormat(rows.Table)];
        table.Skipped.ToList().ForEach(column => _skipped.TryAdd(column.Name, column.Reason));
        SiteTable description = StudyDescription.Of(table, node.Rules.CellMin);
        return InitTable.Inspect(rows, table.AllRows, description, node.Rules.CellMin);
    }

    private PublicNames FindInImages()
    {
        ImageOptions options = _nodes[0].Federation.Data.Pictures;
        options =
            options.Size is [] ? options with { Size = InitImages.ChooseSize(sites, options, keepsSingleSize: false) } : options;
        SiteTable Look(NodeOptions node)
        {
            ImageOptions stated = node.Federation.Data.Pictures;
            ImageOptions own = options with { Ignored = stated.Ignored, ConfirmedExamples = stated.ConfirmedExamples };
            return SiteTable.Of(LabelledImages.Look(stated.Directory!, own), LabelledImages.CountByClass(stated.Directory!, own),
                statesClasses: options.Classes is not [], node.Rules.CellMin);
        }

        PublicNames names = PublicNames.None;
        if (!IsDeclared(LabelledImages.Label))
        {
            IEnumerable<string> classes = RequireCommonClasses(Look).SelectMany(table => table.Classes ?? []);
            names = PublicNames.OfColumns(
                [new StudyColumn(LabelledImages.Label, [.. classes.DistinctBy(CategoryKey.Of).Order(StringComparer.Ordinal)])]);
        }

        return _stated.HasValue("data.declared.picture") || options.Size is not [var height, var width]
            ? names
            : names.With(new PictureShape(options.Grey == true ? 1 : 3, height, width));
    }

    /// <exception cref="MalformedInputException">The sites seem to spell the same classes differently.</exception>
    private SiteTable[] RequireCommonClasses(Func<NodeOptions, SiteTable> describe)
    {
        SiteTable[] tables = Array.ConvertAll(_nodes, node => describe(node));
        try
        {
            _ = new SchemaMerge([.. sites.Zip(tables, (site, table) => (site.Name, table))], null).Run();
        }
        catch (AgreementException doubt) when (doubt.DistinctLabel is not null && !hasDistinctClasses)
        {
            throw new MalformedInputException("the sites' data", $"{doubt.Message} With init, add {InitClasses.Distinct.Name} to "
                + "declare them, or map their names with --set 'SETTING=VALUE'.");
        }
        catch (AgreementException doubt) when (doubt.DistinctLabel is not null)
        {
            // The user has confirmed that the classes differ.
        }

        return tables;
    }
}
