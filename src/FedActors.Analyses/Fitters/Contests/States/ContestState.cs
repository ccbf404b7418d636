using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Pooling;
using FedActors.Analyses.Pooling.Binning;

namespace FedActors.Analyses.Fitters.Contests.States;

/// <summary>
/// The seed node's states, in their order. Each holds what the later stages need. Strings are keys in the study's
/// <see cref="PageStore"/>.
/// </summary>
internal abstract record ContestState(ContestStage Stage)
{
    /// <summary>The number of completed rounds.</summary>
    public int Step { get; init; }

    public ContestMemory Memory { get; init; }

    public sealed record FindingLabelRange(EdgeSearch Search) : ContestState(ContestStage.LabelRange);

    public sealed record Surveying(NumberRange? LabelRange) : ContestState(ContestStage.Survey);

    public sealed record PoolingSeason(SiteSurvey Survey, string Plan) : ContestState(ContestStage.Season);

    public sealed record TakingCensus(SiteSurvey Survey, string Plan) : ContestState(ContestStage.Census);

    public sealed record FindingEdges(
        SiteSurvey Survey, string Plan, LabelCensus Labels, FoldTrial[] Folds, EdgeSearch[] Searches)
        : ContestState(ContestStage.Edges);

    public sealed record SummingProducts(ContestSetup Setup) : WithSetup(ContestStage.Products, Setup);

    public sealed record ChoosingPenalties(ContestSetup Setup, string Products, PenaltyPath[] Paths)
        : FittingLinear(ContestStage.Penalties, Setup, Products, Paths);

    public sealed record RefittingLinear(
        ContestSetup Setup, string Products, PenaltyPath[] Paths, Ranking Ranking, string[] FoldWeights)
        : FittingLinear(ContestStage.LinearRefit, Setup, Products, Paths);

    public sealed record RacingTrees(ContestSetup Setup, Link Link, LinearFit? Linear, TreeEntry[] Trees)
        : WithTrees(ContestStage.TreeRace, Setup, Link, Linear, Trees);

    public sealed record Comparing(ContestSetup Setup, Link Link, LinearFit? Linear, TreeEntry[] Trees)
        : WithTrees(ContestStage.Comparison, Setup, Link, Linear, Trees);

    public sealed record RefittingTrees(ContestSetup Setup, Link Link, LinearFit? Linear, TreeEntry[] Trees, Ranking Ranking)
        : WithTrees(ContestStage.TreeRefit, Setup, Link, Linear, Trees);

    /// <param name="Model">The best correction of a forecast, which has learnt from all training rows.</param>
    /// <param name="FoldModels">The same candidate for each fold.</param>
    public sealed record Challenging(ContestSetup Setup, Ranking Ranking, string Model, string[] FoldModels)
        : WithSetup(ContestStage.Challenge, Setup);

    /// <param name="Model">The winner, which has learnt from all training rows.</param>
    public sealed record Decided(ContestSetup Setup, Ranking Ranking, string Model) : WithSetup(ContestStage.Done, Setup);

    public abstract record WithSetup(ContestStage Stage, ContestSetup Setup) : ContestState(Stage);

    /// <param name="Products">The cross products that all linear candidates share.</param>
    public abstract record FittingLinear(ContestStage Stage, ContestSetup Setup, string Products, PenaltyPath[] Paths)
        : WithSetup(Stage, Setup)
    {
        /// <summary>Null if the sites are fixed.</summary>
        public LinearCohort? Cohort { get; init; }
    }

    /// <param name="Link">That of the best linear model, which the trees use too.</param>
    /// <param name="Linear">Null if trees are the only candidate.</param>
    public abstract record WithTrees(ContestStage Stage, ContestSetup Setup, Link Link, LinearFit? Linear, TreeEntry[] Trees)
        : WithSetup(Stage, Setup);
}
