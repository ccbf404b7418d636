namespace FedActors.Learning.Processes;

/// <summary>Admits the named metrics in a trainer's answer.</summary>
internal static class ScriptMetrics
{
    /// <summary>The metrics that are valid, and a sentence if the trainer or this check has left any out.</summary>
    public static (IReadOnlyList<NamedMetric>? Metrics, string? Problem) Admit(IReadOnlyList<NamedMetric>? metrics, string? problem) =>
        (NamedMetrics.Validate(metrics) ?? (metrics.Trained().Any() ? "is_of_training is not for trainers to set" : null)) is { } flaw
            ? (null, $"The trainer's metrics are left out: {flaw}.")
            : (metrics.OrNull(), string.IsNullOrEmpty(problem) ? null : $"{char.ToUpperInvariant(problem[0])}{problem[1..].TrimEnd('.')}.");
}
