namespace FedActors.Cli.Local;

/// <summary>
/// Merges the sites' descriptions as the seed node will. A network's shape depends on the classes and categories of all sites.
/// </summary>
internal static class InitSchema
{
    /// <summary>Returns the schema of images, or of tables for which a network must be initialised; otherwise null.</summary>
    /// <exception cref="MalformedInputException">The sites' data are incompatible with each other or with the model.</exception>
    public static Schema? Of(InitPlan plan)
    {
        FederationOptions run = plan.Run;
        bool needsShape = plan.UsesSiteData && run.Model is { IsKnownToSites: true, From: null }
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
            Schema schema = SchemaOrder.Arrange(Merge(plan), run);
            ModelFit.Require(run, schema);
            if (run.Model.IsBuiltInNetwork)
            {
                // Fails if the images are too small for the layers.
                FederatedTaskFactory.CreateForSeed(run with { Data = run.Data with { AgreedSchema = schema } });
            }

            return schema;
        }
        catch (AgreementException error)
        {
            throw new MalformedInputException($"run {run.Name}", $"{error.Message} With init, use --set 'SETTING=VALUE'.");
        }
    }

    /// <exception cref="AgreementException">The sites' data are incompatible.</exception>
    public static Schema Merge(InitPlan plan)
    {
        Func<InitPlan, InitSite, SiteTable> describe = plan.HasImages ? InitImages.Describe : InitTables.Describe;
        (string, SiteTable)[] sites = [.. plan.Sites.Select(site => (site.Name, describe(plan, site)))];
        return new SchemaMerge(sites, plan.Run.Data.Schema).Run().Schema;
    }
}
