using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Methods;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.SavedModels.TreeModels;
using FedActors.Analyses.Studies;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Tabular;
using FedActors.Data.Sources;
using FedActors.Runs.Tabular;
using FedActors.Sites.Terms;

namespace FedActors.Bench.Quality;

/// <summary>Finds the rows that a run holds out for testing, so that its reference gets exactly the other rows.</summary>
internal static class TestRows
{
    // Lines count from 1, and the first is the header.
    private const int FirstLine = 2;

    public static long[] OfNetwork(string runFile)
    {
        FederationOptions options = TabularSettings.Reader.ReadAlone(ConfigurationLoader.Load(runFile, []));
        using SiteRows rows = SiteRows.OpenLocal(options.Data, null);
        bool[] isTest = rows.AreTestRows(rows.Table.Lines, rows.Data.Csv.TestShare, options.Seed);
        return [.. rows.Table.Lines.Where((_, row) => isTest[row]).Select(line => line - FirstLine)];
    }

    public static long[] OfTrees(string runFile, bool isRegression)
    {
        StudyOptions options = StudyRun.ReadLocal(ConfigurationLoader.Load(runFile, []));
        AnalysisNeeds needs = StudyNeeds.Of(options.Plan, options.Methods);
        LocalTables tables = LocalTables.Read(options, needs, count: null, directory: null);
        IReadOnlyList<StudyMember> members = StudyMember.FromTables(options, RunDescription.Of(options), tables);
        Study study = new StudyRehearsal(options, needs, members).Study;
        return [.. tables.Sites.SelectMany(site =>
        {
            var trees = new TreeOptions(study.Label!, isRegression) { TestShare = site.Table.TestShare };
            return TrainingRows.Of(new TreeProblem(trees, study), new CodedRows(site.Table, study, new StudySite(site.Site)).Data)
                .HeldOut.Select(row => site.Table.Lines[row] - FirstLine);
        })];
    }
}
