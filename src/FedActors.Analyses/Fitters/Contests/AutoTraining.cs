using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.SavedModels.AutoModels;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <param name="Scores">The state of test scoring; null until the contest has ended, or if no rows are held out.</param>
internal sealed record AutoTrainingState(ContestState Contest, HeldOutState? Scores, Appraisal? Appraisal)
{
    /// <summary>Null if the sites are fixed, and in a state that an earlier release has begun.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ContestFits? Fits { get; init; }

    /// <summary>The contest, once it has ended.</summary>
    internal Decided Decided => (Decided)Contest;
}

/// <summary>A query of the contest, or one with the winner. The latter asks for test scores, or else for the appraisal.</summary>
/// <param name="Contest">With a model, it holds only the plan.</param>
internal sealed record AutoTrainingQuery(ContestQuery Contest, PlannedModel? Model, HeldOutQuery? Scores)
{
    /// <summary>Whether the appraisal comes with the test scores.</summary>
    public bool AlsoAppraises { get; init; }
}

/// <summary>Holds the contest, and then scores only its winner on the sites' test rows.</summary>
internal sealed class AutoTraining(ContestProblem problem)
    : IComputation<AutoTrainingState, AutoTrainingQuery>, IReportsProgress<AutoTrainingState>, IFinishesEarly<AutoTrainingState>,
        IFollowsAttendance<AutoTrainingState>, IImmutableMessages
{
    private const string AppraisalPart = "appraisal";

    private readonly Contest _contest =
        new(problem, _ => throw new InvariantBrokenException("The training describes the result."));
    private readonly ContestOutlook _outlook = new(problem);
    private readonly PredictionTarget _target = TrainedFolds.TargetOf(problem.Raw.Classes);
    private SharedModel? _shared;

    public AutoTrainingState Start() =>
        new(_contest.Start(), null, null) { Fits = problem.HasFixedSites ? null : ContestFits.None };

    public AutoTrainingQuery? Ask(AutoTrainingState state)
    {
        if (_contest.Ask(state.Contest) is { } asked)
        {
            return new AutoTrainingQuery(asked, null, null);
        }

        if (state.Scores is not { } scores)
        {
            return null;
        }

        HeldOutQuery? next = CreateScoring().Ask(scores);
        ContestQuery plan = problem.AskWithPlan(ContestStage.Done, state.Decided.Setup) with { LabelRange = null };
        bool appraises = IsAppraisalDue(state);
        return next is null && !appraises
            ? null
            : new(plan, ShareWinner(state.Decided), next) { AlsoAppraises = appraises && next is not null };
    }

    public string Progress(AutoTrainingState state) => DescribeStage(state.Contest);

    public SumLayout Layout(AutoTrainingQuery query) => query switch
    {
        { Model: null } => _contest.Layout(query.Contest),
        { Scores: { } scores, AlsoAppraises: true } =>
            CreateScoring().Layout(scores).Part(AppraisalPart, Appraisal.Layout(problem.BasisOf(query.Contest).Plan)),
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
        if (query.AlsoAppraises && predicted.IsUsable)
        {
            Appraisal.Answer(rows, new PlannedScorer(rows.Basis.Plan, model), sum.Part(AppraisalPart));
        }

        // The model that a site gets after a refit has no test rows left.
        if (rows.Basis.Plan.ReadsPast || problem.Study.RefitsLatest)
        {
            data.Defer?.Invoke(ContestAlone.Compare(problem, data, rows, predicted));
        }
    }

    public AutoTrainingState Update(AutoTrainingState state, SumReader total)
    {
        if (state.Scores is not { } scores)
        {
            ContestState next = _contest.Update(state.Contest, total);
            problem.Study.Foresee?.Invoke(_outlook.Find(next, DescribeStage(next)) with { AnswerBytes = total.Bytes });
            return Enter(next) with { Fits = state.Fits?.Add(problem, state.Contest, next) };
        }

        HeldOutScoring scoring = CreateScoring();
        bool hasScores = scoring.Ask(scores) is not null;
        SumReader appraised = hasScores ? total.Part(AppraisalPart) : total;
        return state with
        {
            Scores = hasScores ? scoring.Update(scores, total) : scores,
            Appraisal = IsAppraisalDue(state) ? Appraisal.Read(problem.PlanOf(state.Decided.Setup), appraised) : state.Appraisal,
        };
    }

    public AutoTrainingState? Regroup(AutoTrainingState state, CohortChange change) =>
        _contest.Regroup(state.Contest, change) is { } next ? Enter(next) with { Fits = state.Fits } : null;

    public bool IsScoring(AutoTrainingState state) => state.Contest is Decided;

    public AnalysisResult Finish(AutoTrainingState state)
    {
        HeldOutScoring scoring = CreateScoring();
        Decided contest = state.Decided;
        ModelSummary summary =
            state.Scores is { } scores ? scoring.Summarise(scores, problem.Raw.Label.Levels) : ModelSummaries.NoTestRows;
        return new AutoResult(problem, new(contest.Setup, contest.Ranking), LoadWinner(contest))
        {
            Fits = state.Fits,
            Summary = summary,
            Test = scoring.DetailTest(state.Scores),
            Appraisal = summary.Rows >= state.Appraisal?.Rows ? state.Appraisal : null,
        }.Build();
    }

    public AnalysisResult? FinishEarly(AutoTrainingState state) => new BestSoFar(problem).Find(state.Contest) is { } best
        ? new AutoResult(problem, new(best.Setup, best.Ranking), LoadWinner(best))
        {
            IsDecided = IsScoring(state), Fits = state.Fits,
        }.Build()
        : null;

    /// <summary>
    /// The appraisal covers the sites that score on their own. If other sites differ, a subtraction would expose them. With fixed
    /// sites it follows the scores. Otherwise it shares the round after those sites have been counted.
    /// </summary>
    private bool IsAppraisalDue(AutoTrainingState state)
    {
        (HeldOutScoring scoring, HeldOutState scores) = (CreateScoring(), state.Scores!);
        if (state.Appraisal is not null || scores.Sites is null)
        {
            return false;
        }

        if (!problem.HasFixedSites)
        {
            return scores.HasSmallSites != true && scoring.HasScores(scores);
        }

        long rows = state.Decided.Setup.Labels.TestRows;
        return scoring.Ask(scores) is null && rows > 0 && scoring.Summarise(scores, problem.Raw.Label.Levels).Rows >= rows;
    }

    private string DescribeStage(ContestState state) => _contest.Progress(state) ?? "scoring the test rows";

    private AutoTrainingState Enter(ContestState contest) =>
        new(contest, contest is Decided && problem.Options.TestShare > 0 ? CreateScoring().Start() : null, null);

    private PlannedModel LoadWinner(Decided state) => problem.Load(state.Model, ContestJson.Default.PlannedModel);

    /// <summary>Every round of the scoring sends the same model.</summary>
    private PlannedModel ShareWinner(Decided state) => _shared is { } known && known.Key == state.Model
        ? known.Model
        : (_shared = new(state.Model, LoadWinner(state).ForSites())).Model;

    /// <param name="predicted">Null at the seed node.</param>
    private HeldOutScoring CreateScoring(HeldOut? predicted = null) =>
        new(_target, problem.Study, _ => predicted!) { PoolsSmallSites = true };

    private sealed record SharedModel(string Key, PlannedModel Model);
}
