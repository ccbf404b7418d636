namespace FedActors.Core.Metrics;

/// <summary>
/// A warning that a model trained on tabular data scores suspiciously well. It names the column that probably leaks the label.
/// </summary>
/// <param name="Finding">
/// A clause that states the score, the model that achieved it, and the rows on which it was measured.
/// </param>
/// <param name="Suspicion">A sentence, without its full stop, that states which input the model relies on.</param>
/// <param name="Fix">The suggested fix, as a clause. Setting names are enclosed in backticks.</param>
internal sealed record LeakWarning(string Finding, string Suspicion, string Fix)
{
    public override string ToString() => $"{Finding}. {Suspicion}. What to do: {Fix}.";
}
