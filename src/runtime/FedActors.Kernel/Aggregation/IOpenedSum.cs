namespace FedActors.Core.Aggregation;

/// <summary>A sum that a secure aggregation protocol has unmasked. The individual updates were never visible.</summary>
internal interface IOpenedSum : IClosedSum
{
    /// <summary>The sums of the metrics that were embedded in the updates, or null if there were none.</summary>
    long[]? MetricSums { get; }

    /// <summary>Reads a range of the sum as exact fixed-point integers.</summary>
    void Read(int offset, Span<long> values);
}
