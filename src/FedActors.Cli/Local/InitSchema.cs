namespace FedActors.Cli.Local;

/// <summary>
/// Lets the sites agree as they will before the run. A network's shape depends on the classes and categories of all sites.
/// </summary>
internal static class InitSchema
{
    /// <summary>Returns the schema of images, or of tables for which a network must be initialised; otherwise null.</summary>
    /// <exception cref="MalformedInputException">The sites' data are incompatible with each other or with the model.</exception>
    public static Schema? Of(InitPlan plan, InitTable[] tables)
    {
        FederationOptions run = plan.Run;
        bool needsShape = plan.UsesSiteData && run.Model.IsKnownToSites && plan.MakesFirstModel
            && (plan.SendsCode || !run.Model.IsOfScript);
        if (!plan.HasImages && !needsShape)
        {
            return null;
        }

        if (plan.Sites.FirstOrDefault(site => site.File is null) is { } absent)
        {
            throw new UsageException($"site {absent.Name} has no table, but your network's inputs and outputs depend on the "
                + $"tables of all sites. Write {absent.Name}=FILE.");
        }

        try
        {
            Schema schema = Agree(plan, tables);
            if (run.Model.IsBuiltInNetwork)
            {
                // Fails if the images are too small for the layers.
                SeedTask.Create(run with { Data = run.Data with { AgreedSchema = schema } });
            }

            return schema;
        }
        catch (AgreementException error)
        {
            InitQuestions.RequireNoneIn(error);
            throw new MalformedInputException($"run {run.Name}", InitDisclosure.Advise(error, tables));
        }
    }

    /// <exception cref="AgreementException">The sites' data are incompatible.</exception>
    public static Schema Agree(InitPlan plan, InitTable[] tables) => ColumnAgreement.Reach(plan.Run, plan.HasImages
        ? [.. plan.Sites.Select(site => (site.Name, InitImages.Describe(plan, site)))]
        : ListDescriptions(plan, tables)).Draft.Schema;

    /// <summary>Refuses a run that its sites could not agree on, unless a site has yet to get its file.</summary>
    public static void RequireAgreement(InitPlan plan, InitTable[] tables)
    {
        if (!plan.HasRun || tables.Length < plan.Sites.Count)
        {
            return;
        }

        try
        {
            if (plan.Run is StudyOptions run)
            {
                var agreement = new StudyAgreement(run, run.IsMaskedWith(plan.Sites.Count));
                Study study = agreement.Reach(StudyNeeds.Of(run.Plan, run.Methods),
                    [.. ListDescriptions(plan, tables).OrderBy(each => each.Site, StringComparer.Ordinal)]);
                _ = run.QueriesFor(study);
                RequireOneLeaf(run, study, tables);
                plan.Costs = InitCosts.Describe(run, study, tables);
            }
            else if (plan.Run.SitesAgreeOnColumns)
            {
                _ = Agree(plan, tables);
            }
        }
        catch (Exception error) when (error is AgreementException or AnalysisFailedException or AnalysisException)
        {
            InitQuestions.RequireNoneIn(error);
            throw new MalformedInputException($"run {plan.Run.Name}", InitDisclosure.Advise(error, tables));
        }
    }

    /// <summary>A leaf needs more rows than a few people have, which can be most of a small table.</summary>
    private static void RequireOneLeaf(StudyOptions run, Study study, InitTable[] tables)
    {
        double rows = Math.Floor(tables.Sum(table => table.Rows) * (1 - run.Data.TestShare));
        if (run.Plan.TrainsModel && study.CountsPeople && rows < study.RowsMin)
        {
            throw new MalformedInputException($"run {run.Name}", $"one person has up to {study.RowsPerPerson} rows, so a tree's "
                + $"leaf needs {study.RowsMin} rows to cover {study.CellMin} people. The sites have only about {rows} training "
                + "rows. Add people, keep fewer rows of each, or choose --model logistic or linear.");
        }
    }

    private static (string Site, SiteTable Table)[] ListDescriptions(InitPlan plan, InitTable[] tables) =>
    [
        .. from each in plan.Sites.Zip(tables)
           where plan.Run.RequiredSites is [] || plan.Run.RequiredSites.Contains(each.First.Name)
           select (each.First.Name, each.Second.Description),
    ];
}
