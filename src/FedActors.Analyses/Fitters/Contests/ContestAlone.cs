using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Holds the contest that a site could have held without the federation, and compares its winner with the federated model. It
/// serves the models that <see cref="SiteModels.JoiningReview"/> cannot score: those that read the past of a series, and refits.
/// </summary>
internal static class ContestAlone
{
    // Rows times features times outputs.
    private const double WorkMax = 5e6;

    /// <param name="data">The site's whole table.</param>
    public static DeferredComparison Compare(ContestProblem problem, ISiteData data, ContestRows rows, HeldOut federated) =>
        (share, cancellation) =>
        {
            int[] test = Array.ConvertAll(rows.Divide(ContestRows.NoFold).HeldOut, row => rows.Sources[row]);
            int width = Math.Max(1, rows.Basis.Plan.Features.Count) * problem.Raw.Outputs;
            var run = new Trial(problem.Options, problem.Study, data, test, width);
            return Compare(run, rows.SelectOutcomes(rows.Training), federated, share, cancellation);
        };

    /// <inheritdoc cref="Compare(ContestProblem, ISiteData, ContestRows, HeldOut)"/>
    public static DeferredComparison Compare(TreeProblem problem, ISiteData data, HeldOut federated)
    {
        var rows = TrainingRows.Of(problem, data);
        var options = new AutoOptions(problem.Options.Label, problem.Options.IsRegression);
        var run = new Trial(options, problem.Study, data, rows.HeldOut, problem.Features.Count * problem.Outputs);
        double[] trained = Array.ConvertAll(rows.Training, row => data[problem.Label.Name][row]);
        return (share, cancellation) => Compare(run, trained, federated, share, cancellation);
    }

    private static AnalysisResult Compare(
        Trial run, double[] trained, HeldOut federated, double share, CancellationToken cancellation)
    {
        ISiteData data = run.Data;
        Predicted PredictAlone()
        {
            if ((double)data.Rows * run.Width > share * WorkMax)
            {
                throw new AnalysisException("the table is too large for the bound on work");
            }

            (FeaturePlan plan, PlannedModel model) = Train(run, cancellation);
            SeriesHistory? history =
                plan.Series is { } series ? new(plan, new SeriesTable(plan, data), new StepRange(1, series.Horizon)) : null;
            PlannedRows features = PlannedRows.Compute(plan, data, history).Subset(run.Test);
            return new(new PlannedScorer(plan, model).Predict(features), federated.Outcomes);
        }

        int[] groups = FoldScheme.GroupsOf(data);
        return TestComparison.Of(
            federated.Target, trained, federated.Outcomes, Array.ConvertAll(run.Test, row => groups[row]),
            _ => (new Predicted(federated.Values, federated.Outcomes), PredictAlone()));
    }

    private static (FeaturePlan Plan, PlannedModel Model) Train(Trial run, CancellationToken cancellation)
    {
        ISiteData rows =
            new UncheckedRows(run.Data, staysAtSite: true).Subset([.. Enumerable.Range(0, run.Data.Rows).Except(run.Test)]);
        Study study = run.Study with
        {
            CellMin = 1, RowsPerPerson = 0, AuthorsFit = null, IsMasked = false, Pages = null, Observe = null, Core = null,
        };
        var problem = new ContestProblem(run.Options with { TestShare = 0, FoldsMax = 1 }, study);
        ContestState.Decided last = LocalContest.Run(problem, rows, cancellation).End;
        return (problem.PlanOf(last.Setup), problem.Load(last.Model, ContestJson.Default.PlannedModel));
    }

    /// <param name="Width">Features times outputs.</param>
    private sealed record Trial(AutoOptions Options, Study Study, ISiteData Data, int[] Test, int Width);
}
