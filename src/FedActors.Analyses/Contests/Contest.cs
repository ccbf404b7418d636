namespace FedActors.Analyses.Contests;

/// <summary>
/// Plans the features, lets linear models and boosted trees compete on the same validation rows, and trains the winner on all
/// training rows. It reads no test row's label for any choice.
/// </summary>
/// <param name="describe">Builds the result from the final state.</param>
internal sealed class Contest(ContestProblem problem, Func<ContestState, AnalysisResult> describe)
    : IComputation<ContestState, ContestQuery>, IReportsProgress<ContestState>, IImmutableMessages
{
    // In the order of ContestStage.
    private readonly IContestStage[] _stages =
    [
        new SurveyStage(problem),
        new CensusStage(problem),
        new EdgeStage(problem),
        new ProductStage(problem),
        new LinearStage(problem, isRefit: false),
        new LinearStage(problem, isRefit: true),
        new TreeStage(problem, isRefit: false),
        new ComparisonStage(problem),
        new TreeStage(problem, isRefit: true),
    ];

    public ContestState Start() => new(ContestStage.Survey, Step: 0);

    public ContestQuery? Ask(ContestState state) => state.Stage == ContestStage.Done ? null : Find(state.Stage).Ask(state);

    public string? Progress(ContestState state) => state.Stage == ContestStage.Done ? null : Find(state.Stage).Describe(state);

    public SumLayout Layout(ContestQuery query) => Find(query.Stage).Layout(query);

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum) => Find(query.Stage).Answer(query, data, sum);

    public ContestState Update(ContestState state, SumReader total)
    {
        ContestState next = Find(state.Stage).Update(state, total);
        for (ContestStage begun = state.Stage; next.Stage != begun && next.Stage != ContestStage.Done;)
        {
            begun = next.Stage;
            next = Find(begun).Begin(next);
        }

        return next with { Step = state.Step + 1 };
    }

    public AnalysisResult Finish(ContestState state) => describe(state);

    private IContestStage Find(ContestStage stage) =>
        _stages.ElementAtOrDefault((int)stage) ?? throw new DisclosureException("the query names no step of the contest");
}
