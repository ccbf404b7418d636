namespace FedActors.Core.Aggregation;

/// <summary>A sum that a protocol has opened: its single updates were never seen.</summary>
internal interface IOpenedSum : IClosedSum
{
    /// <summary>The sums of the metrics that travelled inside the updates; null if none did.</summary>
    long[]? MetricSums { get; }

    /// <summary>Reads a stretch of the sum exactly, in units of its ring.</summary>
    void Read(int offset, Span<long> values);
}
