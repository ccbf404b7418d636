using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Admission;

/// <summary>
/// Creates the part of a site whose rows belong to the run's own author: a site of a C# program, or a table of a run file. Such
/// a site has no review, ledger or file, and never declines. From then on, it runs the same code as a node.
/// </summary>
/// <param name="own">The site's data settings.</param>
internal sealed class OpenSite(string name, FederationOptions own, DataSetRules rules)
{
    private const SitePermissions AllPermissions = (SitePermissions)~0;

    /// <summary>Only a threshold that the author has raised withholds scores or shapes a study.</summary>
    public bool HasRaisedThreshold => rules.CellMin > DataSetRules.CellMinDefault;

    /// <summary>Returns a site for a table that a study's run file names. The file's author consents to everything.</summary>
    public static OpenSite ForAuthor(string name, StudyOptions run) => new(name, run, new DataSetRules
    {
        Permissions = AllPermissions, Colluders = run.Plan.Privacy?.Colluders ?? PersonPrivacy.ColludersDefault,
    });

    /// <exception cref="MalformedInputException">The data are missing or damaged, or do not fit the run.</exception>
    public SiteRun JoinTraining(RunDescription run)
    {
        NodeOptions options = Configure(rules.CellMin);
        var data = RunData.Open(options, run.Data, run.Schema?.Label, hasTrainer: false);
        if (data.Warnings.UnknownIgnored is [_, ..] unknown)
        {
            data.Dispose();
            IgnoredColumns.RequireNone(unknown);
        }

        return new(run.Run, run, options) { IsReady = true, Data = data };
    }

    public SiteRun JoinScoring(RunDescription run) =>
        new(run.Run, run, Configure(HasRaisedThreshold ? rules.CellMin : 1)) { IsReady = true };

    public SiteRun JoinStudy(RunDescription run, StudyTable table)
    {
        bool appliesThreshold = HasRaisedThreshold && table.People.All >= rules.CellMin;
        var entry = new AnsweredStudy(run.Run, "", [], run.Protection.IsMasked, !run.Protection.IsMasked);
        return new(run.Run, run, Configure(appliesThreshold ? rules.CellMin : 1))
        {
            IsReady = true, Data = new() { Study = new(table, entry) }, Consent = SiteConsent.Read(rules),
        };
    }

    public SiteRun JoinPrivateStudy(RunDescription run, PrivateStudy study, PrivateTable table)
    {
        var cost = new PaidRun(
            run.Run, study.Subject, study.Privacy.Epsilon, study.Privacy.Delta, run.Protection.IsMasked, false);
        int colluders = rules.ChooseColluders(study.Plan);
        var terms = new SitePrivacy(colluders, Before: null, After: null, new Dictionary<string, DateOnly>())
        {
            HasGroups = own.Data.Csv.Table.Group is not null,
        };
        SiteConsent consent = PrivateCore.ReadConsent(SiteConsent.Read(rules), PrivateCore.ReliesOnMasks(rules));
        var part = new PrivatePart(study, table, ledger: null, cost, terms) { Site = name, ComparedAs = name, Consent = consent };
        return new(run.Run, run, Configure(cellMin: 1)) { IsReady = true, Data = new() { Private = part } };
    }

    /// <summary>The site may give any figure, but it adds categories to a masked study only with its own permission.</summary>
    private NodeOptions Configure(int cellMin) => NodeSettings.Defaults with
    {
        SiteName = name, Federation = own,
        Rules = rules with
        {
            Policy = null, CellMin = cellMin, Permissions = rules.Permissions | (AllPermissions & ~SitePermissions.NewCategories),
        },
    };
}
