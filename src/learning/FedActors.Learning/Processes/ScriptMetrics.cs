namespace FedActors.Learning.Processes;

/// <summary>Validates the named metrics in a trainer's response.</summary>
internal static class ScriptMetrics
{
    /// <summary>
    /// Returns the valid metrics, and a message if any metric was dropped, either by the trainer or by this validation.
    /// </summary>
    public static (IReadOnlyList<NamedMetric>? Metrics, string? Problem) Admit(IReadOnlyList<NamedMetric>? metrics, string? problem) =>
        (NamedMetrics.Validate(metrics) ?? (metrics.Trained().Any() ? "trainers must not set is_of_training" : null)) is { } flaw
            ? (null, $"The trainer's metrics are ignored: {flaw}.")
            : (metrics.OrNull(), string.IsNullOrEmpty(problem) ? null : $"{char.ToUpperInvariant(problem[0])}{problem[1..].TrimEnd('.')}.");
}
