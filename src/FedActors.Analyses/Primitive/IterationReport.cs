namespace FedActors.Analyses.Primitive;

/// <summary>A finished iteration of training. It may be reported again after a failed commit or a failover.</summary>
/// <param name="Iteration">Counted from 1.</param>
/// <param name="Metrics">The test metrics by their names in <c>run.best-by</c>; empty without test rows.</param>
internal sealed record IterationReport(int Iteration, int IterationsMax, IReadOnlyDictionary<string, double> Metrics)
{
    public double? Find(string metric) => Metrics.TryGetValue(metric, out double value) ? value : null;
}
