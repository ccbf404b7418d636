using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.SavedModels.AutoModels;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <param name="Scores">The state of test scoring; null until the contest has ended, or if no rows are held out.</param>
internal sealed record AutoTrainingState(ContestState Contest, HeldOutState? Scores, Appraisal? Appraisal)
{
    /// <summary>The contest, once it has ended.</summary>
    internal Decided Decided => (Decided)Contest;
}

/// <summary>A query of the contest, or one with the winner. The latter asks for test scores, or else for the appraisal.</summary>
/// <param name="Contest">With a model, it holds only the plan.</param>
internal sealed record AutoTrainingQuery(ContestQuery Contest, PlannedModel? Model, HeldOutQuery? Scores);

/// <summary>Holds the contest, and then scores only its winner on the sites' test rows.</summary>
internal sealed class AutoTraining(ContestProblem problem)
    : IComputation<AutoTrainingState, AutoTrainingQuery>, IReportsProgress<AutoTrainingState>, IFinishesEarly<AutoTrainingState>,
        IFollowsAttendance<AutoTrainingState>, IImmutableMessages
{
    private readonly Contest _contest =
        new(problem, _ => throw new InvariantBrokenException("The training describes the result."));
    private readonly PredictionTarget _target = TrainedFolds.TargetOf(problem.Raw.Classes);

    public AutoTrainingState Start() => new(_contest.Start(), null, null);

    public AutoTrainingQuery? Ask(AutoTrainingState state)
    {
        if (_contest.Ask(state.Contest) is { } asked)
        {
            return new AutoTrainingQuery(asked, null, null);
        }

        if (state.Scores is not { } scores || state.Appraisal is not null)
        {
            return null;
        }

        HeldOutQuery? next = CreateScoring().Ask(scores);
        ContestQuery plan = problem.AskWithPlan(ContestStage.Done, state.Decided.Setup) with { LabelRange = null };
        return next is null && !MayAppraise(state)
            ? null
            : new AutoTrainingQuery(plan, LoadWinner(state.Decided).ForSites(), next);
    }

    public string? Progress(AutoTrainingState state) => _contest.Progress(state.Contest) ?? "scoring the test rows";

    public SumLayout Layout(AutoTrainingQuery query) => query switch
    {
        { Model: null } => _contest.Layout(query.Contest),
        { Scores: { } scores } => CreateScoring().Layout(scores),
        _ => Appraisal.Layout(problem.BasisOf(query.Contest).Plan),
    };

    public void Answer(AutoTrainingQuery query, ISiteData data, SumWriter sum)
    {
        if (query.Model is not { } model)
        {
            _contest.Answer(query.Contest, data, sum);
            return;
        }

        ContestRows rows = problem.RowsOf(query.Contest, data);
        if (query.Scores is not { } scores)
        {
            Appraisal.Answer(rows, new PlannedScorer(rows.Basis.Plan, model), sum);
            return;
        }

        byte[] json = JsonSerializer.SerializeToUtf8Bytes(model, ContestJson.Default.PlannedModel);
        HeldOut predicted = data.Cached((rows, Sha256Digest.Of(json)), () => rows.PredictTestRows(model));
        CreateScoring(predicted).Answer(scores, data, sum);
        data.Defer?.Invoke(ContestAlone.Compare(problem, data, rows, predicted));
    }

    public AutoTrainingState Update(AutoTrainingState state, SumReader total)
    {
        if (state.Scores is not { } scores)
        {
            return Enter(_contest.Update(state.Contest, total));
        }

        return CreateScoring().Ask(scores) is null
            ? state with { Appraisal = Appraisal.Read(problem.PlanOf(state.Decided.Setup), total) }
            : state with { Scores = CreateScoring().Update(scores, total) };
    }

    public AutoTrainingState? Regroup(AutoTrainingState state, CohortChange change) =>
        change.EarlierColumns is null && _contest.Regroup(state.Contest, change) is { } next ? Enter(next) : null;

    public bool IsScoring(AutoTrainingState state) => state.Contest is Decided;

    public AnalysisResult Finish(AutoTrainingState state)
    {
        HeldOutScoring scoring = CreateScoring();
        Decided contest = state.Decided;
        return new AutoResult(problem, new(contest.Setup, contest.Ranking), LoadWinner(contest))
        {
            Summary =
                state.Scores is { } scores ? scoring.Summarise(scores, problem.Raw.Label.Levels) : ModelSummaries.NoTestRows,
            Test = scoring.DetailTest(state.Scores),
            Appraisal = state.Appraisal,
        }.Build();
    }

    /// <summary>Until the winner is complete, the best linear model is the result of a run that ends early.</summary>
    public AnalysisResult? FinishEarly(AutoTrainingState state)
    {
        if (state.Contest is Decided done)
        {
            return new AutoResult(problem, new(done.Setup, done.Ranking), LoadWinner(done)).Build();
        }

        if (state.Contest is not WithTrees { Linear: { } linear } contest)
        {
            return null;
        }

        float[] weights = PackedFloats.Unpack(problem.Pages.Get(linear.Weights));
        PlannedModel model = problem.CreateLinear(contest.Setup, contest.Link, weights);
        return new AutoResult(problem, new(contest.Setup, linear.Ranking), model).Build();
    }

    /// <summary>
    /// The appraisal covers the sites that score on their own. If other sites differ, a subtraction would expose them.
    /// </summary>
    private bool MayAppraise(AutoTrainingState state) =>
        CreateScoring().Summarise(state.Scores!, problem.Raw.Label.Levels).Rows >= state.Decided.Setup.Labels.TestRows
        && state.Decided.Setup.Labels.TestRows > 0;

    private AutoTrainingState Enter(ContestState contest) =>
        new(contest, contest is Decided && problem.Options.TestShare > 0 ? CreateScoring().Start() : null, null);

    private PlannedModel LoadWinner(Decided state) => problem.Load(state.Model, ContestJson.Default.PlannedModel);

    /// <param name="predicted">Null at the seed node.</param>
    private HeldOutScoring CreateScoring(HeldOut? predicted = null) =>
        new(_target, problem.Study, _ => predicted!) { PoolsSmallSites = true };
}
