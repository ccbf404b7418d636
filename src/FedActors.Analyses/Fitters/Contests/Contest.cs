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
    };

    public ContestState Start() => LabelRangeStage.Begin(problem);

    public ContestQuery? Ask(ContestState state) => state is Decided ? null : Find(state.Stage).Ask(state);

    public string? Progress(ContestState state) => state is Decided ? null : Find(state.Stage).Describe(state);

    public SumLayout Layout(ContestQuery query) => Find(query.Stage).Layout(query);

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum) => Find(query.Stage).Answer(query, data, sum);

    public ContestState Update(ContestState state, SumReader total) =>
        Find(state.Stage).Update(state, total) with { Step = state.Step + 1 };

    /// <inheritdoc cref="IFollowsAttendance{TState}.Regroup"/>
    public ContestState? Regroup(ContestState state, CohortChange change) =>
        state is Decided ? state : Find(state.Stage).Regroup(state, change);

    public AnalysisResult Finish(ContestState state) => describe((Decided)state);

    private IContestStage Find(ContestStage stage) =>
        _stages.GetValueOrDefault(stage) ?? throw new DisclosureException("the query names no step of the contest");
}
