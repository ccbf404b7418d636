using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.PrivateMethods;

/// <summary>An analysis of a private study: its queries, and how one row answers them.</summary>
internal sealed record PrivateAnalysis(Computation Steps, IAnswersByRow Rows)
{
    /// <inheritdoc cref="IPredictsError.Errors"/>
    public IEnumerable<(string Figure, double Margin)> Errors(double people, Func<SumLayout, double> deviationOf) =>
        Rows is IPredictsError known ? known.Errors(people, deviationOf)
        : [("each total of the first query",
            Distributions.Normal95 * deviationOf(Steps.Layout(Steps.Ask(Steps.Start())!.Value)))];
}
