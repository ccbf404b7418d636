namespace FedActors.Cli.Local;

/// <summary>
/// Compares local files, which no site can do. It finds the values of long lists that several sites have, and the rows' subject.
/// The result goes only into the kits of the sites whose files were compared.
/// </summary>
internal sealed class InitEvidence
{
    private readonly IReadOnlyList<InitSite> _sites;
    private readonly SiteFile?[] _files;
    private readonly FederationOptions _run;
    private readonly string[] _subjects;
    private readonly SharedValues _shared;

    /// <param name="nodeOf">Returns the settings of a site's node.</param>
    /// <param name="nodeSettings">The user's settings for all nodes.</param>
    /// <exception cref="UsageException">An allowed column is in no file.</exception>
    public InitEvidence(
        FederationOptions run, IReadOnlyList<InitSite> sites, Func<InitSite, NodeOptions> nodeOf,
        IEnumerable<string> nodeSettings)
    {
        (_run, _sites) = (run, sites);
        bool draftsPerson = run.Model.Auto.Horizon is null
            && !SubjectDraft.IsStated(ConfigurationLoader.Parse("", "--set", [.. nodeSettings]));
        _files = [.. sites.Select(site => site.File is null ? null : Read(site.File, nodeOf(site), draftsPerson))];
        RequireAllowedExist();

        // No run can read the person's column.
        string[] named = [.. ListNamed()];
        string[] subjects = RowSubjects.Choose(Files.SelectMany(file => file.Subjects));
        _subjects = Array.Exists(subjects, name => DataRequest.Names(named, name)) ? [] : subjects;

        // The user has asked for the label and the named columns, and init shows their values.
        string[] wanted = [.. named, run.Data.Label ?? "", .. Files.Select(file => file.Options.Label ?? "")];
        _shared = new([.. Files.Select(file => file.Lists)], column => !DataRequest.Names(wanted, column));
    }

    /// <inheritdoc cref="SharedValues.Rosters"/>
    public IReadOnlyList<string> Rosters => _shared.Rosters;

    /// <summary>The column that becomes the person; null if there is none, or if the user must choose.</summary>
    public string? Person => _subjects is [var only] ? only : null;

    private IEnumerable<SiteFile> Files => _files.OfType<SiteFile>();

    private AnalysisNeeds? Needs => _run is StudyOptions study ? StudyNeeds.Of(study.Plan, study.Methods) : null;

    /// <summary>Returns the setting for a further site. It inherits no other site's evidence.</summary>
    public static IEnumerable<string> ForNewcomer(string file, NodeOptions node, IEnumerable<CsvOptions> others)
    {
        SiteLists? Read(string path, TableOptions options) => Open(path, options) is { } table ? new(table, node.Rules) : null;
        if (Read(file, node.Federation.Data.Csv.Table) is not { } own)
        {
            return [];
        }

        IEnumerable<SiteLists> rest = others.Select(other => Read(other.PathIn(null), other.Table)).OfType<SiteLists>();
        bool IsWithheld(string column) => others.Any(other => other.Table.FindShared(column) is not null);
        return new SharedValues([own, .. rest], IsWithheld).WriteSetting(own);
    }

    /// <summary>Returns the sites with the settings that follow from the comparison.</summary>
    public InitSite[] Inform()
    {
        IEnumerable<string> ListSettings(SiteFile? file)
        {
            bool getsPerson = Person is not null && (file is null || DataRequest.Names(file.Columns, Person));
            IEnumerable<string> lists = file is { Options.SharedValues.Count: 0 } ? _shared.WriteSetting(file.Lists) : [];
            return getsPerson ? lists.Prepend(SubjectDraft.Write(Person!)) : lists;
        }

        return [.. _sites.Zip(_files, (site, file) => site with { Settings = [.. site.Settings, .. ListSettings(file)] })];
    }

    /// <summary>Adds the question for the person, if several columns could be it.</summary>
    public InitQuestions Ask(InitQuestions questions)
    {
        if (_subjects.Length > 1)
        {
            questions.AskForPerson(_subjects);
        }

        return questions;
    }

    private static Table? Open(string file, TableOptions options)
    {
        try
        {
            TableOptions alone = options with { FindPublic = PublicColumn.FindNone, SharedValues = TableOptions.NoValues };
            return Table.Open(file, alone);
        }
        catch (MalformedInputException)
        {
            // The check of the site's table reports the fault. Here the file is only no evidence.
            return null;
        }
    }

    private SiteFile? Read(string path, NodeOptions node, bool draftsPerson)
    {
        (TableOptions own, DataRequest request) = (node.Federation.Data.Csv.Table, _run.Data.Request);
        (string? label, bool isRegression) = (request.Label ?? own.Label, request.Regression ?? own.IsRegression);
        if (Open(path, own with { Label = label, IsRegression = isRegression }) is not { } table)
        {
            return null;
        }

        IEnumerable<string> derived = new[] { request, node.Federation.Data.Request }.SelectMany(each => each.Derive?.Keys ?? []);
        string[] factors = _run is StudyOptions study ? [.. Needs!.Categorical, .. study.Plan.References?.Keys ?? []] : [];
        return new(own, [.. table.Layout.Names, .. derived], new(table, node.Rules, factors),
            draftsPerson && own.Group is null ? RowSubjects.List(table) : []);
    }

    /// <summary>A site may lack a column, but a name that no file has is a mistake.</summary>
    private void RequireAllowedExist()
    {
        string[] columns = [.. Files.SelectMany(file => file.Columns).Distinct()];
        if (_files is not [{ } first, ..] || _files.Contains(null))
        {
            return;
        }

        IgnoredColumns.RequireNone(IgnoredColumns.ListUnknown(first.Options, columns));
        if (SchemaFit.ListUnknownAllowed(first.Options, columns).FirstOrDefault() is { } unknown)
        {
            throw new UsageException($"{unknown}.");
        }
    }

    private IEnumerable<string> ListNamed()
    {
        DataRequest request = _run.Data.RequestForSites;
        IEnumerable<Expression> inputs = DerivedColumn.Parse(request.Derive).SelectMany(column => column.Expression.Columns);
        return
        [
            .. request.Columns, .. Needs?.Columns ?? [], .. Needs?.OptionalColumns ?? [], .. inputs.Select(input => input.Text),
            .. request.Where is { } where ? RowFilter.Parse(where).Columns : [],
            .. JoinedName.ListColumns(request.TimeColumn), .. JoinedName.ListColumns(_run.Model.Auto.Series),
            .. _run.Data.Schema?.Columns.Select(column => column.Name) ?? [],
        ];
    }

    private sealed record SiteFile(TableOptions Options, string[] Columns, SiteLists Lists, RowSubjects.Candidate[] Subjects);
}
