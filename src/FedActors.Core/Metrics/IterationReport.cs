namespace FedActors.Core.Metrics;

/// <summary>
/// Reports a finished iteration of training. The same iteration may be reported again after a failed commit or a failover.
/// </summary>
/// <param name="Iteration">The one-based iteration number.</param>
/// <param name="Metrics">
/// The test metrics, keyed by the names that <c>run.best-by</c> accepts; empty if there are no test rows.
/// </param>
internal sealed record IterationReport(int Iteration, int IterationsMax, IReadOnlyDictionary<string, double> Metrics)
{
    /// <summary>In an automatic run, the trial model's validation loss after 0, 1, 2, ... iterations; otherwise null.</summary>
    public IReadOnlyList<double>? ValidationLosses { get; init; }

    /// <summary>Whether an iteration is a step of a private model instead of a tree.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool CountsSteps { get; init; }

    public double? Find(string metric) => Metrics.TryGetValue(metric, out double value) ? value : null;
}
