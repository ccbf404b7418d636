using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.SavedModels.AutoModels;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Holds the contest that a site could have held without the federation, and compares the two winners. It serves the models that
/// read the past of a series, for which a site builds no combined model.
/// </summary>
internal static class ContestAlone
{
    // Rows times features times outputs.
    private const double WorkMax = 5e6;

    /// <param name="data">The site's whole table.</param>
    public static DeferredComparison Compare(ContestProblem problem, ISiteData data, ContestRows rows, HeldOut federated) =>
        (share, cancellation) =>
        {
            int[] held = rows.Divide(ContestRows.NoFold).HeldOut, groups = FoldScheme.GroupsOf(data);
            int[] test = Array.ConvertAll(held, row => rows.Sources[row]);
            Predicted PredictAlone()
            {
                if ((double)data.Rows * Math.Max(1, rows.Basis.Plan.Features.Count) * problem.Raw.Outputs > share * WorkMax)
                {
                    throw new AnalysisException("the table is too large for the bound on work");
                }

                ISiteData own =
                    new UncheckedRows(data, staysAtSite: true).Subset([.. Enumerable.Range(0, data.Rows).Except(test)]);
                (FeaturePlan plan, PlannedModel model) = Train(problem, own, cancellation);
                SeriesHistory? history =
                    plan.Series is { } series ? new(plan, new SeriesTable(plan, data), new StepRange(1, series.Horizon)) : null;
                PlannedRows features = PlannedRows.Compute(plan, data, history).Subset(test);
                return new(new PlannedScorer(plan, model).Predict(features), federated.Outcomes);
            }

            return TestComparison.Of(
                federated.Target, rows.SelectOutcomes(rows.Training), federated.Outcomes,
                Array.ConvertAll(test, row => groups[row]),
                _ => (new Predicted(federated.Values, federated.Outcomes), PredictAlone()));
        };

    private static (FeaturePlan Plan, PlannedModel Model) Train(
        ContestProblem run, ISiteData rows, CancellationToken cancellation)
    {
        Study study = run.Study with
        {
            CellMin = 1, RowsPerPerson = 0, AuthorsFit = null, IsMasked = false, Pages = null, Observe = null, Core = null,
        };
        var problem = new ContestProblem(run.Options with { TestShare = 0, FoldsMax = 1 }, study);
        ContestState.Decided last = LocalContest.Run(problem, rows, cancellation).End;
        return (problem.PlanOf(last.Setup), problem.Load(last.Model, ContestJson.Default.PlannedModel));
    }
}
