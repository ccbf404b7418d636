using FedActors.Analyses.Privacy;
using FedActors.Analyses.SiteModels;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Runs.Tabular;

/// <summary>One site of a study in this process, after its review.</summary>
/// <param name="Rows">The number of rows, which determines how long an answer takes in virtual time.</param>
internal sealed record StudyMember(string Name, SiteRun Part, long Rows)
{
    public bool Accepts => Part.Refusal is null;

    /// <summary>The description that the site sends. A site that declines has none.</summary>
    public SiteTable Table => field ??= TableRelease.Describe(Part)!;

    /// <summary>The rows as they were read, before a guard has left any out; null in a private study.</summary>
    public StudyTable? Read { get; } = Part.Data?.Study?.Table;

    /// <summary>The threshold for a model of a site that belongs to the run's author; 1 for any other site.</summary>
    public int AuthorsCellMin { get; private init; } = 1;

    /// <summary>How the site's data were read, for the user.</summary>
    public IReadOnlyList<string> Notes { get; private init; } = [];

    public RowWarnings Warnings { get; private init; } = RowWarnings.None;

    /// <summary>Returns the site's rows for its own model; null if it has no table.</summary>
    public Func<OwnRows>? ListRows { get; private init; }

    public ILogger Log { get; private init; } = NullLogger.Instance;

    public ISecretRandomness Noise { get; private init; } = SystemRandomness.Instance;

    /// <summary>Returns the sites of the tables that a run file names.</summary>
    public static StudyMember[] FromTables(StudyOptions run, RunDescription description, LocalTables tables)
    {
        // The file's own data.csv.ignored has been applied as it was read.
        description = description with { Data = description.Data with { Ignored = run.Data.Request.Ignored } };
        PrivateStudy? study = run.PrivateStudy();
        StudyMember Open(string name, StudyTable table, int number)
        {
            var site = OpenSite.ForAuthor(name, run);
            SiteRun part = study is null
                ? site.JoinStudy(description, table)
                : site.JoinPrivateStudy(description, study, tables.People![number]);
            return new(name, part, table.Rows) { ListRows = () => tables.Rows[number], AuthorsCellMin = run.Data.CellMin };
        }

        return [.. tables.Sites.Select((each, number) => Open(each.Site, each.Table, number))];
    }

    /// <summary>Returns the site of a C# program.</summary>
    /// <exception cref="MalformedInputException">Its data are missing or damaged, or do not match the analyses.</exception>
    public static StudyMember FromProgram(
        StudyOptions run, AnalysisNeeds needs, RunDescription description, RehearsedSite site)
    {
        var open = new OpenSite(site.Name, site.Own with { Methods = run.Methods }, site.Rules);
        if (run.PrivateStudy() is { } study)
        {
            return FromPrivateProgram(study, description, site, open) with { Noise = site.Noise ?? SystemRandomness.Instance };
        }

        using SiteRows rows = StudyReview.OpenRows(run.Plan, needs, site.Own.Data, description.Data, cache: null).Retain();
        IgnoredColumns.RequireNone(rows.Warnings.UnknownIgnored);
        StudyTable table = StudyTable.Read(rows, run.Plan, needs, permissions: site.Rules.Permissions);
        return new(site.Name, open.JoinStudy(description, table), table.Rows)
        {
            Notes = [.. LocalTables.Describe(rows)], Warnings = rows.Warnings, AuthorsCellMin = site.Rules.CellMin,
            ListRows = () => OwnRows.FromStudy(site.Name, rows, table),
        };
    }

    /// <summary>Returns the site of a kit, which may decline.</summary>
    public static StudyMember FromKit(
        StudyOptions run, AnalysisNeeds needs, RunDescription description, RehearsedSite site, SiteKits kits)
    {
        SiteRun part = kits.Review(site.Name, site.Kit!, description);
        var member = new StudyMember(site.Name, part, Rows: 0)
        {
            Log = kits.OpenLog(site.Name), Noise = site.Noise ?? SystemRandomness.Instance,
        };
        if (part is not { Refusal: null, Data: { } data })
        {
            return member;
        }

        // Like a node, the site reads its table again for its own model.
        if (data.Private is { Table: var people })
        {
            PrivateStudy study = run.PrivateStudy()!;
            OwnRows ListPeople() => OwnRows.FromPrivateStudy(site.Name, OpenForPeople(site), people, study);
            return member with
            {
                Rows = people.People.Count, Notes = [$"not private: {people.Note}"],
                ListRows = study.Pictures is null ? ListPeople : null,
            };
        }

        StudyTable table = data.Study!.Table;
        SiteRows Open() =>
            StudyReview.OpenRows(run.Plan, needs, site.Own.Data, description.Data, cache: null, data.Study.Stride).Retain();
        return member with
        {
            Rows = table.Rows, ListRows = () => OwnRows.FromStudy(site.Name, Open(), table), Warnings = data.Warnings,
            Notes = [$"{site.Name}: {Figures.Count(table.AllRows, "row")}", .. data.StudyNotes.Select(note => $"  {note}")],
        };
    }

    private static StudyMember FromPrivateProgram(
        PrivateStudy study, RunDescription description, RehearsedSite site, OpenSite open)
    {
        using SiteRows? rows = study.Pictures is null ? OpenForPeople(site) : null;
        PrivateTable people = rows is null ? study.ReadSite(site.Own.Data) : PrivateTable.Read(rows.Table, study);
        IgnoredColumns.RequireNone(people.UnknownIgnored);
        return new(site.Name, open.JoinPrivateStudy(description, study, people), rows?.Table.Lines.Length ?? people.People.Count)
        {
            Notes = [$"not private: {people.Note}"],
            ListRows = rows is null ? null : () => OwnRows.FromPrivateStudy(site.Name, rows, people, study),
        };
    }

    private static SiteRows OpenForPeople(RehearsedSite site) =>
        SiteRows.OpenForStudy(PrivateTable.Source(site.Own.Data), DataRequest.None, []).Retain();
}
