namespace FedActors.Core.Strategies;

/// <summary>
/// The strategy for the single round of an evaluation-only run: sites do not train, and the model never changes. The round is
/// still subject to each site's policy and approval, and the sites then evaluate the model as they do after any run.
/// </summary>
/// <remarks>
/// Tasks name this strategy explicitly, so that a node of an earlier release declines them instead of training.
/// </remarks>
internal sealed class EvaluationOnly : Strategy
{
    public static StrategyTerms Terms { get; } = new("evaluation-only", []);

    public override string Name => Terms.Name;

    public static bool IsAskedBy(LocalTraining local) => local.Strategy?.Name == Terms.Name;

    public override TrainingOutcome Train(CentreWork work) => work.Take(null);

    public override void Step(in ServerSlice slice) => slice.Current.CopyTo(slice.Next);
}
