using FedActors.Analyses.Privacy;

namespace FedActors.Configuration.Tabular;

/// <summary>Chooses between the private and the exact form of a study.</summary>
internal static class PrivateRuns
{
    /// <summary>Returns null if the run has no <c>person-privacy</c>.</summary>
    /// <exception cref="AnalysisException">The run cannot be computed under the guarantee.</exception>
    public static PrivateStudy? PrivateStudy(this FederationOptions options) =>
        options is not StudyOptions { Plan: { Privacy: not null } plan } ? null
        : new(plan, options.Data.IsTable ? options.Data.Request : options.Data.RequestForSites, options.Methods);

    /// <summary>Reads a site's table or images. Nothing of the run reaches the reader, so no run can make it fail.</summary>
    /// <exception cref="DataRequestException">The site lacks a column, or has another kind of data.</exception>
    public static PrivateTable ReadSite(this PrivateStudy study, DataOptions data)
    {
        if (study.Pictures is not null && data is { Source: DataSource.Pictures, Pictures.Directory: { } directory })
        {
            return PrivateImages.Read(directory, data.Pictures, study);
        }

        if (study.Pictures is not null || !data.IsTable)
        {
            string problem = $"the run needs {(study.Pictures is null ? "a table" : "an image folder")} at each site.";
            throw new DataRequestException("data.source", problem, problem) { Problem = DataProblem.NoColumn };
        }

        using SiteRows rows = SiteRows.OpenForStudy(PrivateTable.Source(data), DataRequest.None, []);
        return PrivateTable.Read(rows.Table, study).NoteOrigin(rows.Table);
    }

    /// <summary>Returns the statement of what a site with these rules and data can rely on.</summary>
    public static string StateGuarantee(
        this PrivateStudy study, IReadOnlyList<string> sites, bool isMasked, DataSetRules rules, DataOptions data)
    {
        StudyGuarantee guarantee = study.For(sites, isMasked, rules.ChooseColluders(study.Plan)).Privacy!;
        return (guarantee with { HasGroups = data.Csv.Table.Group is not null }).Describe(sites.Count);
    }

    public static IStudySource QueriesFor(this StudyOptions options, Study study, byte[]? checkpoint = null)
    {
        if (options.PrivateStudy() is not { } run)
        {
            return options.SourceFor(study, checkpoint);
        }

        if (run is { Plan.HoldsOut: true, Pictures: null } && study.Recipe != PrivateRecipe.First)
        {
            var split = RunSplit.ForPeople(options, study.Privacy!.HasGroups);
            study = study.AddFindings(split.FindSeenRows()) with { Split = split.Recorded };
        }

        if (options is ScoringOptions scoring)
        {
            study = study with { Pages = new PageStore() };
            study.Pages.Put(EarlierModels.JsonOf(scoring.Scored, isScored: true));
        }

        return new PrivateSource(run, study);
    }
}
