using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Pooling;
using FedActors.Analyses.Pooling.Binning;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests.Legacy;

/// <summary>
/// A <see cref="ContestState"/> as release 0.6.0 stores it: one object with the properties of all stages. States are also
/// written in this form, so that one reader serves all stored checkpoints.
/// </summary>
internal sealed record FlatCheckpoint(
    ContestStage Stage = default, int Step = 0, SiteSurvey? Survey = null, string? Plan = null, LabelCensus? Labels = null,
    FoldTrial[]? Folds = null, EdgeSearch[]? Searches = null, string? Edges = null, string? Products = null,
    PenaltyPath[]? Paths = null, string[]? FoldWeights = null, string? Weights = null, Link Link = default,
    TreeEntry[]? Trees = null, Candidate[]? Candidates = null, Candidate? Winner = null, string? Model = null,
    NumberRange? LabelRange = null)
{
    public ContestMemory Memory { get; init; }

    public LinearCohort? Cohort { get; init; }

    public string[]? FoldModels { get; init; }

    public bool OmitsProducts { get; init; }

    private ContestSetup Setup => new(Survey!, Plan!, Labels!, Folds!, Edges!) { OmitsProducts = OmitsProducts };

    private Ranking Ranking => new(Candidates ?? [], Winner!);

    private LinearFit? Linear => Weights is null ? null : new(Ranking.SelectLinear(), FoldWeights ?? [], Weights);

    private static FlatCheckpoint Flatten(ContestState state) => state switch
    {
        FindingLabelRange now => new(Searches: [now.Search]),
        Surveying now => new(LabelRange: now.LabelRange),
        PoolingSeason now => new(Survey: now.Survey, Plan: now.Plan),
        TakingCensus now => new(Survey: now.Survey, Plan: now.Plan),
        FindingEdges now => new(Survey: now.Survey, Plan: now.Plan, Labels: now.Labels, Folds: now.Folds, Searches: now.Searches),
        SummingProducts now => Flatten(now.Setup, ranking: null),
        ChoosingPenalties now => Flatten(now.Setup, ranking: null) with { Products = now.Products, Paths = now.Paths },
        RefittingLinear now => Flatten(now.Setup, now.Ranking) with
        {
            Products = now.Products, Paths = now.Paths, FoldWeights = now.FoldWeights, Link = now.Paths[0].Link,
        },
        WithTrees now => Flatten(now.Setup, (now as RefittingTrees)?.Ranking ?? now.Linear?.Ranking) with
        {
            Trees = now.Trees, Link = now.Link, FoldWeights = now.Linear?.FoldWeights, Weights = now.Linear?.Weights,
        },
        Challenging now => Flatten(now.Setup, now.Ranking) with { Model = now.Model, FoldModels = now.FoldModels },
        Decided now => Flatten(now.Setup, now.Ranking) with { Model = now.Model },
        _ => throw new InvariantBrokenException("Every state of a contest can be stored."),
    };

    private static FlatCheckpoint Flatten(ContestSetup setup, Ranking? ranking) => new(
        Survey: setup.Survey, Plan: setup.Plan, Labels: setup.Labels, Folds: setup.Folds, Edges: setup.Edges,
        Candidates: ranking?.Candidates, Winner: ranking?.Winner) { OmitsProducts = setup.OmitsProducts };

    private ContestState Restore() => Stage switch
    {
        ContestStage.LabelRange => new FindingLabelRange(Searches![0]),
        ContestStage.Survey => new Surveying(LabelRange),
        ContestStage.Season => new PoolingSeason(Survey!, Plan!),
        ContestStage.Census => new TakingCensus(Survey!, Plan!),
        ContestStage.Edges => new FindingEdges(Survey!, Plan!, Labels!, Folds!, Searches!),
        ContestStage.Products => new SummingProducts(Setup),
        ContestStage.Penalties => new ChoosingPenalties(Setup, Products!, Paths!) { Cohort = Cohort },
        ContestStage.LinearRefit => new RefittingLinear(Setup, Products!, Paths!, Ranking, FoldWeights ?? []) { Cohort = Cohort },
        ContestStage.TreeRace => new RacingTrees(Setup, Link, Linear, Trees!),
        ContestStage.Comparison => new Comparing(Setup, Link, Linear, Trees!),
        ContestStage.TreeRefit => new RefittingTrees(Setup, Link, Linear, Trees!, Ranking),
        ContestStage.Challenge => new Challenging(Setup, Ranking, Model!, FoldModels!),
        ContestStage.Done => new Decided(Setup, Ranking, Model!),
        _ => throw new JsonException("The checkpoint names no step of the contest."),
    };

    internal sealed class Converter : JsonConverter<ContestState>
    {
        public override ContestState Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var flat = (FlatCheckpoint)JsonSerializer.Deserialize(ref reader, options.GetTypeInfo(typeof(FlatCheckpoint)))!;
            return flat.Restore() with { Step = flat.Step, Memory = flat.Memory };
        }

        public override void Write(Utf8JsonWriter writer, ContestState value, JsonSerializerOptions options)
        {
            FlatCheckpoint flat = Flatten(value) with
            {
                Stage = value.Stage, Step = value.Step, Memory = value.Memory, Cohort = (value as FittingLinear)?.Cohort,
            };
            JsonSerializer.Serialize(writer, flat, options.GetTypeInfo(typeof(FlatCheckpoint)));
        }
    }
}
