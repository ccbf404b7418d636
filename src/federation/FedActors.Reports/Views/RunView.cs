namespace FedActors.Reports.Views;

/// <summary>
/// A run as its users see it: its state, what they can do next, and its result with the findings. The terminal, the JSON, the
/// report and the dashboard are all rendered from this view, wherever the run executes.
/// </summary>
/// <param name="Advice">Null if there is nothing to do, and outside a cluster, where no operator can act on the run.</param>
/// <param name="Result">Null unless the facts describe a model.</param>
internal sealed record RunView(RunCondition State, Advice? Advice, ModelResult? Result)
{
    /// <summary>Null unless the facts describe a model, and if the sites are secret.</summary>
    public ModelBasis? Basis { get; init; }

    /// <summary>Null outside a cluster, and if it cannot be estimated.</summary>
    public TimeLeft? TimeLeft { get; private init; }

    public IEnumerable<NextStep> NextSteps => Advice?.Steps ?? [];

    /// <summary>A pure function: it reads no clock, takes no lock and changes nothing.</summary>
    public static RunView Build(RunFacts facts)
    {
        RunCondition state = RunCondition.Derive(facts);
        Advice? advice = facts.Cluster is null ? null : new OperatorAdvice(facts, facts.Cluster, state).Advise();
        ModelResult? result = facts.Model is null ? null : ModelResult.Assess(facts.Model, state.PartialCause);
        TimeLeft? left = facts.Cluster is null ? null : RemainingTime.Estimate(facts.Activity, facts.Cluster, state);
        ModelBasis? basis = facts.Model is null ? null : ModelBasis.Find(facts.Model);
        return new RunView(state, advice, result) { Basis = basis, TimeLeft = left };
    }
}
