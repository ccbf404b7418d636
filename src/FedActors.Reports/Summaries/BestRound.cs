namespace FedActors.Reports.Summaries;

/// <summary>The best model of a run.</summary>
/// <param name="By">What was compared, as <c>run.best-by</c> names it.</param>
/// <param name="ModelDigest">SHA-256 of its safetensors file.</param>
internal sealed record BestRound(string By, int Round, string ModelDigest, double Value);
