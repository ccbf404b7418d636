namespace FedActors.Core.Metrics;

/// <summary>
/// A warning that a model trained on a table is suspiciously good, naming the column that probably leaks the label.
/// </summary>
/// <param name="Finding">The score, the model and the rows that it was measured on, as a clause.</param>
/// <param name="Suspicion">What the model relies on, as a sentence without its full stop.</param>
/// <param name="Fix">The suggested fix, as a clause. Setting names are enclosed in backticks.</param>
internal sealed record LeakWarning(string Finding, string Suspicion, string Fix)
{
    public override string ToString() => $"{Finding}. {Suspicion}. What to do: {Fix}.";
}
