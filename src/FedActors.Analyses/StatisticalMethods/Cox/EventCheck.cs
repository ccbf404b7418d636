using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.Cox;

/// <summary>Adds the <see cref="OutcomeCheck"/> to a fit's rounds, to find a site that swaps events and censoring.</summary>
/// <remarks>
/// Rows with a high risk also have fewer events if they are followed for less time, as with a new treatment. That affects all
/// sites, so a site is named only if at least as many sites clearly show the opposite.
/// </remarks>
internal sealed class EventCheck(ModelFrame frame, IComputation<CoxState, CoxQuery> fit) : IComputation<CoxState, CoxQuery>
{
    private const string Sound = "sound outcome";

    private readonly OutcomeCheck _check = new(frame.Study);

    public CoxState Start() => fit.Start();

    public CoxQuery? Ask(CoxState state) => fit.Ask(state);

    public SumLayout Layout(CoxQuery query) =>
        IsAsked(query) ? _check.AddTo(fit.Layout(query)).Fixed(SumTopic.Cox, Sound) : fit.Layout(query);

    public void Answer(CoxQuery query, ISiteData data, SumWriter sum)
    {
        fit.Answer(query, data, sum);
        if (!IsAsked(query) || !OutcomeCheck.IsPermitted(data))
        {
            return;
        }

        double[] risks = new Design(frame, query.Coding!).LinearPredictor(data, query.Coefficients);
        double[] events = frame.Outcome(data);
        _check.Answer(risks, events, data, sum);
        sum.Integers(Sound)[0] = _check.IsReversed(Array.ConvertAll(risks, risk => -risk), events, data) ? 1 : 0;
    }

    public CoxState Update(CoxState state, SumReader total)
    {
        CoxState next = fit.Update(state, total);
        if (!IsAsked(state.Query))
        {
            return next;
        }

        string[]? reversed = _check.Read(total);
        return next with { Reversed = reversed?.Length <= total.Integers(Sound)[0] ? reversed : null };
    }

    public AnalysisResult Finish(CoxState state) => fit.Finish(state);

    /// <summary>The concordance's round has the final coefficients, but a model with start times lacks that round.</summary>
    private bool IsAsked(CoxQuery query) =>
        frame.Study.ChecksEvents
        && query.Step == (frame.Start is null ? CoxStep.Concordance : CoxStep.Derivatives);
}
