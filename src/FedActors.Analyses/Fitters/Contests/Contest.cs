using FedActors.Analyses.Fitters.Contests.States;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Plans the features, lets linear models and boosted trees compete on the same validation rows, and trains the winner on all
/// training rows. It reads no test row's label for any choice.
/// </summary>
/// <param name="describe">Builds the result from the final state.</param>
internal sealed class Contest(ContestProblem problem, Func<Decided, AnalysisResult> describe)
    : IComputation<ContestState, ContestQuery>, IReportsProgress<ContestState>, IImmutableMessages
{
    private readonly Dictionary<ContestStage, IContestStage> _stages = new()
    {
        [ContestStage.LabelRange] = new LabelRangeStage(problem),
        [ContestStage.Survey] = new SurveyStage(problem),
        [ContestStage.Census] = new CensusStage(problem),
        [ContestStage.Edges] = new EdgeStage(problem),
        [ContestStage.Products] = new ProductStage(problem),
        [ContestStage.Penalties] = new LinearStage(problem),
        [ContestStage.LinearRefit] = new LinearStage(problem),
        [ContestStage.TreeRace] = new TreeStage(problem),
        [ContestStage.Comparison] = new ComparisonStage(problem),
        [ContestStage.TreeRefit] = new TreeStage(problem),
        [ContestStage.Admission] = new AdmissionStage(problem),
        [ContestStage.Handover] = new HandoverStage(problem),
        [ContestStage.Season] = new SeasonStage(problem),
        [ContestStage.Challenge] = new ChallengeStage(problem),
    };

    private readonly Reopening _reopening = new(problem);

    public ContestState Start() => LabelRangeStage.Begin(problem);

    public ContestQuery? Ask(ContestState state) => state is Decided ? null : Find(state).Ask(state);

    public string? Progress(ContestState state) => state is Decided ? null : Find(state).Describe(state);

    public SumLayout Layout(ContestQuery query) => Find(query.Stage).Layout(query);

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum) => Find(query.Stage).Answer(query, data, sum);

    public ContestState Update(ContestState state, SumReader total) =>
        _reopening.Follow(state, Find(state).Update(state, total)) with { Step = state.Step + 1 };

    /// <inheritdoc cref="IFollowsAttendance{TState}.Regroup"/>
    public ContestState? Regroup(ContestState state, CohortChange change)
    {
        if (PrefersRestart(state, change))
        {
            return null;
        }

        ContestState? next = state is WithSetup now ? _reopening.Regroup(now, change) : Find(state.Stage).Regroup(state, change);
        return next is null ? null : next with { Step = state.Step };
    }

    public AnalysisResult Finish(ContestState state) => describe((Decided)state);

    private IContestStage Find(ContestState state) => Find(state switch
    {
        WithSetup now when AdmissionStage.IsDue(problem, now) => ContestStage.Admission,
        FittingLinear now when HandoverStage.IsDue(problem, now) => ContestStage.Handover,
        _ => state.Stage,
    });

    /// <summary>
    /// A newcomer should shape the plan while that loses nothing. Only a new census can add folds or a class that was scarce.
    /// </summary>
    private bool PrefersRestart(ContestState state, CohortChange change)
    {
        bool hasLearnt = state is WithSetup and not FittingLinear { Cohort.Present: [] };
        if (change.EarlierColumns is not null && !hasLearnt)
        {
            return true;
        }

        bool needsCensus = state is WithSetup { Setup.Folds: [] } || problem.Study.ScarceClasses is not null;
        return change is { Newcomers: not [], Absent: [] } && problem.MayRestart && (!hasLearnt || needsCensus);
    }

    private IContestStage Find(ContestStage stage) =>
        _stages.GetValueOrDefault(stage) ?? throw new DisclosureException("the query names no step of the contest");
}
