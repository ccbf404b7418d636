using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Trees;

/// <param name="Scores">The state of test scoring; null until the last tree is grown, or if no site scores test rows.</param>
internal sealed record TreeTrainingState(BoostState Boost, HeldOutState? Scores)
{
    /// <summary>Null if the sites are fixed, and in a state that an earlier release has begun.</summary>
    public FittedSites? Fit { get; init; }
}

/// <param name="Model">The final model without node statistics; set together with <paramref name="Scores"/>.</param>
internal sealed record TreeTrainingQuery(BoostQuery? Boost, JsonElement? Model, HeldOutQuery? Scores);

[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(BoostState))]
[JsonSerializable(typeof(BoostQuery))]
[JsonSerializable(typeof(TreeTrainingState))]
[JsonSerializable(typeof(TreeTrainingQuery))]
internal sealed partial class TreeTrainingJson : JsonSerializerContext;

/// <summary>Grows the trees, and then scores the final model on the sites' test rows.</summary>
internal sealed class TreeTraining(TreeProblem problem)
    : IComputation<TreeTrainingState, TreeTrainingQuery>, IReportsProgress<TreeTrainingState>, IFinishesEarly<TreeTrainingState>,
        IFollowsAttendance<TreeTrainingState>, IImmutableMessages
{
    private readonly BoostComputation _boost = new(problem, outcome => TreeResult.Of(problem, outcome, test: null));
    private readonly PredictionTarget _target = TrainedFolds.TargetOf(problem.Classes);
    private JsonElement? _forSites;

    /// <inheritdoc cref="TreesMethod.CompareAlone"/>
    public Func<TreeProblem, ISiteData, HeldOut, DeferredComparison>? CompareAlone { get; init; }

    public TreeTrainingState Start() =>
        new(_boost.Start(), null) { Fit = problem.Study.Cohort is null ? null : FittedSites.None };

    public TreeTrainingQuery? Ask(TreeTrainingState state) =>
        state.Scores is not { } scores ? _boost.Ask(state.Boost) is { } growth ? new(growth, null, null) : null
        : Scorer().Ask(scores) is { } query
            ? new(null, _forSites ??= TreePredictions.ForSites(_boost.Outcome(state.Boost).Model), query)
        : null;

    public string? Progress(TreeTrainingState state) =>
        state.Scores is null ? _boost.Progress(state.Boost) : "scoring the test rows";

    public SumLayout Layout(TreeTrainingQuery query) =>
        query.Boost is { } growth ? _boost.Layout(growth) : Scorer().Layout(query.Scores!);

    public void Answer(TreeTrainingQuery query, ISiteData data, SumWriter sum)
    {
        if (query.Boost is { } growth)
        {
            _boost.Answer(growth, data, sum);
            return;
        }

        Scorer(query.Model).Answer(query.Scores!, data, sum);

        // The model that a site gets after a refit has no test rows left.
        if (problem.Study.RefitsLatest && CompareAlone is { } compare)
        {
            data.Defer?.Invoke(compare(problem, data, PredictTestRows(query.Model!.Value, data)));
        }
    }

    public TreeTrainingState Update(TreeTrainingState state, SumReader total)
    {
        if (state.Scores is { } scores)
        {
            return state with { Scores = Scorer().Update(scores, total) };
        }

        BoostState next = _boost.Update(state.Boost, total);
        Report(state.Boost, next);
        long? rows = next.Training?.Cohort is { IsCounted: true } counted ? counted.Rows : null;
        return Enter(next) with { Fit = state.Boost.Training is null ? state.Fit : state.Fit?.Add(problem.Study.Cohort!, rows) };
    }

    public TreeTrainingState? Regroup(TreeTrainingState state, CohortChange change) =>
        _boost.Regroup(state.Boost, change) is { } next ? Enter(next) with { Fit = state.Fit } : null;

    public bool IsScoring(TreeTrainingState state) => state.Scores is not null;

    public AnalysisResult Finish(TreeTrainingState state)
    {
        ModelSummary summary =
            state.Scores is { } scores ? Scorer().Summarise(scores, problem.Label.Levels) : ModelSummaries.NoTestRows;
        ValidationResult? test = Scorer().DetailTest(state.Scores);
        BoostOutcome outcome = _boost.Outcome(state.Boost);

        // A curve of the test rows omits the small sites, so it differs from the final scores by their rows.
        if (Threshold.IsFew(summary.Rows - outcome.Labels.TestRows, problem.Study.RowsMin))
        {
            (summary, test) = (ModelSummary.None("the smallest sites have too few test rows. Raise data.test-share"), null);
        }

        AnalysisResult result = Describe(state, outcome, test, partial: null);
        summary = summary with { IsOptimistic = problem.Options.BestBy is not null };
        return result with { Training = result.Training! with { Summary = summary } };
    }

    public AnalysisResult? FinishEarly(TreeTrainingState state) =>
        state.Boost.Training is not null && _boost.Outcome(state.Boost) is { Trained: > 0 } outcome
            ? Describe(state, outcome, test: null, new PartialTrees(outcome.Trained, _boost.CountOf(state.Boost))) : null;

    private AnalysisResult Describe(TreeTrainingState state, BoostOutcome outcome, ValidationResult? test, PartialTrees? partial)
    {
        AnalysisResult result = TreeResult.Of(problem, outcome, test, partial);
        return state.Fit?.AddTo(result, problem.Study.Sites) ?? result;
    }

    private TreeTrainingState Enter(BoostState boost)
    {
        bool scoresNext =
            boost is { Training: { } training } && problem.Options.TestShare > 0 && SeedBooster.IsFinished(training);
        return new(boost, scoresNext ? Scorer().Start() : null);
    }

    /// <summary>Reports an iteration once its test metrics are known, which is one round after its last split.</summary>
    private void Report(BoostState last, BoostState next)
    {
        if (problem.Study.Observe is not { } observe || last.Training is not { } before || next.Training is not { } after)
        {
            return;
        }

        if (next.Choice is { Trials: > 0 })
        {
            if (next.Scored > last.Scored && _boost.ValidationLosses(next) is { Length: > 1 } losses)
            {
                observe(new(losses.Length - 1, problem.Options.Count, new Dictionary<string, double>())
                {
                    ValidationLosses = losses,
                });
            }
        }
        else if (after.History != before.History && before.Iteration > 0)
        {
            observe(new IterationReport(before.Iteration, _boost.CountOf(next), _boost.NewestMetrics(next)));
        }
        else if (after.History is null && after.Iteration > before.Iteration)
        {
            observe(new IterationReport(after.Iteration, _boost.CountOf(next), new Dictionary<string, double>()));
        }
    }

    /// <param name="model">The model to score at a site; null at the seed node.</param>
    private HeldOutScoring Scorer(JsonElement? model = null) =>
        new(_target, problem.Study, data => PredictTestRows(model!.Value, data)) { PoolsSmallSites = true };

    private HeldOut PredictTestRows(JsonElement model, ISiteData data) =>
        data.Cached((this, Sha256Digest.Of(JsonMarshal.GetRawUtf8Value(model))), () =>
        {
            int[] test = TrainingRows.Of(problem, data).HeldOut;
            return HeldOut.Of(_target, [TreePredictions.Of(TreeModel.Read(model), data, test)]).From(data, test);
        });
}
