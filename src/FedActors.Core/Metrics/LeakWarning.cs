namespace FedActors.Core.Metrics;

/// <summary>Says that a model of a table is too good to be true, and which column probably gives the label away.</summary>
/// <param name="Finding">The score, the model and the rows that it was measured on, as a clause.</param>
/// <param name="Suspicion">What the model relies on, as a sentence without its full stop.</param>
/// <param name="Fix">What to do, as a clause; a setting stands between backticks.</param>
internal sealed record LeakWarning(string Finding, string Suspicion, string Fix)
{
    public override string ToString() => $"{Finding}. {Suspicion}. What to do: {Fix}.";
}
