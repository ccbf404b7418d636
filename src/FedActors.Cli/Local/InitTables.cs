namespace FedActors.Cli.Local;

/// <summary>Reads the sites' settings and tables as their nodes would, so that <c>fedactors init</c> reports errors early.</summary>
internal static class InitTables
{
    /// <summary>Returns the number of rows that the run will use at a site, or null if the site has no table yet.</summary>
    /// <exception cref="MalformedInputException">The table is damaged, or lacks a column that the run needs.</exception>
    public static long? Check(InitPlan plan, InitSite site)
    {
        if (site.File is not { } file)
        {
            return null;
        }

        string text = $"node.seeds = [\"{LocalFederation.AddressOf(LocalFederation.DefaultPort)}\"]\n{plan.TableText(HoconText.Quoted(file))}";
        DataOptions data = NodeReader.Read(HoconText.Parse(text, "node.conf", plan.NodeSettings)).Federation.Data;
        DataRequest request = plan.Run.Data.RequestForSites;
        if (plan.Run.Study is { } study)
        {
            AnalysisNeeds needs = StudyNeeds.Of(study, plan.Run.Methods);
            using SiteRows analysed = SiteRows.OpenForStudy(data, request, needs.Columns);
            return StudyTable.Read(analysed, study, needs).AllRows;
        }

        using SiteRows rows = Open(data, request);
        TableOptions options = rows.Table.Options;
        return request.Regression is null && !options.IsRegression && DataShowCommand.IsMeasured(rows.Table.Profile.Find(options.Label!))
            ? throw new UsageException($"{file}: the label {options.Label} has a different number in many rows. Add --regression to "
                + "predict a number, or --set data.regression=false to treat each value as a class.")
            : rows.Table.Lines.Length;
    }

    private static SiteRows Open(DataOptions data, DataRequest request)
    {
        try
        {
            return SiteRows.Open(data, request);
        }
        catch (DataRequestException error) when (error.Message.Contains("data.regression = true", StringComparison.Ordinal))
        {
            throw new UsageException($"{error.Message} The option --regression does that.");
        }
    }
}
