using static TorchSharp.torch;

namespace FedActors.Torch.Custom;

/// <summary>A network that reports metrics in addition to loss and accuracy.</summary>
public interface ICustomMetrics
{
    /// <summary>Returns the metrics of one batch of test examples.</summary>
    IEnumerable<Metric> Metrics(Tensor output, Tensor target);
}

/// <summary>One batch's part of a metric, whose value is the sum of all totals divided by the sum of all counts.</summary>
/// <param name="Name">The name in reports and for <c>run.best-by</c>.</param>
/// <param name="Total">The numerator, such as the number of sick patients that were detected.</param>
/// <param name="Count">The denominator, such as the number of sick patients.</param>
public sealed record Metric(string Name, double Total, double Count);
