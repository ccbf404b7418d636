namespace FedActors.Reports.Summaries;

/// <summary>The best model of a run.</summary>
/// <param name="By">The metric that was compared, as spelled in <c>run.best-by</c>.</param>
/// <param name="ModelDigest">The SHA-256 of the model's safetensors file.</param>
internal sealed record BestRound(string By, int Round, string ModelDigest, double Value);
