using System.Diagnostics;
using System.Text.Json;
using FedActors.Analyses.Catalogue;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Trees;
using FedActors.Analyses.Methods;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.SavedModels.TreeFiles;
using FedActors.Analyses.SavedModels.TreeModels;
using FedActors.Analyses.Studies;
using FedActors.Analyses.StudyResults;
using FedActors.Core.Identity;
using FedActors.Core.Queries;
using FedActors.Core.Rounds;
using FedActors.Data.Sources;
using FedActors.Data.Tables.Columns;
using FedActors.Federation.InProcess;
using FedActors.Learning.Tables;

namespace FedActors.Bench.Trees;

/// <summary>One training of boosted trees by the host that <c>fedactors run</c> uses, with a journal in memory.</summary>
/// <param name="Seconds">The time from the tables in memory to the model, including the search for bin edges.</param>
internal sealed record TimedTraining(TreeModelFile File, double Seconds, double ProcessorSeconds)
{
    /// <summary>Trains with depth 6, learning rate 0.1 and no test rows.</summary>
    /// <param name="edges">The bin edges of each feature, or null to search for them.</param>
    public static TimedTraining Run(TreeTable[] sites, int trees, int threads = 1, bool isMasked = true, double[][]? edges = null)
    {
        StudyPlan plan = PlanOf(sites[0], trees, edges);
        var study = new Study(sites[0].Columns, [.. sites.Select((_, site) => $"site-{site}")]) { IsMasked = isMasked, Seed = 1 };
        RunOptions run = new RunOptions { RunId = "trees", Seed = 1, RoundsMax = 1, CohortSize = 1 }
            .ForQueries(new QueryOptions([.. sites.Select((_, site) => new ClientId(site))], isMasked));
        IQueryAnswerer AnswererOf(ClientId site) => new StudyAnswerer(
            plan, MethodCatalogue.BuiltIn, TableOf(sites[site.Value]),
            new StudySite(study.Sites[site.Value]) { IsMasked = isMasked, Permissions = SitePermissions.UnmaskedHistograms });
        GC.Collect();
        (TimeSpan used, long began) = (Environment.CpuUsage.TotalTime, Stopwatch.GetTimestamp());
        QueryOutcome outcome = InProcessQueries.Run(
            run, default, new StudySource(plan, MethodCatalogue.BuiltIn, study), AnswererOf, threads, new MemoryJournal(),
            new MemoryModelStore(), observe: null, CancellationToken.None);
        byte[] result = outcome.Result ?? throw new InvalidOperationException(outcome.End.Detail);
        return new TimedTraining(
            TreeModelFile.Of(JsonSerializer.Deserialize(result, ResultJson.Default.StudyResult)!)!,
            Stopwatch.GetElapsedTime(began).TotalSeconds, (Environment.CpuUsage.TotalTime - used).TotalSeconds);
    }

    /// <summary>Returns each row's predicted number, or its probability of each class.</summary>
    public double[] Predict(TreeTable table)
    {
        float[][] margins = new BatchPredictor(File.Model.Trees, File.Model.Features).Margins(table.Data, File.Model.BaseMargins);
        double[] values = table.Classes == 0 ? Array.ConvertAll(margins[0], margin => (double)margin) : new double[table.Rows * table.Classes];
        for (int row = 0; row < table.Rows && table.Classes > 0; row++)
        {
            TestMetrics.Probabilities(margins, row, values.AsSpan(row * table.Classes, table.Classes));
        }

        return values;
    }

    private static StudyPlan PlanOf(TreeTable table, int trees, double[][]? edges)
    {
        var settings = new Dictionary<string, IReadOnlyList<string>>
        {
            ["label"] = [table.Columns[^1].Name], ["regression"] = [table.Classes == 0 ? "true" : "false"], ["count"] = [$"{trees}"],
            ["depth"] = ["6"], ["learning-rate"] = ["0.1"],
        };
        foreach ((StudyColumn column, double[] cuts) in table.Columns.Zip(edges ?? []))
        {
            settings[TreeOptions.EdgesPrefix + column.Name] = [.. cuts.Select(cut => $"{cut:R}")];
        }

        return new StudyPlan([new AnalysisSpec(TreesMethod.Name, TreesMethod.Name, settings)]);
    }

    private static StudyTable TableOf(TreeTable table) => StudyTable.Of([.. table.Columns.Zip(table.Values, (column, values) => new ValueColumn(
        new ColumnProfile(column.Name, column.Levels is null ? ColumnKind.Number : ColumnKind.Category) { Present = table.Rows, Missing = 0 },
        values, column.Levels))]);
}
